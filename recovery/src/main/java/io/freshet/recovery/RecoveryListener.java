// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.storage.inspect.Finding;

/** Receives the events of a long operation as they occur, on the thread that started the operation. */
public interface RecoveryListener {
    /** A status message or a warning for the operator. */
    void progress(String message);

    /** Called for every finding, including those that exceed the limit of the report. */
    void finding(Finding finding);
}
