// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.rehearsal;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** Waits for expected conditions until a stop is requested. */
public final class Waiter {
    private static final long LIMIT_SECONDS = 120;
    private static final long CHECK_INTERVAL_MS = 50;

    private final BooleanSupplier isStopped;

    public Waiter(BooleanSupplier isStopped) {
        this.isStopped = isStopped;
    }

    /** Returns after how many seconds it was so. */
    public double await(String otherwise, BooleanSupplier condition) {
        long beganNs = System.nanoTime();
        while (!isSo(condition)) {
            if (since(beganNs) > LIMIT_SECONDS) {
                throw Outcome.failed(otherwise + " after " + LIMIT_SECONDS + " s");
            }
            sleep(CHECK_INTERVAL_MS);
        }
        return since(beganNs);
    }

    /** Waits no longer than that, whether it is so then or not. */
    public void tryFor(int seconds, BooleanSupplier condition) {
        long beganNs = System.nanoTime();
        while (since(beganNs) < seconds && !isSo(condition)) {
            sleep(CHECK_INTERVAL_MS);
        }
    }

    /** A condition that cannot be evaluated during a move is retried. */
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
