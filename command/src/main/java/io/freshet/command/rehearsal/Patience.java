// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.rehearsal;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** Waits for what must come, until somebody wants to stop. */
public final class Patience {
    private static final long LIMIT_SECONDS = 120;
    private static final long LOOK_MS = 50;

    private final BooleanSupplier isStopped;

    public Patience(BooleanSupplier isStopped) {
        this.isStopped = isStopped;
    }

    /** Returns after how many seconds it was so. */
    public double await(String otherwise, BooleanSupplier condition) {
        long beganNs = System.nanoTime();
        while (!isSo(condition)) {
            if (since(beganNs) > LIMIT_SECONDS) {
                throw Outcome.failed(otherwise + " after " + LIMIT_SECONDS + " s");
            }
            sleep(LOOK_MS);
        }
        return since(beganNs);
    }

    /** Waits no longer than that, whether it is so then or not. */
    public void tryFor(int seconds, BooleanSupplier condition) {
        long beganNs = System.nanoTime();
        while (since(beganNs) < seconds && !isSo(condition)) {
            sleep(LOOK_MS);
        }
    }

    /** What cannot be told at this moment, since something moves, is asked again. */
    private static boolean isSo(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (FreshetException e) {
            if (e.kind().isRetriable()) {
                return false;
            }
            throw e;
        }
    }

    public void sleep(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (isStopped.getAsBoolean() || Thread.currentThread().isInterrupted()) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "The rehearsal was stopped");
        }
    }

    public static double since(long beganNs) {
        return (System.nanoTime() - beganNs) / 1e9;
    }

    public static String seconds(double seconds) {
        return String.format(Locale.ROOT, "%.1f s", seconds);
    }
}
