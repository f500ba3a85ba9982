// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalPlacement;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.Replicas;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether enough voters would accept the slots of a new replicated WAL. It asks the voters, because the broker's current WAL cannot
 * admit a replica again once the broker is fenced. Thread-safe; never blocks.
 */
record ReplicaProbe(Replicas replicas, Scheduler scheduler) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaProbe.class);

    /** Completes with what is unavailable, if too few replicas respond in time. Never fails. */
    CompletableFuture<Optional<String>> run() {
        Map<Integer, CompletableFuture<Optional<String>>> errors = new TreeMap<>();
        replicas.nodes().nodes().forEach(node -> errors.put(node.id(), errorOf(node.id())));
        return WriteProbe.atLeast(
                        WalPlacement.EXPRESS_QUORUM,
                        errors.values().stream()
                                .map(error -> error.thenApply(Optional::isEmpty))
                                .toList())
                .thenApply(areEnough -> areEnough ? Optional.empty() : Optional.of(report(errors)));
    }

    private CompletableFuture<Optional<String>> errorOf(int voterId) {
        CompletableFuture<Optional<String>> result = replicas.call(voterId, Replica::status)
                .handle((status, error) -> Optional.ofNullable(error)
                        .map(cause -> String.valueOf(FreshetException.of(cause).getMessage())));
        scheduler.schedule(
                WriteProbe.TIMEOUT_MS,
                () -> result.complete(Optional.of("no response within " + WriteProbe.TIMEOUT_MS + " ms")));
        return result;
    }

    private static String report(Map<Integer, CompletableFuture<Optional<String>>> errors) {
        Map<Integer, String> failed = new TreeMap<>();
        errors.forEach((id, error) -> error.getNow(Optional.empty()).ifPresent(reason -> failed.put(id, reason)));
        failed.forEach((id, reason) -> LOG.warn("Failed to check the WAL replica of voter {}: {}", id, reason));
        return failed.size() < 2
                ? "a second voter for its replicated WAL"
                : failed.keySet().stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(", ", "the WAL replicas of voters ", ""));
    }
}
