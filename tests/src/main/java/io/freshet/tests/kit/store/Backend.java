// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.store;

import java.io.Closeable;
import java.io.IOException;

/** What executes the requests that a {@link Frontend} accepts. */
interface Backend {
    /** Serves one connection of a client. */
    interface Connection extends Closeable {
        /** Consumes the body of the request, using {@code buffer} for copies. */
        HttpMessage exchange(HttpMessage request, byte[] buffer) throws IOException;

        @Override
        default void close() throws IOException {}
    }

    Connection connect() throws IOException;

    default void start() throws IOException {}

    /** Keeps the objects. Does nothing if the back end is already stopped. */
    default void stop() throws IOException {}
}
