// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import io.freshet.common.runtime.Threads;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEventProcessor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntimeMetrics;
import org.apache.kafka.coordinator.common.runtime.MultiThreadedEventProcessor;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.apache.kafka.server.util.timer.Timer;

/** A coordinator's real threads, named after it. */
public final class DefaultCoordinatorThreads implements CoordinatorThreads {
    private static final int EVENT_THREADS = 2;
    private static final int QUEUE = 1 << 16;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final Time time;
    private final ExecutorService loading;
    private final ExecutorService background;

    public DefaultCoordinatorThreads(String name, Time time) {
        this.name = name;
        this.time = time;
        this.loading = Threads.pool(name + "-load", 1, QUEUE);
        this.background = Threads.pool(name + "-background", 1, QUEUE);
    }

    @Override
    public CoordinatorEventProcessor events(CoordinatorRuntimeMetrics metrics) {
        return new MultiThreadedEventProcessor(
                new LogContext("[" + name + "] "), name + "-", EVENT_THREADS, time, metrics);
    }

    @Override
    public Timer timer() {
        return new SystemTimerReaper(name + "-reaper", new SystemTimer(name));
    }

    @Override
    public Executor loading() {
        return loading;
    }

    @Override
    public ExecutorService background() {
        return background;
    }

    @Override
    public void close() {
        Threads.stop(loading, STOP_TIMEOUT);
        Threads.stop(background, STOP_TIMEOUT);
    }
}
