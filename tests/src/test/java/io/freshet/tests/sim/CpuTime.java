// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import java.lang.management.ManagementFactory;

/** Limits a search with random seeds, so that it covers as many seeds at a low priority as on an idle machine. */
public final class CpuTime {
    private CpuTime() {}

    public static long ofThreadMs() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000_000;
    }
}
