// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalState;
import io.freshet.wal.replica.LocalReplica;
import io.freshet.wal.replica.ReplicaTrimmer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A voter's machine: the real replica and its trimmer on a {@link SimReplicaDisk}, with a lagging copy of the metadata. */
final class SimVoter {
    /** Makes unused files expire within a run. */
    private static final int CLOCK_RATE = 20;

    final int id;
    final SimReplicaDisk disk;

    private final World world;
    private final SimRandom random;
    private final String rack;
    private final Set<String> marks = new HashSet<>();
    private SimProcess process;
    private @Nullable LocalReplica replica;
    private List<WalState> wals = List.of();
    private long stalledUntilMs;

    SimVoter(World world, ReplicaAudit audit, int id, String rack) {
        this.world = world;
        this.random = world.random.fork();
        this.id = id;
        this.rack = rack;
        this.disk = new SimReplicaDisk(world, audit);
        this.process = world.newProcess("voter-" + id);
    }

    void start() {
        process = world.newProcess("voter-" + id);
        process.setClockRate(CLOCK_RATE);
        SimProcess own = process;
        Executor thread =
                task -> own.after(Math.max(random.below(8), stalledUntilMs - world.time.nowMs()), "replica", () -> {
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
        ReplicaTrimmer.Quorum quorum = new ReplicaTrimmer.Quorum(
                brokerId ->
                        wals.stream().filter(wal -> wal.brokerId() == brokerId).toList(),
                () -> request().thenRun(this::catchUp),
                this::request);
        own.scheduleRepeatedly(random.between(200, ReplicaTrimmer.PERIOD_MS), new ReplicaTrimmer(started, quorum));
        own.scheduleRepeatedly(random.between(200, 3_000), this::catchUp);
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
        process.die();
        replica = null;
    }

    void stall(long ms) {
        stalledUntilMs = world.time.nowMs() + ms;
    }

    SimProcess process() {
        return process;
    }

    /** Empty while the voter is down. */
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
