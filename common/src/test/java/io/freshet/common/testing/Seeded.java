// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Checks a property with consecutive seeds. {@code -Dfreshet.seed} sets the first, which replays a failure or explores other inputs. */
@NullMarked
public final class Seeded {
    private Seeded() {}

    public static void check(int tries, ThrowingConsumer<Random> property) {
        long first = Long.getLong("freshet.seed", 1);
        for (int i = 0; i < tries; i++) {
            long seed = first + i;
            try {
                // The first values of Random are similar for similar seeds.
                property.accept(new Random(new SplittableRandom(seed).nextLong()));
            } catch (Throwable e) {
                throw new AssertionError("The property failed; replay it with -Dfreshet.seed=" + seed, e);
            }
        }
    }

    /** Returns a number from {@code min} to {@code max} inclusive, and favors the values at both ends. */
    public static int between(Random random, int min, int max) {
        int distance = random.nextInt(1 + (random.nextInt(5) == 0 ? Math.min(2, max - min) : max - min));
        return random.nextBoolean() ? min + distance : max - distance;
    }

    /** Fails unless more than {@code percent} of the tries had the outcome, because the property would then prove little. */
    public static void assertCoverage(List<String> outcomes, String outcome, int percent) {
        assertThat(100.0 * Collections.frequency(outcomes, outcome) / outcomes.size())
                .as("percentage of tries that were %s", outcome)
                .isGreaterThan(percent);
    }
}
