// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.tests.kit.cluster.Cluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Faults of the three stores of the express WAL. A store is emptied only while no WAL depends on an emptied one. */
final class ExpressFaults {
    private static final Duration READMISSION_WAIT = Duration.ofSeconds(15);
    private static final Duration READMISSION_TIMEOUT = Duration.ofSeconds(120);

    /** Long enough for a takeover without the third store, and for the brokers to report two missing stores. */
    private static final Duration LONG_FAULT = Duration.ofSeconds(8);

    private final Cluster cluster;
    private final WalStoreGroup group;
    private final Redundancy redundancy;

    ExpressFaults(Cluster cluster, WalStoreGroup group, Path mainBucket) {
        this.cluster = cluster;
        this.group = group;
        this.redundancy = new Redundancy(cluster, group, mainBucket);
    }

    Disruption kill(Random random) {
        return kill(draw(random));
    }

    Disruption pause(Random random) {
        return pause(draw(random));
    }

    /** Only kills the store if an earlier loss is not repaired yet. */
    Disruption empty(Random random) {
        return empty(draw(random));
    }

    Disruption pair(Random random) {
        int first = draw(random);
        int second = (first + 1) % group.stores().size();
        return both(kill(first), random.nextBoolean() ? kill(second) : pause(second));
    }

    /** A node and the store of its zone, which returns empty in half of the cases. */
    Disruption zone(int node, Random random) {
        int index = (node - 1) % group.stores().size();
        return both(
                random.nextBoolean() ? empty(index) : kill(index),
                Disruption.of("kill -9 node " + node, () -> cluster.kill(node), () -> cluster.start(node)));
    }

    /** Waits, after a fault, until all stores are in use again. Returns the problems. */
    List<String> awaitAllStores() {
        return redundancy.await(READMISSION_TIMEOUT).stream()
                .map(missing -> READMISSION_TIMEOUT.toSeconds() + " s after the last fault, " + missing)
                .toList();
    }

    private int draw(Random random) {
        return random.nextInt(group.stores().size());
    }

    private Disruption kill(int index) {
        return Disruption.of("kill -9 " + name(index), group.get(index)::stop, group.get(index)::restart);
    }

    private Disruption pause(int index) {
        return Disruption.of("pause " + name(index), group.get(index)::pause, group.get(index)::resume);
    }

    private Disruption empty(int index) {
        return redundancy.await(READMISSION_WAIT).isPresent()
                ? Disruption.of(
                        "kill -9 " + name(index) + ", too early to empty it",
                        group.get(index)::stop,
                        group.get(index)::restart)
                : Disruption.of("empty " + name(index), group.get(index)::empty, group.get(index)::restart);
    }

    private static String name(int index) {
        return "WAL store " + (index + 1);
    }

    private static Disruption both(Disruption first, Disruption second) {
        return Disruption.of(
                first.name() + " and " + second.name(),
                LONG_FAULT,
                () -> {
                    first.begin();
                    second.begin();
                },
                () -> {
                    second.end();
                    first.end();
                });
    }
}
