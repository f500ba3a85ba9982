// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.cpu;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Turns;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the CPU of one process's table writers by pausing their threads in {@link Turns#step}. A job may always use spare CPU. Without
 * any, it runs at its own pace, and all jobs together stay within the configured share.
 *
 * <p>Priorities of the operating system cannot do this: an unprivileged process cannot raise its priority again, and a thread that gets
 * no CPU blocks the safepoints of its JVM, which a paused thread does not. Thread-safe.
 */
public final class CpuGovernor {
    private static final long CHARGE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Writers are not limited while other work uses less than this fraction of the CPUs. */
    private static final double QUIET_LOAD = 0.25;

    /** This fraction of any further load is left idle, so that other work can grow until it has what it needs. */
    private static final double HEADROOM = 0.5;

    /** Fractions of the share. */
    private static final double MIN_PACE = 0.1;

    private static final double MAINTENANCE_PACE = 0.25;

    private final Machine machine;
    private final Clock clock;
    private final double shareCpus;
    private final CpuTokenBucket share;
    private final CpuTokenBucket spare;
    private double spareCpus = Double.POSITIVE_INFINITY;
    private long sampledNanos;
    private long usedSinceSampleNanos;

    /** @param percent of the CPUs, for writers that are behind on a busy machine */
    public CpuGovernor(int percent, Clock clock) {
        this(percent, clock, new SystemMachine());
    }

    CpuGovernor(int percent, Clock clock, Machine machine) {
        this.machine = machine;
        this.clock = clock;
        shareCpus = machine.cpus() * percent / 100.0;
        sampledNanos = clock.nanoTime();
        share = new CpuTokenBucket(sampledNanos);
        spare = new CpuTokenBucket(sampledNanos);
    }

    /** Runs work for a table that is behind, on the calling thread. It may use the whole share. */
    @SuppressWarnings("try") // the job paces the thread until it is closed
    public <T> T runBehind(Supplier<T> work) {
        try (Job ignored = behind()) {
            return work.get();
        }
    }

    /** Runs work that has no deadline, on the calling thread. */
    @SuppressWarnings("try")
    public void runMaintenance(Runnable work) {
        try (Job ignored = maintenance()) {
            work.run();
        }
    }

    Job behind() {
        return new Job(1, 0);
    }

    Job maintenance() {
        return new Job(MAINTENANCE_PACE, Long.MAX_VALUE);
    }

    /** Starts a job on the calling thread that needs {@code cpuNanos} within {@code timeNanos}, and is behind afterward. */
    Job within(long timeNanos, long cpuNanos) {
        return timeNanos <= 0 ? behind() : new Job(Math.max(MIN_PACE, cpuNanos / shareCpus / timeNanos), timeNanos);
    }

    private void sample(long nowNanos) {
        double load = machine.load();
        int cpus = machine.cpus();
        double writers = (double) usedSinceSampleNanos / (nowNanos - sampledNanos);
        double others = load >= 0 ? load * cpus - writers : cpus;
        double excess = others - QUIET_LOAD * cpus;
        spareCpus = excess < 0 ? Double.POSITIVE_INFINITY : Math.max(0, cpus - others - HEADROOM * excess);
        sampledNanos = nowNanos;
        usedSinceSampleNanos = 0;
    }

    /** The work of one thread, until it is closed. Used by that thread. */
    final class Job implements Turns.Pacer, AutoCloseable {
        private final long beganNanos = clock.nanoTime();
        private final long beganCpuNanos = machine.threadNanos();
        private final CpuTokenBucket own = new CpuTokenBucket(beganNanos);
        private final Turns.@Nullable Pacer outer;
        private final double pace;
        private long giveWayNanos;
        private long chargedNanos = beganNanos;
        private long chargedCpuNanos = beganCpuNanos;
        private boolean yields = true;

        private Job(double pace, long giveWayNanos) {
            this.pace = pace;
            this.giveWayNanos = giveWayNanos;
            outer = Turns.paceWith(this);
        }

        /** From now on, the job is behind. */
        void hurry() {
            giveWayNanos = 0;
        }

        long cpuNanos() {
            return machine.threadNanos() - beganCpuNanos;
        }

        @Override
        public boolean pace() {
            if (clock.nanoTime() - chargedNanos >= CHARGE_NANOS) {
                long pauseNanos = charge();
                if (pauseNanos >= CHARGE_NANOS) {
                    machine.pause(Duration.ofNanos(pauseNanos));
                    chargedNanos = clock.nanoTime();
                }
            }
            return yields;
        }

        /** Returns how long to pause. */
        private long charge() {
            long cpuNanos = machine.threadNanos();
            long usedNanos = cpuNanos - chargedCpuNanos;
            chargedCpuNanos = cpuNanos;
            synchronized (CpuGovernor.this) {
                long nowNanos = clock.nanoTime();
                chargedNanos = nowNanos;
                usedSinceSampleNanos += usedNanos;
                if (nowNanos - sampledNanos >= SAMPLE_NANOS) {
                    sample(nowNanos);
                }
                boolean isBehind = nowNanos - beganNanos >= giveWayNanos;
                // A thread that yields to busy threads gets less than its share.
                yields = !isBehind || spareCpus > 0;
                long ownNanos = own.charge(usedNanos, isBehind ? shareCpus : pace * shareCpus, nowNanos);
                long shareNanos = share.charge(usedNanos, shareCpus, nowNanos);
                return Math.min(spare.charge(usedNanos, spareCpus, nowNanos), Math.max(ownNanos, shareNanos));
            }
        }

        @Override
        public void close() {
            Turns.paceWith(outer);
            charge();
        }
    }
}
