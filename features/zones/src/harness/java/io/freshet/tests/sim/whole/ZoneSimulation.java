// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.tests.sim.Outcome;
import io.freshet.tests.sim.SimKind;
import io.freshet.tests.sim.StatePool;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A run of the whole cluster in which clients use the zone readers and relays of their zones. */
public final class ZoneSimulation {
    private ZoneSimulation() {}

    public static List<SimKind> kinds() {
        return List.of(kind("zones", false), kind("zones-express", true));
    }

    private static SimKind kind(String name, boolean isOnBuckets) {
        return new SimKind(
                name,
                (seed, states, trace) ->
                        WholeSimulation.runWith(with(ZoneSabotage.NONE), seed, isOnBuckets, states, trace));
    }

    static Outcome run(long seed, ZoneSabotage sabotage, StatePool states, @Nullable Consumer<String> trace) {
        return WholeSimulation.runWith(with(sabotage), seed, false, states, trace);
    }

    private static Consumer<WholeCluster> with(ZoneSabotage sabotage) {
        return cluster -> cluster.enable(new ZoneLoad(cluster, sabotage));
    }
}
