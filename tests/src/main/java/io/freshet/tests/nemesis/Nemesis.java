// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.common.FreshetException;
import io.freshet.tests.kit.FaultErrors;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Store;
import io.freshet.tests.workload.Availability;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Every few seconds, starts a random, possibly empty subset of disruptions and ends them shortly afterwards. It then waits until all
 * partitions accept writes, and reports how long each was unavailable. Single-threaded. One seed determines everything except timing.
 */
public final class Nemesis {
    /** Above what a start of all nodes takes on a machine that is busy with other things too. */
    private static final Duration HEAL_TIMEOUT = Duration.ofSeconds(300);

    /** There are many ways to cut a network, each of which should have its turn. */
    private static final int MORE_PARTITIONS = 3;

    /** Each removal of brokers takes two turns. */
    private static final int MORE_SCALINGS = 3;

    /** A probe that a fault hits may have been sent before it. */
    private static final long BEFORE_NANOS = Duration.ofMillis(300).toNanos();

    private static final Duration SETTLING = Duration.ofSeconds(15);

    private final Cluster cluster;
    private final Store store;
    private final Availability availability;
    private final Random random;
    private final List<Disruption.Kind> kinds;
    private final long beganNanos = System.nanoTime();
    private final List<String> problems = new ArrayList<>();
    private final FaultReport report;
    private final Optional<WalFaults> wal;
    private final Deque<Disruption.Kind> firstKinds = new ArrayDeque<>();

    public Nemesis(
            Cluster cluster,
            Store store,
            Availability availability,
            long seed,
            Set<Disruption.Kind> kinds,
            PrintStream out) {
        this(cluster, store, Optional.empty(), availability, seed, kinds, out);
    }

    Nemesis(
            Cluster cluster,
            Store store,
            Optional<WalFaults> wal,
            Availability availability,
            long seed,
            Set<Disruption.Kind> kinds,
            PrintStream out) {
        this.wal = wal;
        this.cluster = cluster;
        this.store = store;
        this.availability = availability;
        this.random = new Random(seed);
        this.kinds = List.copyOf(EnumSet.copyOf(kinds));
        this.report = new FaultReport(out, beganNanos);
        this.kinds.stream().filter(kind -> kind == Disruption.Kind.ZONE).forEach(firstKinds::add);
        wal.ifPresent(faults -> firstKinds.addAll(faults.firstKinds(this.kinds)));
    }

    /**
     * Disrupts until {@code length} has passed and the first faults have all occurred, and leaves everything well.
     *
     * @return what went worse than disruptions may; empty if nothing did
     */
    public List<String> run(Duration length) throws InterruptedException {
        long endNanos = beganNanos + length.toNanos();
        try {
            while ((System.nanoTime() < endNanos || !firstKinds.isEmpty()) && problems.isEmpty()) {
                round();
            }
            if (problems.isEmpty() && wal.isPresent()) {
                wal.get().redundancy().require();
            }
        } catch (IOException | FreshetException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
        report.print(availability.outagesSince(beganNanos));
        return problems;
    }

    private void round() throws IOException, InterruptedException {
        if (firstKinds.stream().anyMatch(Disruption.Kind::needsExpress)) {
            // The first faults are measured alone: on brokers that have warmed up, and with all stores in use.
            wal.orElseThrow().redundancy().require();
            Disruption.rest(SETTLING);
        }
        Disruption.rest(Duration.ofMillis(1000 + random.nextInt(3000)));
        List<Disruption> chosen = choose();
        long lengthMs = random.nextInt(4) == 0 ? 6000 + random.nextInt(8000) : 500 + random.nextInt(5500);
        long sinceNanos = System.nanoTime();
        FaultErrors.LOST_STORE.allow();
        for (Disruption disruption : chosen) {
            disruption.begin();
        }
        Disruption.rest(Duration.ofMillis(Math.max(lengthMs, longest(chosen).toMillis())));
        if (chosen.size() == 1 && chosen.get(0).isTolerated()) {
            awaitHealed(System.nanoTime());
        }
        // A node that starts while the store denies access exits, and ending another fault can take seconds.
        store.heal();
        for (Disruption disruption : chosen) {
            disruption.end();
        }
        long endedNanos = System.nanoTime();
        awaitHealed(endedNanos);
        report.add(chosen, sinceNanos, endedNanos, availability.outagesSince(sinceNanos - BEFORE_NANOS));
        if (problems.isEmpty()) {
            cluster.awaitReady(); // else the next fault would meet one that is not over
            FaultErrors.end();
        }
    }

    private static Duration longest(List<Disruption> chosen) {
        return chosen.stream().map(Disruption::atLeast).max(Duration::compareTo).orElse(Duration.ZERO);
    }

    /** At most one for each victim: nodes, stores, clocks, partitions. A run begins with the loss of a zone and each WAL store fault. */
    private List<Disruption> choose() throws IOException, InterruptedException {
        if (!firstKinds.isEmpty()) {
            return List.of(draw(firstKinds.remove()));
        }
        List<Disruption.Kind> shuffled = new ArrayList<>(kinds);
        if (kinds.contains(Disruption.Kind.PARTITION)) {
            shuffled.addAll(Collections.nCopies(MORE_PARTITIONS, Disruption.Kind.PARTITION));
        }
        if (kinds.contains(Disruption.Kind.SCALE)) {
            shuffled.addAll(Collections.nCopies(MORE_SCALINGS, Disruption.Kind.SCALE));
        }
        Collections.shuffle(shuffled, random);
        List<Disruption> chosen = new ArrayList<>();
        Set<Disruption.Victim> victims = EnumSet.noneOf(Disruption.Victim.class);
        for (Disruption.Kind kind : shuffled) {
            boolean isDrawn = random.nextInt(5) < 2 && (kind != Disruption.Kind.OUTAGE || random.nextInt(6) == 0);
            if (isDrawn && Collections.disjoint(victims, kind.victims())) {
                victims.addAll(kind.victims());
                chosen.add(draw(kind));
            }
        }
        return chosen;
    }

    private Disruption draw(Disruption.Kind kind) throws IOException, InterruptedException {
        if (kind.needsReplicas()) {
            wal.orElseThrow().redundancy().require();
        }
        return Disruption.draw(kind, cluster, store, wal, random);
    }

    private void awaitHealed(long healedNanos) throws IOException {
        long deadlineNanos = healedNanos + HEAL_TIMEOUT.toNanos();
        while (!availability.isAllUpSince(healedNanos)) {
            List<Integer> fallen = cluster.crashed();
            if (!fallen.isEmpty()) {
                problems.add("nodes " + fallen + " have ended by themselves");
                return;
            }
            if (System.nanoTime() > deadlineNanos) {
                problems.add("not all partitions take writes " + HEAL_TIMEOUT.toSeconds() + " s after the last fault");
                return;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }
}
