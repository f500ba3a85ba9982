// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import io.freshet.common.runtime.Clock;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;

/**
 * Leaves most of the disk's time to a WAL that shares it. A synchronous write waits for the commands before it and flushes
 * their data too, so bulk work is done in short steps, each followed by a pause in proportion to the time that the step took. The
 * slower or busier the disk, the longer the pauses.
 *
 * <p>Uploads must keep up, so they are paced only for as long as there was no upload before, and for at most
 * {@link #MAX_SLACK_NANOS}. Background work is always paced. Blocking; safe for use by many threads.
 */
final class DiskThrottle {
    static final int STEP_BYTES = 256 << 10;
    static final long MAX_SLACK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Guarantees progress on a disk that others keep busy. */
    static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int PAUSE_FACTOR = 2;
    private static final int BACKGROUND_PAUSE_FACTOR = 3;
    private static final int BACKGROUND_PAUSE_FACTOR_DURING_UPLOADS = 8;

    /** One command to the disk. */
    interface Step {
        void run() throws IOException;
    }

    /** How the steps of one transfer are run. */
    interface Steps {
        /** Without pauses. */
        Steps AT_ONCE = Step::run;

        void run(Step step) throws IOException;

        /** The most that the next step may write. */
        default int maxBytes() {
            return Integer.MAX_VALUE;
        }
    }

    private final Clock clock;
    private final LongConsumer pauseNanos;
    private final boolean isEnabled;

    // Held during a step and its pause, so that parallel transfers do not fill each other's pauses.
    private final Lock uploadTurn = new ReentrantLock(true);
    private final Lock backgroundTurn = new ReentrantLock(true);

    /** Guarded by this object's lock, as are the next two. */
    private int uploads;

    private long slackNanos = MAX_SLACK_NANOS;
    private long countedAtNanos;

    /** @param pauseNanos blocks the calling thread */
    DiskThrottle(Clock clock, LongConsumer pauseNanos, boolean isEnabled) {
        this.clock = clock;
        this.pauseNanos = pauseNanos;
        this.isEnabled = isEnabled;
        this.countedAtNanos = clock.nanoTime();
    }

    /** For work that no client waits for. */
    Steps background() {
        if (!isEnabled) {
            return Steps.AT_ONCE;
        }
        return new Steps() {
            @Override
            public void run(Step step) throws IOException {
                int factor = isUploading() ? BACKGROUND_PAUSE_FACTOR_DURING_UPLOADS : BACKGROUND_PAUSE_FACTOR;
                runAndPause(backgroundTurn, step, factor);
            }

            @Override
            public int maxBytes() {
                return STEP_BYTES;
            }
        };
    }

    /** Begins an upload, which the caller must close. */
    Upload upload() {
        countUploads(1);
        return new Upload();
    }

    /** An upload in progress. */
    final class Upload implements Steps, AutoCloseable {
        @Override
        public void run(Step step) throws IOException {
            if (hasSlack()) {
                runAndPause(uploadTurn, step, PAUSE_FACTOR);
            } else {
                step.run();
            }
        }

        @Override
        public int maxBytes() {
            return hasSlack() ? STEP_BYTES : Integer.MAX_VALUE;
        }

        @Override
        public void close() {
            countUploads(-1);
        }
    }

    private void runAndPause(Lock turn, Step step, int factor) throws IOException {
        turn.lock();
        try {
            long beganNanos = clock.nanoTime();
            step.run();
            pauseNanos.accept(Math.min(MAX_PAUSE_NANOS, factor * (clock.nanoTime() - beganNanos)));
        } finally {
            turn.unlock();
        }
    }

    private synchronized boolean isUploading() {
        return uploads > 0;
    }

    private synchronized boolean hasSlack() {
        countUploads(0);
        return isEnabled && slackNanos > 0;
    }

    /** Time without an upload adds to the slack, and time with one uses it up. */
    private synchronized void countUploads(int change) {
        long nowNanos = clock.nanoTime();
        long passedNanos = nowNanos - countedAtNanos;
        slackNanos = uploads == 0
                ? Math.min(MAX_SLACK_NANOS, slackNanos + passedNanos)
                : Math.max(0, slackNanos - passedNanos);
        countedAtNanos = nowNanos;
        uploads += change;
    }
}
