// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.tests.kit.cluster.Cluster;
import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Faults of the three stores of the express WAL. A store is emptied only while no WAL depends on an emptied one. */
final class ExpressFaults implements WalFaults {
    private static final Duration READMISSION_WAIT = Duration.ofSeconds(15);

    /** Long enough for a takeover without the third store, and for the brokers to report two missing stores. */
    private static final Duration LONG_FAULT = Duration.ofSeconds(8);

    private final Cluster cluster;
    private final WalStoreGroup group;
    private final Redundancy redundancy;

    ExpressFaults(Cluster cluster, WalStoreGroup group, Path mainBucket) {
        this.cluster = cluster;
        this.group = group;
        this.redundancy = new Redundancy(cluster, this::marks, mainBucket);
    }

    private List<String> marks() throws IOException {
        List<String> marks = new ArrayList<>();
        for (Store store : group.stores()) {
            marks.add(Redundancy.read(store.bucket(), ObjectKeys.WAL_STORE_MARK).split("\n", 2)[0]);
        }
        return marks;
    }

    @Override
    public Redundancy redundancy() {
        return redundancy;
    }

    @Override
    public List<Disruption.Kind> firstKinds(List<Disruption.Kind> kinds) {
        return kinds.stream().filter(Disruption.Kind::needsExpress).toList();
    }

    @Override
    public Disruption draw(Disruption.Kind kind, int node, Random random) {
        return switch (kind) {
            case WAL_KILL -> kill(draw(random));
            case WAL_PAUSE -> pause(draw(random));
            case WAL_EMPTY -> empty(draw(random));
            case WAL_ZONE -> zone(node, random);
            case WAL_PAIR -> pair(random);
            default -> throw new IllegalArgumentException(kind.name());
        };
    }

    private Disruption pair(Random random) {
        int first = draw(random);
        int second = (first + 1) % group.stores().size();
        return both(kill(first), random.nextBoolean() ? kill(second) : pause(second));
    }

    /** A node and the store of its zone, which returns empty in half of the cases. */
    private Disruption zone(int node, Random random) {
        int index = (node - 1) % group.stores().size();
        return both(
                random.nextBoolean() ? empty(index) : kill(index),
                Disruption.of("kill -9 node " + node, () -> cluster.kill(node), () -> cluster.start(node)));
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

    /** Only kills the store if an earlier loss is not repaired yet. */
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
