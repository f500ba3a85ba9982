// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.cpu;

import com.sun.management.OperatingSystemMXBean;
import io.freshet.common.runtime.Threads;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;

/** What the JVM reports, which takes control groups into account. */
final class SystemMachine implements Machine {
    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

    @Override
    public int cpus() {
        return system.getAvailableProcessors();
    }

    @Override
    public double load() {
        return system.getCpuLoad();
    }

    @Override
    public long threadNanos() {
        return threads.getCurrentThreadCpuTime();
    }

    @Override
    public void pause(Duration time) {
        Threads.pause(time);
    }
}
