// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.Outcome;
import io.freshet.tests.sim.Sabotage;
import io.freshet.tests.sim.StatePool;
import io.freshet.tests.sim.quorum.Course;
import io.freshet.tests.sim.quorum.QuorumSabotage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of a quorum whose brokers have {@link RealStorage}. */
public final class WholeSimulation {
    private WholeSimulation() {}

    /** Runs one seed. An exception that the product throws where it must not counts as a violation. */
    public static Outcome run(
            long seed,
            QuorumSabotage ofQuorum,
            Sabotage ofStorage,
            StatePool states,
            @Nullable Consumer<String> trace) {
        return run(seed, ofQuorum, ofStorage, states, null, trace);
    }

    /** A run in which an operator makes one mistake. */
    public static Outcome runWithMistake(
            long seed, MistakeKind mistake, StatePool states, @Nullable Consumer<String> trace) {
        return run(seed, QuorumSabotage.NONE, Sabotage.NONE, states, mistake, trace);
    }

    /** A run whose observers are broker-only nodes, which receive only their own segments. */
    public static Outcome runWithBrokerOnlyNodes(long seed, StatePool states, @Nullable Consumer<String> trace) {
        return runWith(cluster -> cluster.quorum().useBrokerOnlyNodes(states), seed, false, states, trace);
    }

    /** A run whose WALs are express WALs or have a store of their own. */
    public static Outcome runOnBuckets(long seed, StatePool states, @Nullable Consumer<String> trace) {
        return runWith(cluster -> {}, seed, true, states, trace);
    }

    /** A run that keeps deleted topics and records. With even seeds, the observers are broker-only nodes. */
    public static Outcome runWithUndo(
            long seed,
            QuorumSabotage ofQuorum,
            Sabotage ofStorage,
            StatePool states,
            @Nullable Consumer<String> trace) {
        try {
            WholeCluster cluster = new WholeCluster(seed, ofQuorum, ofStorage, states, null, trace);
            cluster.enableUndo();
            if (seed % 2 == 0) {
                cluster.quorum().useBrokerOnlyNodes(states);
            }
            return new Course(cluster.quorum(), new RealWorkload(cluster)).run(seed, trace);
        } finally {
            states.takeAllBack();
        }
    }

    /** A run with long outages of the object store, during which uploads are staged. With even seeds, the observers are broker-only nodes. */
    public static Outcome runWithStaging(
            long seed, Sabotage sabotage, StatePool states, @Nullable Consumer<String> trace) {
        try {
            WholeCluster cluster = new WholeCluster(seed, QuorumSabotage.NONE, sabotage, states, null, trace);
            cluster.enableStaging();
            if (seed % 2 == 0) {
                cluster.quorum().useBrokerOnlyNodes(states);
            }
            return new Course(cluster.quorum(), new RealWorkload(cluster)).run(seed, trace);
        } finally {
            states.takeAllBack();
        }
    }

    static Outcome runWith(
            Consumer<WholeCluster> setup,
            long seed,
            boolean isOnBuckets,
            StatePool states,
            @Nullable Consumer<String> trace) {
        try {
            WholeCluster cluster =
                    new WholeCluster(seed, QuorumSabotage.NONE, Sabotage.NONE, states, null, isOnBuckets, trace);
            setup.accept(cluster);
            return new Course(cluster.quorum(), new RealWorkload(cluster)).run(seed, trace);
        } finally {
            states.takeAllBack();
        }
    }

    /** @param mistake what an operator does wrong; null if nothing */
    static Outcome run(
            long seed,
            QuorumSabotage ofQuorum,
            Sabotage ofStorage,
            StatePool states,
            @Nullable MistakeKind mistake,
            @Nullable Consumer<String> trace) {
        try {
            WholeCluster cluster = new WholeCluster(seed, ofQuorum, ofStorage, states, mistake, trace);
            return new Course(cluster.quorum(), new RealWorkload(cluster)).run(seed, trace);
        } finally {
            states.takeAllBack();
        }
    }
}
