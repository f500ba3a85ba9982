// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalState;
import io.freshet.wal.replica.LocalReplica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.ReplicaStamper;
import io.freshet.wal.replica.ReplicaTrimmer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A node with a disk: the real replica and its trimmer on a {@link SimReplicaDisk}, with a lagging copy of the metadata. */
final class DiskNode {
    /** Makes unused files expire within a run. */
    private static final int CLOCK_RATE = 20;

    private static final long SESSION_MS = 1_500;

    final int id;
    final Kind kind;
    final String rack;
    final SimReplicaDisk disk;

    private final World world;
    private final SimRandom random;
    private final Set<String> marks = new HashSet<>();
    /** The quorum's counters of this node's disks. */
    private final Map<String, Long> stamps = new HashMap<>();
    /** The marks under which the disk may have lost writes that no stamp covers. */
    private final Set<String> beyondStamps = new HashSet<>();

    /** The marks that ended before the quorum had a counter of their disk. */
    private final Set<String> beforeStamps = new HashSet<>();

    private long stampedWrites;
    private SimProcess process;
    private @Nullable LocalReplica replica;
    private List<WalState> wals = List.of();
    private long stalledUntilMs;
    private long slowUntilMs;
    private long stoppedAtMs;
    private boolean isDrained;
    private boolean isLeaving;
    private int maxDelayMs = 7;

    enum Kind {
        VOTING_BROKER,
        BROKER,
        CONTROLLER
    }

    DiskNode(World world, ReplicaAudit audit, int id, Kind kind, String rack) {
        this.world = world;
        this.random = world.random.fork();
        this.id = id;
        this.kind = kind;
        this.rack = rack;
        this.disk = new SimReplicaDisk(world, audit, rack);
        this.process = world.newProcess("node-" + id);
    }

    void start() {
        marks.stream()
                .filter(mark -> stamps.keySet().stream().noneMatch(mark::startsWith))
                .forEach(beforeStamps::add);
        process = world.newProcess("node-" + id);
        process.setClockRate(CLOCK_RATE);
        SimProcess own = process;
        Executor thread = task -> own.after(delayMs(), "replica", () -> {
            task.run();
            mark().ifPresent(marks::add);
        });
        LocalReplica started = new LocalReplica(new LocalReplica.Parts(
                disk.mount(own),
                rack,
                thread,
                own,
                random.fork(),
                1L << random.between(15, 20),
                1 << random.between(14, 16)));
        replica = started;
        wals = List.of();
        started.start();
        if (isLeaving) {
            started.leave();
        }
        ReplicaTrimmer.Quorum quorum = new ReplicaTrimmer.Quorum(
                brokerId ->
                        wals.stream().filter(wal -> wal.brokerId() == brokerId).toList(),
                () -> request().thenRun(this::catchUp),
                this::request);
        own.scheduleRepeatedly(random.between(200, ReplicaTrimmer.PERIOD_MS), new ReplicaTrimmer(started, quorum));
        own.scheduleRepeatedly(random.between(200, 3_000), this::catchUp);
        own.scheduleRepeatedly(
                random.between(200, ReplicaStamper.PERIOD_MS),
                new ReplicaStamper(started, world.sabotage.stamps(new Stamps()), own));
    }

    /** The number of the disk's writes of slots that a recorded stamp covers. */
    long stampedWrites() {
        return stampedWrites;
    }

    boolean precedesStamps(String mark) {
        return beforeStamps.contains(mark);
    }

    /** Stamps cannot reveal this loss, so the node does not get to verify its disk while a WAL depends on it. */
    void lostUnstampedWrites() {
        beyondStamps.addAll(marks);
    }

    private final class Stamps implements ReplicaStamper.Quorum {
        @Override
        public boolean hasStamps() {
            return DiskNode.this.wals().stream()
                    .flatMap(wal -> wal.placement().stores().stream())
                    .noneMatch(store -> beyondStamps.contains(store.mark()));
        }

        @Override
        public CompletableFuture<Void> caughtUp() {
            return request();
        }

        @Override
        public List<WalState> wals() {
            return DiskNode.this.wals();
        }

        @Override
        public long recorded(String diskId) {
            return stamps.getOrDefault(diskId, 0L);
        }

        @Override
        public CompletableFuture<Void> record(String diskId, long counter) {
            long writes = disk.slotWrites();
            return request()
                    .thenRun(() -> {
                        world.counts.add("stamp is recorded");
                        stamps.merge(diskId, counter, Math::max);
                        stampedWrites = writes;
                    })
                    .thenCompose(committed -> request());
        }
    }

    private List<WalState> wals() {
        return Objects.requireNonNull(world.diskNodes()).unfreedWals();
    }

    private long delayMs() {
        long nowMs = world.time.nowMs();
        long usualMs = nowMs < slowUntilMs ? random.between(10, 200) : random.below(maxDelayMs + 1);
        return Math.max(usualMs, stalledUntilMs - nowMs);
    }

    private void catchUp() {
        wals = world.cluster().manifests().wals();
    }

    private CompletableFuture<Void> request() {
        CompletableFuture<Void> response = new CompletableFuture<>();
        process.after(random.between(1, 200), "quorum responds", () -> {
            if (random.chance(world.swarm.now(world.swarm.commandIsLost))) {
                response.completeExceptionally(new FreshetException(ErrorKind.UNAVAILABLE, "No leader"));
            } else {
                response.complete(null);
            }
        });
        return response;
    }

    void kill() {
        stoppedAtMs = replica == null ? stoppedAtMs : world.time.nowMs();
        process.die();
        replica = null;
    }

    void stall(long ms) {
        stalledUntilMs = world.time.nowMs() + ms;
    }

    void slowDown(long ms) {
        slowUntilMs = world.time.nowMs() + ms;
    }

    /** From now on, the disk responds within a millisecond. */
    void beSteady() {
        stalledUntilMs = 0;
        slowUntilMs = 0;
        maxDelayMs = 1;
    }

    void setDrained(boolean drained) {
        isDrained = drained;
    }

    /** Lasts through crashes, until {@link #hasLeft}. */
    void leave() {
        isLeaving = true;
        replica().ifPresent(LocalReplica::leave);
    }

    void hasLeft() {
        isLeaving = false;
        kill();
    }

    boolean isLeaving() {
        return isLeaving;
    }

    /** As the metadata shows it. */
    ReplicaNodes.Node describe() {
        boolean hasSession = replica != null || world.time.nowMs() < stoppedAtMs + SESSION_MS;
        if (kind == Kind.CONTROLLER) {
            return new ReplicaNodes.Node(id, ReplicaNodes.Role.CONTROLLER, null);
        } else if (hasSession) {
            return new ReplicaNodes.Node(id, isDrained ? ReplicaNodes.Role.DRAINED : ReplicaNodes.Role.BROKER, rack);
        }
        return new ReplicaNodes.Node(
                id, kind == Kind.BROKER ? ReplicaNodes.Role.ABSENT : ReplicaNodes.Role.CONTROLLER, rack);
    }

    SimProcess process() {
        return process;
    }

    /** Empty while the node is down. */
    Optional<LocalReplica> replica() {
        return Optional.ofNullable(replica);
    }

    Optional<String> mark() {
        return replica().flatMap(LocalReplica::mark);
    }

    /** All marks that it has had. */
    Set<String> marks() {
        return marks;
    }
}
