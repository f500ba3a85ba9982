// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.replica;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.replica.ReplicaNodes.Node;
import io.freshet.wal.replica.ReplicaNodes.Role;
import io.freshet.wal.slot.LaneRetries;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses the replicas of one WAL: those of the {@link ReplicaPlan}, or substitutes in different racks. Used by tasks only. */
final class ReplicaChoice {
    private static final long TIMEOUT_MS = 1_000;

    /** A choice asks the placed and the planned nodes and a few others, so that its cost does not grow with the cluster. */
    private static final int SUBSTITUTES = 6;

    private static final int SUBSTITUTES_PER_RACK = 2;

    private final int brokerId;
    private final Replicas replicas;
    private final LaneRetries retries;

    /** What the replicas have reported. The metadata lacks the racks of dedicated controllers. */
    private final Map<Integer, String> reportedRacks = new HashMap<>();

    private ReplicaNodes cluster = ReplicaNodes.NONE;
    private List<Integer> preference = List.of();

    ReplicaChoice(int brokerId, Replicas replicas, LaneRetries retries) {
        this.brokerId = brokerId;
        this.replicas = replicas;
        this.retries = retries;
    }

    void learn(int nodeId, Replica.Status status) {
        reportedRacks.put(nodeId, status.rack());
    }

    /** Reads the metadata again. */
    void refresh() {
        ReplicaNodes found = replicas.nodes();
        ReplicaNodes completed = new ReplicaNodes(
                found.nodes().stream()
                        .map(node -> node.rack() != null
                                ? node
                                : new Node(node.id(), node.role(), reportedRacks.get(node.id())))
                        .toList(),
                found.writers());
        if (!completed.equals(cluster)) {
            cluster = completed;
            preference = ReplicaPlan.preference(completed, brokerId);
        }
    }

    List<Integer> planned() {
        return preference.subList(0, Math.min(WalPlacement.EXPRESS_STORES, preference.size()));
    }

    /** The position of a node in the order of preference. */
    int rank(int nodeId) {
        return preference.contains(nodeId) ? preference.indexOf(nodeId) : preference.size();
    }

    /** Empty if the node has none, or if it is not known. */
    String rack(int nodeId) {
        return cluster.nodes().stream()
                .filter(node -> node.id() == nodeId)
                .flatMap(node -> Stream.ofNullable(node.rack()))
                .findAny()
                .orElseGet(() -> reportedRacks.getOrDefault(nodeId, ""));
    }

    String ownRack() {
        return cluster.writers().getOrDefault(brokerId, rack(brokerId));
    }

    /** The placement of a new WAL. Stores that do not respond have no mark. */
    CompletableFuture<WalPlacement> placement() {
        return survey(List.of()).thenApply(survey -> {
            List<Integer> chosen = new ArrayList<>();
            while (chosen.size() < WalPlacement.EXPRESS_STORES) {
                chosen.add(survey.best(chosen, WalStore.NO_NODE));
            }
            return new WalPlacement(1, chosen.stream().map(survey::store).toList());
        });
    }

    /** The store for one position of a placement. Fails with the reason if no suitable node is available. */
    CompletableFuture<WalStore> replacement(WalPlacement placement, int index) {
        List<Integer> placed = nodeIds(placement);
        return survey(placed).thenApply(survey -> {
            int nodeId = survey.bestFor(placed, index);
            if (!survey.isAvailable(nodeId)) {
                throw survey.failure(nodeId);
            }
            return survey.store(nodeId);
        });
    }

    /** A position for which a better node is available. Sends no request if the placement follows the plan and spans three racks. */
    CompletableFuture<OptionalInt> misplaced(WalPlacement placement) {
        List<Integer> placed = nodeIds(placement);
        boolean hasAlternative =
                cluster.nodes().stream().anyMatch(node -> node.role() != Role.ABSENT && !placed.contains(node.id()));
        boolean mayImprove = !placed.containsAll(planned())
                || cluster.nodes().stream().anyMatch(node -> node.role() != Role.BROKER && node.rack() == null)
                || IntStream.range(1, placed.size()).anyMatch(i -> sharesRack(placed.get(i), placed.subList(0, i)));
        if (!hasAlternative || !mayImprove) {
            return CompletableFuture.completedFuture(OptionalInt.empty());
        }
        return survey(placed)
                .thenApply(survey -> IntStream.range(0, placed.size())
                        .boxed()
                        .sorted(Comparator.comparingInt(index -> -rank(placed.get(index))))
                        .mapToInt(Integer::intValue)
                        .filter(index -> {
                            int best = survey.bestFor(placed, index);
                            return best != placed.get(index) && survey.isAvailable(best);
                        })
                        .findFirst());
    }

    private static List<Integer> nodeIds(WalPlacement placement) {
        return placement.stores().stream().map(WalStore::nodeId).toList();
    }

    private boolean sharesRack(int nodeId, List<Integer> others) {
        String rack = rack(nodeId);
        return !rack.isEmpty() && others.stream().map(this::rack).anyMatch(rack::equals);
    }

    /** The plan depends on the racks, so the nodes whose racks the metadata lacks are asked first. */
    private CompletableFuture<Survey> survey(List<Integer> placed) {
        Survey survey = new Survey();
        return survey.ask(replicas.nodes().nodes().stream()
                        .filter(node -> node.rack() == null)
                        .map(Node::id))
                .thenCompose(done -> {
                    refresh();
                    return survey.ask(shortlist(placed));
                })
                .thenApply(done -> survey);
    }

    private Stream<Integer> shortlist(List<Integer> placed) {
        Set<Integer> absent = cluster.nodes().stream()
                .filter(node -> node.role() == Role.ABSENT)
                .map(Node::id)
                .collect(Collectors.toSet());
        Set<Integer> first = new LinkedHashSet<>(planned());
        first.removeAll(absent);
        placed.stream().filter(preference::contains).forEach(first::add);
        List<Integer> substitutes = new ArrayList<>();
        for (int i = 0; i < preference.size() && substitutes.size() < SUBSTITUTES; i++) {
            int id = preference.get(i);
            long inRack = substitutes.stream()
                    .filter(other -> sharesRack(id, List.of(other)))
                    .count();
            if (!first.contains(id) && !absent.contains(id) && inRack < SUBSTITUTES_PER_RACK) {
                substitutes.add(id);
            }
        }
        return Stream.concat(first.stream(), substitutes.stream());
    }

    /** The responses of the candidates for one choice. */
    private final class Survey {
        private final Set<Integer> asked = new HashSet<>();
        private final Map<Integer, String> marks = new HashMap<>();
        private final Map<Integer, FreshetException> failures = new HashMap<>();

        CompletableFuture<Void> ask(Stream<Integer> nodeIds) {
            CompletableFuture<Void> done = CompletableFuture.allOf(
                    nodeIds.filter(asked::add).map(this::ask).toArray(CompletableFuture<?>[]::new));
            if (!done.isDone()) {
                Scheduler.Cancellable timeout = retries.after(TIMEOUT_MS, () -> done.complete(null));
                done.thenRun(timeout::cancel);
            }
            return done;
        }

        private CompletableFuture<Boolean> ask(int nodeId) {
            return retries.repeat(1, () -> replicas.call(nodeId, Replica::status))
                    .handle((status, error) -> {
                        if (error != null) {
                            failures.put(nodeId, FreshetException.of(error));
                            return false;
                        }
                        learn(nodeId, status);
                        if (status.isLeaving()) {
                            failures.put(nodeId, new FreshetException(ErrorKind.UNAVAILABLE, ReplicaWatch.LEAVING));
                        } else {
                            marks.put(nodeId, status.mark());
                        }
                        return true;
                    });
        }

        boolean isAvailable(int nodeId) {
            return marks.containsKey(nodeId);
        }

        /** The present node is kept if nothing better is available. */
        int bestFor(List<Integer> placed, int index) {
            List<Integer> others = new ArrayList<>(placed);
            int present = others.remove(index);
            int best = best(others, present);
            return isAvailable(best) || !preference.contains(present) ? best : present;
        }

        /** A second store in a rack is the last resort. While two stores work, it is better to wait for a node in another rack. */
        int best(List<Integer> taken, int present) {
            List<Integer> working = taken.stream().filter(this::isAvailable).toList();
            int awaitedRank = working.size() >= WalPlacement.EXPRESS_QUORUM ? 1 : 3;
            Comparator<Integer> byRack = Comparator.comparingInt(
                    id -> sharesRack(id, working) ? (isAvailable(id) ? 2 : 4) : (isAvailable(id) ? 0 : awaitedRank));
            return preference.stream()
                    .filter(id -> !taken.contains(id))
                    .min(byRack.thenComparing(id -> !planned().contains(id))
                            .thenComparing(id -> id != present)
                            .thenComparingInt(ReplicaChoice.this::rank))
                    .orElse(WalStore.NO_NODE);
        }

        WalStore store(int nodeId) {
            return WalStore.replica(nodeId, marks.getOrDefault(nodeId, ""));
        }

        FreshetException failure(int nodeId) {
            return failures.getOrDefault(
                    nodeId,
                    new FreshetException(
                            ErrorKind.UNAVAILABLE,
                            nodeId == WalStore.NO_NODE
                                    ? "fewer than three nodes have a replica; add a voter, or a broker with wal.replica.enable=true"
                                    : "it does not respond"));
        }
    }
}
