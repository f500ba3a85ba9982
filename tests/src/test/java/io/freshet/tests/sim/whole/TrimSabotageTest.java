// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore;
import io.freshet.tests.sim.Sabotage;
import io.freshet.tests.sim.Simulated;
import io.freshet.tests.sim.StatePool;
import io.freshet.tests.sim.quorum.QuorumSabotage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disables the safeguards around trims, one at a time, and requires the simulation to detect it. */
@Simulated
class TrimSabotageTest {
    private static final int MAX_SEEDS = 30;

    /** The seed that last found both bugs. */
    private static final int FIRST_SEED = 2;

    @TempDir
    Path directory;

    @Test
    void findsAbortedRecordsThatAreDeletedWhileAFetchWaits() {
        String violation = firstViolation(new Sabotage() {
            @Override
            public boolean checksAbortedRanges() {
                return false;
            }
        });
        assertThat(violation).contains("was read as committed");
    }

    @Test
    void findsProducerStateThatIsDeletedWithTheLastSegment() {
        String violation = firstViolation(new Sabotage() {
            @Override
            public ObjectStore store(ObjectStore real) {
                return withoutCheckpoints(real);
            }
        });
        assertThat(violation).contains("was appended again after all records were deleted");
    }

    private static ObjectStore withoutCheckpoints(ObjectStore real) {
        return (ObjectStore) Proxy.newProxyInstance(
                ObjectStore.class.getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("put")
                            && ((String) arguments[0]).startsWith(ObjectKeys.CHECKPOINT_PREFIX)) {
                        return CompletableFuture.completedFuture(null);
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private String firstViolation(Sabotage sabotage) {
        try (StatePool states = new StatePool(directory)) {
            for (int seed = FIRST_SEED; seed < FIRST_SEED + MAX_SEEDS; seed++) {
                String violation = WholeSimulation.run(seed, QuorumSabotage.NONE, sabotage, states, null)
                        .violation();
                if (violation != null) {
                    System.out.println("Sabotage found at seed " + seed + ": " + violation);
                    return violation;
                }
            }
        }
        return "nothing was found in " + MAX_SEEDS + " seeds";
    }
}
