// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.rehearsal;

import java.util.function.Supplier;

/**
 * How one step of a rehearsal went.
 *
 * @param result {@code held}, {@code failed}, or {@code left out} if it does not apply here
 * @param evidence what was seen
 */
public record StepResult(String step, String result, double seconds, String evidence) {
    public static final String HELD = "held";
    public static final String FAILED = "failed";
    public static final String LEFT_OUT = "left out";

    /** Runs a step, which returns its evidence or throws an {@link Outcome}. */
    public static StepResult of(String step, Supplier<String> work) {
        long beganNs = System.nanoTime();
        try {
            String evidence = work.get();
            return new StepResult(step, HELD, Waiter.since(beganNs), evidence);
        } catch (Outcome e) {
            return new StepResult(step, e.result(), Waiter.since(beganNs), String.valueOf(e.getMessage()));
        }
    }
}
