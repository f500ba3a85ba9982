// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A simulation that {@code freshet-sim --kind} selects by name. */
public record SimKind(String name, Runner runner) {
    /** Runs one seed. */
    @FunctionalInterface
    public interface Runner {
        Outcome run(long seed, StatePool states, @Nullable Consumer<String> trace);
    }
}
