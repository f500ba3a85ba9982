// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalState;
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

/**
 * The nodes with disks in a run with replicated WALs, and a network to them that delays, reorders and loses messages. A broker whose ID
 * is not among them has no disk. A replica and the broker with its ID fail independently.
 */
final class DiskNodes {
    static final List<List<String>> LANES = List.of(
            List.of(WalBuckets.EXPRESS_LANE), List.of(WalBuckets.EXPRESS_LANE), List.of(WalBuckets.EXPRESS_LANE, "s3"));

    private static final int MAX_WRITERS = 4;
    private static final int FIRST_CONTROLLER_ID = 50;
    private static final int MAX_LAG_MS = 2_000;

    final ReplicaAudit audit;
    final boolean sendsThreeCopies;

    private final World world;
    private final SimRandom random;
    private final Map<Integer, DiskNode> nodes = new TreeMap<>();
    /** Brokers that are destroyed, but still registered. */
    private final Map<Integer, DiskNode> destroyed = new TreeMap<>();

    private final List<Cut> cuts = new ArrayList<>();
    private final int racks;
    private final boolean hasEvenRacks;
    private final double messageIsLost;
    private final double messageIsLate;
    private final long timeoutMs;

    /** When WALs begin to end in the quorum. */
    private final long levelRaisedAtMs;

    private int nextId;
    private int nextControllerId = FIRST_CONTROLLER_ID;
    private int maxDelayMs = 3;

    private record Cut(DiskNode node, Predicate<SimProcess> from, long untilMs) {}

    DiskNodes(World world) {
        this.world = world;
        this.random = world.random.fork();
        this.audit = new ReplicaAudit(world);
        this.racks = List.of(0, 0, 2, 3, 3, 3, 3, 4).get(random.below(8));
        this.hasEvenRacks = random.chance(0.7);
        this.sendsThreeCopies = random.chance(0.25);
        this.messageIsLost = random.chance(0.5) ? random.nextDouble() * 0.05 : 0;
        this.messageIsLate = random.chance(0.5) ? random.nextDouble() * 0.05 : 0;
        this.timeoutMs = random.chance(0.2) ? 10_000 : random.between(300, 2_000);
        this.levelRaisedAtMs = random.chance(0.7) ? -MAX_LAG_MS : world.time.nowMs() + random.below(20_000);
        int count = random.chance(0.25) ? 3 : (int) random.between(4, 7);
        boolean hasControllers = random.chance(0.3);
        double lacksDisk = random.chance(0.4) ? 0.5 : 0;
        world.counts.add(count + " nodes");
        world.counts.add(racks + " racks");
        for (int i = 0; i < count; i++) {
            while (nextId < MAX_WRITERS && random.chance(lacksDisk)) {
                world.counts.add("broker has no disk");
                nextId++;
            }
            add(
                    i >= 3
                            ? DiskNode.Kind.BROKER
                            : hasControllers ? DiskNode.Kind.CONTROLLER : DiskNode.Kind.VOTING_BROKER);
        }
    }

    void add(DiskNode.Kind kind) {
        int id = kind == DiskNode.Kind.CONTROLLER ? nextControllerId++ : nextId++;
        DiskNode node = new DiskNode(world, audit, id, kind, rack(hasEvenRacks ? id : random.below(12)));
        world.time.trace(world.process, () -> "adds node " + id + ", a " + kind + " in '" + node.rack + "'");
        nodes.put(id, node);
        node.start();
    }

    String writerRack(int brokerId) {
        return view().writers().getOrDefault(brokerId, "");
    }

    private String rack(int number) {
        return racks == 0 ? "" : "rack-" + number % racks;
    }

    /** A voter is removed from the quorum. Another broker may stay registered. */
    void destroy(DiskNode node) {
        node.kill();
        node.disk.restore(Map.of());
        nodes.remove(node.id);
        if (node.kind == DiskNode.Kind.BROKER && node.id >= world.brokers.size() && random.chance(0.6)) {
            destroyed.put(node.id, node);
        }
        audit.committed();
    }

    void unregisterDestroyed() {
        destroyed.clear();
    }

    /** A WAL waits for the last registered broker of a rack, instead of using another rack twice. */
    void unregisterEmptyRacks() {
        destroyed.values().removeIf(gone -> all().stream().noneMatch(node -> node.rack.equals(gone.rack)));
    }

    /** From now on, messages and disks take at most a millisecond. */
    void beSteady() {
        maxDelayMs = 1;
        nodes.values().forEach(DiskNode::beSteady);
    }

    List<DiskNode> all() {
        return List.copyOf(nodes.values());
    }

    Optional<DiskNode> of(WalStore store) {
        return Optional.ofNullable(nodes.get(store.nodeId()));
    }

    /** The number of racks in the placement; 1 without racks. */
    long racksOf(WalState wal) {
        return wal.placement().stores().stream()
                .flatMap(store -> of(store).stream())
                .map(node -> node.rack)
                .distinct()
                .count();
    }

    boolean isCurrent(WalStore store) {
        return of(store).flatMap(DiskNode::mark).equals(Optional.of(store.mark()));
    }

    void cut(DiskNode node, Predicate<SimProcess> from, long ms) {
        cuts.add(new Cut(node, from, world.time.nowMs() + ms));
    }

    /** What has not returned to normal although all records are uploaded; null if nothing. */
    @Nullable
    String leftOver() {
        for (DiskNode node : all()) {
            if (node.disk.names().stream().anyMatch(name -> name.endsWith(".slots"))) {
                return "node " + node.id + " still has the files " + node.disk.names();
            }
        }
        return null;
    }

    /** The replicated WALs that may still need their replicas. */
    List<WalState> unfreedWals() {
        return world.cluster().manifests().wals().stream()
                .filter(wal -> wal.isExpress() && !wal.isFreed())
                .toList();
    }

    private ReplicaNodes view() {
        Map<Integer, DiskNode> registered = new TreeMap<>(nodes);
        registered.putAll(destroyed);
        List<ReplicaNodes.Node> described =
                registered.values().stream().map(DiskNode::describe).toList();
        Map<Integer, String> writers = new TreeMap<>();
        world.brokers.forEach(broker -> writers.put(broker.id(), rack(broker.id())));
        for (ReplicaNodes.Node node : described) {
            if (node.role() == ReplicaNodes.Role.BROKER || node.role() == ReplicaNodes.Role.DRAINED) {
                writers.put(node.id(), node.rack());
            }
        }
        return new ReplicaNodes(described, writers);
    }

    /** Each process sees changes of the nodes with its own lag. */
    Replicas connect(SimProcess from) {
        long lagMs = random.below(MAX_LAG_MS);
        return new Replicas() {
            private ReplicaNodes seen = ReplicaNodes.NONE;
            private long seenUntilMs;

            @Override
            public ReplicaNodes nodes() {
                if (world.time.nowMs() >= seenUntilMs) {
                    seen = view();
                    seenUntilMs = world.time.nowMs() + lagMs;
                }
                return seen;
            }

            @Override
            public boolean sendsThreeCopies() {
                return sendsThreeCopies;
            }

            @Override
            public boolean endsInQuorum(long walEpoch) {
                return world.time.nowMs() - lagMs >= levelRaisedAtMs;
            }

            @Override
            public void addEvent(String text) {
                world.counts.add("takeover relies on stamps");
            }

            @Override
            public Replica of(int nodeId) {
                DiskNode node = nodes.getOrDefault(nodeId, destroyed.get(nodeId));
                if (node == null) {
                    throw Replicas.notAMember(nodeId);
                }
                return new Connection(from, node);
            }
        };
    }

    private final class Connection implements Replica {
        private final SimProcess from;
        private final DiskNode node;

        Connection(SimProcess from, DiskNode node) {
            this.from = from;
            this.node = node;
        }

        @Override
        public CompletableFuture<Replica.Status> status() {
            return send(Replica::status);
        }

        @Override
        public CompletableFuture<Void> put(Replica.Key wal, long slot, List<ByteBuffer> body) {
            List<ByteBuffer> sent = List.of(ByteBuffer.wrap(Body.of(body).toArray()));
            audit.sent(wal.walEpoch(), slot, node.id);
            return send(replica -> replica.put(wal, slot, sent));
        }

        @Override
        public CompletableFuture<Void> checkFence(Replica.Key wal) {
            return send(replica -> replica.checkFence(wal));
        }

        @Override
        public CompletableFuture<Void> copy(Replica.Key wal, long slot, List<ByteBuffer> body) {
            world.counts.add("slot is copied to a replica");
            return send(replica -> replica.copy(wal, slot, body));
        }

        @Override
        public CompletableFuture<Replica.Contents> list(Replica.Key wal, boolean fences) {
            return send(replica -> world.sabotage.list(replica, wal, fences)).thenApply(contents -> {
                world.counts.add("fenced replica is " + contents.standing());
                world.time.trace(from, () -> "node " + node.id + " lists " + wal + ": " + contents);
                return contents;
            });
        }

        @Override
        public CompletableFuture<ByteBuffer> read(Replica.Key wal, long slot) {
            return send(replica -> replica.read(wal, slot));
        }

        /** A request can arrive after its timeout, and after a restart of the node. */
        private <T> CompletableFuture<T> send(Function<Replica, CompletableFuture<T>> request) {
            CompletableFuture<T> response = new CompletableFuture<>();
            boolean isRejected = (node.replica().isEmpty() || isCut()) && random.chance(0.7);
            Scheduler.Cancellable timeout = from.schedule(
                    isRejected ? 2 : timeoutMs,
                    () -> response.completeExceptionally(
                            new FreshetException(ErrorKind.UNAVAILABLE, "No response from node " + node.id)));
            transmit(
                    world.process,
                    () -> node.replica().ifPresent(replica -> {
                        SimProcess server = node.process();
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
            return cuts.stream().anyMatch(cut -> cut.node == node && cut.from.test(from));
        }

        private void transmit(SimProcess to, Runnable arrival) {
            if (!isCut() && !random.chance(world.swarm.now(messageIsLost))) {
                to.after(
                        random.below(
                                random.chance(world.swarm.now(messageIsLate)) ? World.MAX_LATE_MS : maxDelayMs + 1),
                        "replica message",
                        arrival);
            }
        }
    }
}
