// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

/** A destination of events. Used by one thread; {@code toString} describes it for the log, without secrets. */
interface Receiver extends AutoCloseable {
    /**
     * Blocks for a bounded time until the event is accepted.
     *
     * @param table the name of the table that the event is about
     * @throws io.freshet.common.FreshetException UNAVAILABLE if a retry may succeed, otherwise INVALID
     */
    void send(String table, byte[] event) throws InterruptedException;

    @Override
    default void close() {}
}
