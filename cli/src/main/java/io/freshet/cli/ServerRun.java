// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.server.NodeServer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a started server until the process receives a stop signal or a component fails permanently, then stops it. A server whose session
 * has expired, after a pause or a network outage, is restarted in this process.
 */
final class ServerRun {
    private static final Logger LOG = LoggerFactory.getLogger(ServerRun.class);
    private static final int NOT_REQUESTED = -1;
    private static final Duration RESTART_PAUSE = Duration.ofSeconds(2);
    private static final Duration LAST_STOP_TIMEOUT = Duration.ofSeconds(30);
    /** An unreachable store delays operations in progress for as long as its requests are retried. Nothing is served meanwhile. */
    private static final Duration STOP_BEFORE_REJOIN_TIMEOUT = Duration.ofMinutes(3);
    /** The configuration has worked before, so a missing bucket or permission is an outage, as it is for a running broker. */
    private static final Set<ErrorKind> RETRIED = Set.of(
            ErrorKind.UNAVAILABLE, ErrorKind.INDETERMINATE, ErrorKind.THROTTLED, ErrorKind.MISSING, ErrorKind.DENIED);

    private final CompletableFuture<Integer> requestedExit = new CompletableFuture<>();
    private volatile NodeServer running;

    private ServerRun(NodeServer server) {
        running = server;
    }

    /**
     * Blocks until SIGTERM, SIGINT or the failure of a part. The server is closed before the process ends.
     *
     * @return exit code: 1 after a failure; the process ends with 0 after SIGTERM ({@link TermSignal}) and with 130 after SIGINT
     */
    static int untilStopped(NodeServer server) {
        return new ServerRun(server).run();
    }

    private int run() {
        Runtime.getRuntime().addShutdownHook(Threads.newThread("shutdown", this::stop));
        while (true) {
            NodeServer server = running;
            CompletableFuture<Integer> ended = requestedExit.copy();
            server.failure().thenAccept(reason -> ended.complete(1));
            int code = ended.join();
            if (code == 0) {
                // The shutdown hook is closing the server, and the caller's System.exit blocks until the process ends.
                return code;
            }
            boolean mayRejoin = server.mayRejoin();
            stopFailed(server, mayRejoin ? STOP_BEFORE_REJOIN_TIMEOUT : LAST_STOP_TIMEOUT);
            if (!mayRejoin || requestedExit.isDone()) {
                return code;
            }
            LOG.info("Restarting to rejoin the cluster");
            Optional<NodeServer> back = restart(server::rejoin, requestedExit);
            if (back.isEmpty()) {
                return 0;
            }
            running = back.get();
            LOG.info("Rejoined the cluster: {}", running.describe());
        }
    }

    /** Retries until the store and the quorum are reachable. Returns empty if the process receives a stop signal first. */
    static Optional<NodeServer> restart(Supplier<NodeServer> again, CompletableFuture<Integer> requestedExit) {
        while (true) {
            try {
                return Optional.of(again.get());
            } catch (FreshetException e) {
                if (!RETRIED.contains(e.kind())) {
                    throw e;
                }
                LOG.warn("Restart failed, retrying in {} s: {}", RESTART_PAUSE.toSeconds(), e.getMessage());
            }
            CompletableFuture<Integer> pause = requestedExit.copy();
            if (pause.completeOnTimeout(NOT_REQUESTED, RESTART_PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                            .join()
                    != NOT_REQUESTED) {
                return Optional.empty();
            }
        }
    }

    private void stop() {
        LOG.info("Stopping");
        requestedExit.complete(0);
        NodeServer server = running;
        boolean hasFailed = server.failure().isDone();
        if (!closeWithin(server, server.closeTimeout())) {
            LOG.warn(
                    "The server did not shut down within {} s; exiting anyway. Acknowledged records are recovered from the WAL",
                    server.closeTimeout().toSeconds());
        } else if (hasFailed) {
            LOG.warn("The shutdown is not clean, because the server had failed or was rejoining the cluster."
                    + " Keep its data: the next start recovers acknowledged records from the WAL");
        } else {
            LOG.info("Stopped");
        }
    }

    /** Returns false if the server is still closing. */
    private static boolean closeWithin(NodeServer server, Duration timeout) {
        Thread closing = Threads.newThread("close-server", server::close);
        closing.start();
        try {
            closing.join(timeout.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !closing.isAlive();
    }

    /** A failed part may hang while it is closed: the process ends all the same. */
    private void stopFailed(NodeServer server, Duration timeout) {
        if (!closeWithin(server, timeout) && !requestedExit.isDone()) {
            LOG.error("The server did not shut down within {} s; halting the process", timeout.toSeconds());
            Runtime.getRuntime().halt(1);
        }
    }
}
