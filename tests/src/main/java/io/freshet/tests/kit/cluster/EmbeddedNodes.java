// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.cluster;

import io.freshet.broker.config.ServerConfig;
import io.freshet.cli.log.RepeatedWarnings;
import io.freshet.common.runtime.Threads;
import io.freshet.server.BrokerServer;
import io.freshet.server.NodeServer;
import io.freshet.server.wal.WalDevices;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/** Starts and stops nodes in this JVM. */
public final class EmbeddedNodes {
    static {
        RepeatedWarnings.limit();
    }

    private EmbeddedNodes() {}

    /** Starts a broker that logs as it would in its own process. */
    public static BrokerServer start(ServerConfig config, WalDevices devices) {
        return BrokerServer.start(config, devices);
    }

    /** Fails if the node takes longer than its own process would allow. */
    public static void stop(NodeServer server) {
        try {
            inThread(server::close)
                    .orTimeout(server.closeTimeout().toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            throw new AssertionError(
                    "Failed to stop within " + server.closeTimeout().toSeconds() + " s: " + server.describe(),
                    e.getCause());
        }
    }

    /** Runs a task for all nodes at once, because they wait for each other. */
    public static void inParallel(Collection<Integer> ids, IntConsumer task) {
        CompletableFuture.allOf(
                        ids.stream().map(id -> inThread(() -> task.accept(id))).toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private static CompletableFuture<Void> inThread(Runnable task) {
        return CompletableFuture.runAsync(
                task, run -> Threads.newThread("embedded-node", run).start());
    }
}
