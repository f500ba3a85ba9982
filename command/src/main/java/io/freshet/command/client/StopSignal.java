// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.client;

import io.freshet.common.runtime.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Lets a command finish its work when the process receives a stop signal (SIGTERM, Ctrl-C). */
public final class StopSignal implements AutoCloseable {
    private static final long END_SECONDS = 60;

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean isGiven;

    private StopSignal() {}

    /** From now on the process ends only when this is closed, or after a minute. */
    public static StopSignal listen() {
        StopSignal signal = new StopSignal();
        Runtime.getRuntime().addShutdownHook(Threads.newThread("stop", signal::awaitEnd));
        return signal;
    }

    private void awaitEnd() {
        isGiven = true;
        ended.copy().completeOnTimeout(null, END_SECONDS, TimeUnit.SECONDS).join();
    }

    public boolean isGiven() {
        return isGiven;
    }

    @Override
    public void close() {
        ended.complete(null);
    }
}
