// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.registry;

import io.freshet.tests.sim.Outcome;
import io.freshet.tests.sim.Sabotage;
import io.freshet.tests.sim.StatePool;
import io.freshet.tests.sim.World;
import io.freshet.tests.sim.quorum.Course;
import io.freshet.tests.sim.quorum.QuorumSabotage;
import io.freshet.tests.sim.quorum.QuorumWorld;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of a quorum on whose nodes clients race to register schemas. */
public final class RegistrySimulation {
    private RegistrySimulation() {}

    public static Outcome run(long seed, StatePool states, @Nullable Consumer<String> trace) {
        return run(seed, RegistrySabotage.NONE, states, trace);
    }

    static Outcome run(long seed, RegistrySabotage sabotage, StatePool states, @Nullable Consumer<String> trace) {
        try {
            QuorumWorld world = new QuorumWorld(seed, QuorumSabotage.NONE, states, trace);
            World storage = new World(
                    new World.Ground(world.time, world.random.fork(), world.counts, world.process, 0),
                    List.of(List.of("s3")),
                    Sabotage.NONE,
                    states);
            return new Course(world, new RegistryWorkload(world, storage, sabotage)).run(seed, trace);
        } finally {
            states.takeAllBack();
        }
    }
}
