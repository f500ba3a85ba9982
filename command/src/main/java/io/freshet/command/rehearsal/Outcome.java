// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.rehearsal;

/** Ends a step before its time. Not an error of the program. */
public final class Outcome extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String result;

    private Outcome(String result, String evidence) {
        super(evidence, null, false, false);
        this.result = result;
    }

    public static Outcome failed(String evidence) {
        return new Outcome(StepResult.FAILED, evidence);
    }

    public static Outcome leftOut(String reason) {
        return new Outcome(StepResult.LEFT_OUT, reason);
    }

    public boolean isFailure() {
        return result.equals(StepResult.FAILED);
    }

    String result() {
        return result;
    }
}
