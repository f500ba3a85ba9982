// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import java.io.IOException;
import java.io.OutputStream;

/**
 * A response body that is produced only as fast as the client reads it. The listener calls it on a thread of its own, one call at a time, and
 * may stop at any point, so it must hold nothing that needs to be closed.
 */
public interface StreamedBody {
    /** The estimated heap that this body keeps in use until it is sent. It counts against the memory of all responses. */
    long retainedBytes();

    /**
     * Writes the next part, which should be small. Must not block. A failure closes the connection, so the client detects the truncation.
     *
     * @return whether more may follow
     */
    boolean writeNext(OutputStream out) throws IOException;
}
