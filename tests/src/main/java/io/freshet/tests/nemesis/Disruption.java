// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Fault;
import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** One fault, from its beginning to its end. */
public interface Disruption {
    /** What and to whom, for people. */
    String name();

    void begin() throws IOException, InterruptedException;

    /** Undoes it; what was broken may take its time to be well again. */
    void end() throws IOException, InterruptedException;

    /** It is not ended before this has passed. */
    default Duration atLeast() {
        return Duration.ZERO;
    }

    /** Whether all partitions must accept writes before it ends, if it is the only fault. */
    default boolean isTolerated() {
        return false;
    }

    /** What a fault falls upon; of each there is at most one fault at a time. */
    enum Victim {
        NODES,
        STORE,
        CLOCKS,
        PARTITIONS,
        WAL_STORES,
        REPLICAS
    }

    /** The kinds that a run may have. */
    enum Kind {
        /** kill -9, started again at the end. */
        KILL(Victim.NODES),
        /** kill -9 of the node that leads the quorum. */
        CONTROLLER(Victim.NODES),
        /** kill -9 of two nodes at once; of three, that is the quorum's majority. */
        PAIR(Victim.NODES),
        /** kill -9 of a voter, and seconds later of another: first a minority, then a majority is gone. */
        VOTERS(Victim.NODES),
        /** SIGSTOP, SIGCONT at the end. */
        PAUSE(Victim.NODES),
        /** A clean stop, started again at the end. */
        RESTART(Victim.NODES),
        /** Nodes do not reach one another, their store or their clients; needs a {@link PrivateNetwork}. */
        PARTITION(Victim.NODES),
        /** All links of a node are slow; needs a {@link PrivateNetwork}. */
        SLOW(Victim.NODES),
        /** A node's wall clock jumps, and back at the end; needs {@link FakeClocks}. */
        CLOCK(Victim.CLOCKS),
        /** The object store fails in one of its ways. */
        STORE(Victim.STORE),
        /** The object store is gone for a minute. */
        OUTAGE(Victim.STORE),
        /** Some partitions are reassigned to other brokers. */
        MOVE(Victim.PARTITIONS),
        /** kill -9 of all brokers of a zone, for long enough that others take over; needs racks. */
        ZONE(Victim.NODES),
        /** {@code zone.routing} changes, and changes back at the end; needs zones. */
        ROUTING(Victim.NODES),
        /** kill -9 of one store of the express WAL. */
        WAL_KILL(Victim.WAL_STORES),
        /** SIGSTOP of one of them. */
        WAL_PAUSE(Victim.WAL_STORES),
        /** One of them is killed and returns without its objects. */
        WAL_EMPTY(Victim.WAL_STORES),
        /** One of them and a node are lost together. */
        WAL_ZONE(Victim.WAL_STORES),
        /** Two of them are unavailable. */
        WAL_PAIR(Victim.WAL_STORES),
        /** A node of the replicated WAL is lost with all its files, and later replaced. */
        MACHINE(Victim.REPLICAS),
        DISK_FULL(Victim.REPLICAS),
        DISK_SLOW(Victim.REPLICAS),
        DISK_CORRUPT(Victim.REPLICAS),
        DISK_EMPTY(Victim.REPLICAS),
        DISK_ROLLBACK(Victim.REPLICAS),
        /** Each node restarts as soon as the previous one is ready. */
        ROLLING(Victim.REPLICAS),
        /** kill -9 of all nodes at once; the replicas lose their unsynced writes. */
        POWER(Victim.REPLICAS),
        /** A node is drained, until the next fault of this kind. */
        DRAIN(Victim.REPLICAS),
        /** Brokers stop and lose their disks. The next fault of this kind adds them again. */
        SCALE(Victim.REPLICAS);

        private final Victim victim;

        Kind(Victim victim) {
            this.victim = victim;
        }

        Set<Victim> victims() {
            if (this == ROLLING || this == DRAIN || this == SCALE) {
                return Set.of(victim, Victim.NODES, Victim.STORE); // starts and handovers need the store
            }
            return this == WAL_ZONE || needsReplicas() ? Set.of(victim, Victim.NODES) : Set.of(victim);
        }

        public boolean needsReplicas() {
            return victim == Victim.REPLICAS;
        }

        public boolean needsExpress() {
            return victim == Victim.WAL_STORES;
        }
    }

    /** A disruption of {@code kind}, drawn by {@code random}. */
    static Disruption draw(Kind kind, Cluster cluster, Store store, Optional<WalFaults> wal, Random random)
            throws IOException, InterruptedException {
        List<Integer> shuffled = new ArrayList<>(cluster.ids());
        Collections.shuffle(shuffled, random);
        int id = shuffled.get(0);
        Fault[] faults = Fault.values();
        Fault fault = faults[1 + random.nextInt(faults.length - 1)];
        return switch (kind) {
            case KILL -> kill(cluster, List.of(id), "");
            case CONTROLLER -> kill(cluster, List.of(cluster.controller().orElse(id)), ", the controller");
            case PAIR -> kill(cluster, List.copyOf(shuffled.subList(0, Math.min(2, shuffled.size()))), "");
            case VOTERS -> voters(cluster, random);
            case RESTART -> of("restart node " + id, () -> cluster.stop(id), () -> cluster.start(id));
            case PAUSE -> of("pause node " + id, () -> cluster.pause(id), () -> cluster.resume(id));
            case PARTITION -> NetworkFaults.draw((PrivateNetwork) cluster.network(), cluster, random);
            case SLOW -> NetworkFaults.slow((PrivateNetwork) cluster.network(), id);
            case CLOCK -> clock(cluster, id, random);
            case STORE -> of("store " + fault, () -> store.inject(fault), store::heal);
            case OUTAGE -> outage(store, Duration.ofSeconds(60));
            case MOVE -> AdminFaults.move(cluster, random.nextLong());
            case ZONE -> zone(cluster, cluster.zone(id));
            case ROUTING -> AdminFaults.routing(cluster, random.nextBoolean() ? "off" : "on");
            default -> wal.orElseThrow().draw(kind, id, random);
        };
    }

    private static Disruption kill(Cluster cluster, List<Integer> ids, String whom) {
        String names = String.join(" and ", ids.stream().map(id -> "node " + id).toList());
        return of("kill -9 " + names + whom, () -> ids.forEach(cluster::kill), () -> ids.forEach(cluster::start));
    }

    private static Disruption zone(Cluster cluster, String zone) throws IOException {
        List<Integer> ids = new ArrayList<>();
        for (int id : cluster.ids()) {
            if (cluster.zone(id).equals(zone)) {
                ids.add(id);
            }
        }
        return of(
                "loss of zone " + zone,
                Duration.ofSeconds(15),
                () -> ids.forEach(cluster::kill),
                () -> ids.forEach(cluster::start));
    }

    private static Disruption voters(Cluster cluster, Random random) {
        List<Integer> voters = new ArrayList<>(cluster.voters());
        Collections.shuffle(voters, random);
        int first = voters.get(0);
        int second = voters.get(Math.min(1, voters.size() - 1));
        Duration between = Duration.ofMillis(1000 + random.nextInt(5000));
        return of(
                "kill -9 of voters, node " + first + " then node " + second,
                () -> {
                    cluster.kill(first);
                    if (second != first) {
                        rest(between);
                        cluster.kill(second);
                    }
                },
                () -> List.of(first, second).stream().distinct().forEach(cluster::start));
    }

    private static Disruption clock(Cluster cluster, int id, Random random) {
        Duration[] jumps = {
            Duration.ofSeconds(20),
            Duration.ofMinutes(3),
            Duration.ofMinutes(50),
            Duration.ofHours(2),
            Duration.ofHours(11)
        };
        Duration ahead = jumps[random.nextInt(jumps.length)].multipliedBy(random.nextBoolean() ? 1 : -1);
        String way = ahead.isNegative() ? "back" : "ahead";
        return of(
                "clock " + ahead.abs().toString().substring(2) + " " + way + ", node " + id,
                () -> cluster.clocks().set(id, ahead),
                () -> cluster.clocks().set(id, Duration.ZERO));
    }

    /** The store stops listening for connections. */
    static Disruption outage(Store store, Duration length) {
        return of("store GONE for " + length.toSeconds() + " s", length, () -> store.inject(Fault.GONE), store::heal);
    }

    /** Something that touches processes. */
    interface Deed {
        void run() throws IOException, InterruptedException;
    }

    /** Made of two deeds. */
    static Disruption of(String name, Deed begin, Deed end) {
        return of(name, Duration.ZERO, begin, end);
    }

    /** The same with a minimum duration. */
    static Disruption of(String name, Duration atLeast, Deed begin, Deed end) {
        return of(name, atLeast, false, begin, end);
    }

    /** See {@link #isTolerated}. */
    static Disruption tolerated(String name, Duration atLeast, Deed begin, Deed end) {
        return of(name, atLeast, true, begin, end);
    }

    private static Disruption of(String name, Duration atLeast, boolean isTolerated, Deed begin, Deed end) {
        return new Disruption() {
            @Override
            public boolean isTolerated() {
                return isTolerated;
            }

            @Override
            public Duration atLeast() {
                return atLeast;
            }

            @Override
            public String name() {
                return name;
            }

            @Override
            public void begin() throws IOException, InterruptedException {
                begin.run();
            }

            @Override
            public void end() throws IOException, InterruptedException {
                end.run();
            }
        };
    }

    /** Lets time pass. */
    static void rest(Duration length) {
        long untilNanos = System.nanoTime() + length.toNanos();
        while (System.nanoTime() < untilNanos) {
            LockSupport.parkNanos(untilNanos - System.nanoTime());
        }
    }
}
