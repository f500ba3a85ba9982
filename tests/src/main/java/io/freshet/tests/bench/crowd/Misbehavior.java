// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench.crowd;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.ExecutionException;

/** What clients do until it is closed. */
interface Misbehavior extends Closeable {
    /** What the server has let them do so far, in one line. */
    String outcome() throws IOException, ExecutionException, InterruptedException;
}
