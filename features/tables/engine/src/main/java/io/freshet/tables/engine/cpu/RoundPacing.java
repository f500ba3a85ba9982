// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.cpu;

import io.freshet.common.runtime.Clock;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the pace of each round from its table's previous one. The oldest unpublished record arrived after that round began, which
 * gives the deadline, and the round probably needs as much CPU again. It aims to finish in half of the remaining time. A table without a
 * complete previous round is behind. Thread-safe.
 */
public final class RoundPacing {
    /** Other tables may be waiting for the round's slot. */
    private static final long MAX_GIVE_WAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    static final int MAX_TOPICS = 10_000;

    private final CpuGovernor governor;
    private final Clock clock;

    /** By topic, oldest first. */
    private final Map<String, Previous> previous = new LinkedHashMap<>();

    private record Previous(long beganNanos, long cpuNanos) {}

    public RoundPacing(CpuGovernor governor, Clock clock) {
        this.governor = governor;
        this.clock = clock;
    }

    /**
     * Runs a round on the calling thread.
     *
     * @param round publishes the records that the topic has now, unless its argument, which follows {@code isStopped}, becomes true
     */
    public void run(String topic, Duration lag, BooleanSupplier isStopped, Consumer<BooleanSupplier> round) {
        long beganNanos = clock.nanoTime();
        try (CpuGovernor.Job job = start(take(topic), lag, beganNanos)) {
            round.accept(() -> {
                boolean mustEnd = isStopped.getAsBoolean();
                if (mustEnd) {
                    job.hurry();
                }
                return mustEnd;
            });
            if (!isStopped.getAsBoolean()) {
                keep(topic, new Previous(beganNanos, job.cpuNanos()));
            }
        }
    }

    private CpuGovernor.Job start(@Nullable Previous last, Duration lag, long nowNanos) {
        if (last == null) {
            return governor.behind();
        }
        long leftNanos = TimeUnit.NANOSECONDS.convert(lag) - (nowNanos - last.beganNanos);
        return governor.within(Math.min(MAX_GIVE_WAY_NANOS, leftNanos / 2), last.cpuNanos);
    }

    private synchronized @Nullable Previous take(String topic) {
        return previous.remove(topic);
    }

    private synchronized void keep(String topic, Previous round) {
        previous.put(topic, round);
        if (previous.size() > MAX_TOPICS) {
            Iterator<String> oldest = previous.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
    }
}
