// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.driver.Body;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The voters of a run with replicated WALs, and a network to them that delays, reorders and loses messages. */
final class SimVoters {
    static final List<List<String>> LANES = List.of(
            List.of(WalBuckets.EXPRESS_LANE), List.of(WalBuckets.EXPRESS_LANE), List.of(WalBuckets.EXPRESS_LANE, "s3"));

    final ReplicaAudit audit;

    private final World world;
    private final SimRandom random;
    private final Map<Integer, SimVoter> voters = new TreeMap<>();
    private final List<Cut> cuts = new ArrayList<>();
    private final boolean hasRacks;
    private final double messageIsLost;
    private final double messageIsLate;
    private final long timeoutMs;
    private int nextId;

    private record Cut(SimVoter voter, Predicate<SimProcess> from, long untilMs) {}

    SimVoters(World world) {
        this.world = world;
        this.random = world.random.fork();
        this.audit = new ReplicaAudit(world);
        this.hasRacks = random.chance(0.5);
        this.messageIsLost = random.chance(0.5) ? random.nextDouble() * 0.05 : 0;
        this.messageIsLate = random.chance(0.5) ? random.nextDouble() * 0.05 : 0;
        this.timeoutMs = random.chance(0.2) ? 10_000 : random.between(300, 2_000);
        int count = random.chance(0.3) ? 5 : 3;
        world.counts.add(count + " voters");
        while (nextId < count) {
            add();
        }
    }

    void add() {
        SimVoter voter = new SimVoter(world, audit, nextId, hasRacks ? "rack-" + nextId % 3 : "");
        voters.put(nextId++, voter);
        voter.start();
    }

    void remove(SimVoter voter) {
        voters.remove(voter.id);
    }

    List<SimVoter> all() {
        return List.copyOf(voters.values());
    }

    Optional<SimVoter> of(WalStore store) {
        return Optional.ofNullable(voters.get(store.nodeId()));
    }

    boolean isCurrent(WalStore store) {
        return of(store).flatMap(SimVoter::mark).equals(Optional.of(store.mark()));
    }

    void cut(SimVoter voter, Predicate<SimProcess> from, long ms) {
        cuts.add(new Cut(voter, from, world.time.nowMs() + ms));
    }

    /** What has not returned to normal although all records are uploaded; null if nothing. */
    @Nullable
    String leftOver() {
        for (SimVoter voter : all()) {
            if (voter.disk.names().stream().anyMatch(name -> name.endsWith(".slots"))) {
                return "voter " + voter.id + " still has the files " + voter.disk.names();
            }
        }
        return world.cluster().manifests().wals().stream()
                .filter(wal ->
                        !wal.isSealed() && !wal.placement().stores().stream().allMatch(this::isCurrent))
                .map(wal -> wal + " has not regained three stores")
                .findFirst()
                .orElse(null);
    }

    Replicas connect(SimProcess from) {
        return new Replicas() {
            @Override
            public ReplicaNodes nodes() {
                return new ReplicaNodes(
                        voters.keySet().stream()
                                .sorted()
                                .map(id -> new ReplicaNodes.Node(id, ReplicaNodes.Role.CONTROLLER, null))
                                .toList(),
                        Map.of());
            }

            @Override
            public Replica of(int nodeId) {
                SimVoter voter = voters.get(nodeId);
                if (voter == null) {
                    throw Replicas.notAMember(nodeId);
                }
                return new Connection(from, voter);
            }
        };
    }

    private final class Connection implements Replica {
        private final SimProcess from;
        private final SimVoter voter;

        Connection(SimProcess from, SimVoter voter) {
            this.from = from;
            this.voter = voter;
        }

        @Override
        public CompletableFuture<Replica.Status> status() {
            return send(Replica::status);
        }

        @Override
        public CompletableFuture<Void> put(Replica.Key wal, long slot, List<ByteBuffer> body) {
            List<ByteBuffer> sent = List.of(ByteBuffer.wrap(Body.of(body).toArray()));
            return send(replica -> replica.put(wal, slot, sent));
        }

        @Override
        public CompletableFuture<Replica.Contents> list(Replica.Key wal, boolean fences) {
            return send(replica -> world.sabotage.list(replica, wal, fences)).thenApply(contents -> {
                world.counts.add("fenced replica is " + contents.standing());
                world.time.trace(from, () -> "voter " + voter.id + " lists " + wal + ": " + contents);
                return contents;
            });
        }

        @Override
        public CompletableFuture<ByteBuffer> read(Replica.Key wal, long slot) {
            return send(replica -> replica.read(wal, slot));
        }

        /** A request can arrive after its timeout, and after a restart of the voter. */
        private <T> CompletableFuture<T> send(Function<Replica, CompletableFuture<T>> request) {
            CompletableFuture<T> response = new CompletableFuture<>();
            boolean isRejected = (voter.replica().isEmpty() || isCut()) && random.chance(0.7);
            Scheduler.Cancellable timeout = from.schedule(
                    isRejected ? 2 : timeoutMs,
                    () -> response.completeExceptionally(
                            new FreshetException(ErrorKind.UNAVAILABLE, "No response from voter " + voter.id)));
            transmit(
                    world.process,
                    () -> voter.replica().ifPresent(replica -> {
                        SimProcess server = voter.process();
                        request.apply(replica).whenComplete((result, error) -> {
                            if (!server.isDead()) {
                                transmit(from, () -> {
                                    timeout.cancel();
                                    complete(response, result, error);
                                });
                            }
                        });
                    }));
            return response;
        }

        private <T> void complete(CompletableFuture<T> response, T result, @Nullable Throwable error) {
            if (error == null) {
                response.complete(result);
            } else {
                world.counts.add(
                        "replica responds with " + FreshetException.of(error).kind());
                response.completeExceptionally(error);
            }
        }

        private boolean isCut() {
            cuts.removeIf(cut -> cut.untilMs <= world.time.nowMs());
            return cuts.stream().anyMatch(cut -> cut.voter == voter && cut.from.test(from));
        }

        private void transmit(SimProcess to, Runnable arrival) {
            if (!isCut() && !random.chance(world.swarm.now(messageIsLost))) {
                to.after(
                        random.below(random.chance(world.swarm.now(messageIsLate)) ? World.MAX_LATE_MS : 4),
                        "replica message",
                        arrival);
            }
        }
    }
}
