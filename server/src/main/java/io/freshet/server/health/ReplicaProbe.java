// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalPlacement;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether enough nodes would accept the slots of a new replicated WAL. It asks the nodes, because the broker's current WAL cannot
 * admit a replica again once the broker is fenced. Thread-safe; never blocks.
 */
record ReplicaProbe(Replicas replicas, Scheduler scheduler) {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaProbe.class);
    /** Each node costs a connection and a thread, so the others are queried only if these do not suffice. */
    private static final int FIRST_NODES = 5;

    /** Completes with what is unavailable, if too few replicas respond in time. Never fails. */
    CompletableFuture<Optional<String>> run() {
        Map<Integer, String> failed = new ConcurrentSkipListMap<>();
        return find(WalPlacement.EXPRESS_QUORUM, replicas.nodes().nodes(), status -> true, failed)
                .thenApply(areEnough -> areEnough ? Optional.empty() : Optional.of(report(failed)));
    }

    /** Whether {@code needed} of the nodes respond in time and are not leaving. Never fails. */
    CompletableFuture<Boolean> areStaying(int needed, List<ReplicaNodes.Node> nodes) {
        return find(needed, nodes, status -> !status.isLeaving(), new ConcurrentSkipListMap<>());
    }

    private CompletableFuture<Boolean> find(
            int needed, List<ReplicaNodes.Node> nodes, Predicate<Replica.Status> counts, Map<Integer, String> failed) {
        List<ReplicaNodes.Node> ordered = nodes.stream()
                .sorted(Comparator.comparing(ReplicaNodes.Node::role))
                .toList();
        List<CompletableFuture<Boolean>> first = ordered.stream()
                .limit(FIRST_NODES)
                .map(node -> query(node.id(), counts, failed))
                .toList();
        return WriteProbe.atLeast(needed, first).thenCompose(areEnough -> {
            if (areEnough) {
                return CompletableFuture.completedFuture(true);
            }
            long found = first.stream().filter(result -> result.getNow(false)).count();
            return WriteProbe.atLeast(
                    needed - (int) found,
                    ordered.stream()
                            .skip(FIRST_NODES)
                            .map(node -> query(node.id(), counts, failed))
                            .toList());
        });
    }

    private CompletableFuture<Boolean> query(
            int nodeId, Predicate<Replica.Status> counts, Map<Integer, String> failed) {
        CompletableFuture<Replica.Status> status =
                replicas.call(nodeId, Replica::status).copy();
        Scheduler.Cancellable timeout = scheduler.schedule(
                WriteProbe.TIMEOUT_MS,
                () -> status.completeExceptionally(new FreshetException(
                        ErrorKind.UNAVAILABLE, "no response within " + WriteProbe.TIMEOUT_MS + " ms")));
        return status.handle((value, error) -> {
            timeout.cancel();
            if (error != null) {
                failed.put(nodeId, String.valueOf(FreshetException.of(error).getMessage()));
            }
            return error == null && counts.test(value);
        });
    }

    private static String report(Map<Integer, String> failed) {
        failed.forEach((id, reason) -> LOG.warn("Failed to check the WAL replica of node {}: {}", id, reason));
        return failed.size() < 2
                ? "a second node for its replicated WAL"
                : failed.keySet().stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(", ", "the WAL replicas of nodes ", ""));
    }
}
