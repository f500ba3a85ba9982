// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.Replicas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Chooses the voters that hold a replicated WAL: those that respond, in different racks, beginning with the owner's own node. One instance
 * makes one choice. Used by tasks only.
 */
final class ReplicaChoice {
    private static final long TIMEOUT_MS = 1_000;

    private final Replicas replicas;
    private final LaneRetries retries;
    /** In order of preference, which differs between brokers, so that more than three voters share the load. */
    private final List<Integer> voters;

    private final Map<Integer, Replica.Status> statuses = new HashMap<>();
    private final Map<Integer, FreshetException> failures = new HashMap<>();

    ReplicaChoice(int brokerId, Replicas replicas, LaneRetries retries) {
        this.replicas = replicas;
        this.retries = retries;
        this.voters = new ArrayList<>(
                replicas.nodes().nodes().stream().map(node -> node.id()).toList());
        Collections.rotate(voters, voters.contains(brokerId) ? -voters.indexOf(brokerId) : -brokerId);
    }

    /** The placement of a new WAL. Stores that do not respond have no mark. */
    CompletableFuture<WalPlacement> placement() {
        return query().thenApply(done -> {
            List<Integer> chosen = new ArrayList<>();
            while (chosen.size() < WalPlacement.EXPRESS_STORES) {
                chosen.add(best(chosen, WalStore.NO_NODE));
            }
            return new WalPlacement(1, chosen.stream().map(this::store).toList());
        });
    }

    /** The store for one position of a placement. Fails with the reason if no suitable voter is available. */
    CompletableFuture<WalStore> replacement(WalPlacement placement, int index) {
        return query().thenApply(done -> {
            List<Integer> others = new ArrayList<>(
                    placement.stores().stream().map(WalStore::nodeId).toList());
            int present = others.remove(index);
            int best = best(others, present);
            int nodeId = statuses.containsKey(present) && !statuses.containsKey(best) ? present : best;
            if (!statuses.containsKey(nodeId)) {
                throw failures.getOrDefault(
                        nodeId,
                        new FreshetException(
                                ErrorKind.UNAVAILABLE,
                                nodeId == WalStore.NO_NODE
                                        ? "the quorum has fewer than three voters; add one"
                                        : "it does not respond"));
            }
            return store(nodeId);
        });
    }

    /** The position of a store that shares its rack with an earlier one, although a voter in another rack is available. */
    CompletableFuture<OptionalInt> misplaced(WalPlacement placement) {
        List<Integer> placed = placement.stores().stream().map(WalStore::nodeId).toList();
        return query().thenApply(done -> IntStream.range(1, placed.size())
                .filter(index -> sharesRack(placed.get(index), placed.subList(0, index)))
                .filter(index ->
                        statuses.keySet().stream().anyMatch(id -> !placed.contains(id) && !sharesRack(id, placed)))
                .findFirst());
    }

    private boolean sharesRack(int nodeId, List<Integer> others) {
        return !rack(nodeId).isEmpty() && others.stream().map(this::rack).anyMatch(rack(nodeId)::equals);
    }

    private String rack(int nodeId) {
        Replica.Status status = statuses.get(nodeId);
        return status == null ? "" : status.rack();
    }

    /** A second store in a rack is the last resort. While two stores work, it is better to wait for a voter whose rack is unknown. */
    private int best(List<Integer> taken, int preferred) {
        long working = taken.stream().filter(statuses::containsKey).count();
        int unavailableRank = working >= WalPlacement.EXPRESS_QUORUM ? 1 : 3;
        Comparator<Integer> byRank = Comparator.comparingInt(
                id -> !statuses.containsKey(id) ? unavailableRank : sharesRack(id, taken) ? 2 : 0);
        return voters.stream()
                .filter(id -> !taken.contains(id))
                .min(byRank.thenComparing(id -> id != preferred).thenComparing(voters::indexOf))
                .orElse(WalStore.NO_NODE);
    }

    private WalStore store(int nodeId) {
        Replica.Status status = statuses.get(nodeId);
        return WalStore.replica(nodeId, status == null ? "" : status.mark());
    }

    private CompletableFuture<Void> query() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Scheduler.Cancellable timeout = retries.after(TIMEOUT_MS, () -> done.complete(null));
        for (int id : voters) {
            retries.repeat(1, () -> replicas.call(id, Replica::status)).whenComplete((status, error) -> {
                if (error == null) {
                    statuses.put(id, status);
                } else {
                    failures.put(id, FreshetException.of(error));
                }
                if (statuses.size() + failures.size() == voters.size()) {
                    timeout.cancel();
                    done.complete(null);
                }
            });
        }
        return done;
    }
}
