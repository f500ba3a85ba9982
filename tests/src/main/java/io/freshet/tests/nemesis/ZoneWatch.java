// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.nemesis;

import io.freshet.tests.kit.cluster.Cluster;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Shows from the brokers' metrics that zone readers and relays carry a run's traffic. It samples them, because a kill resets them. */
final class ZoneWatch implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Duration RETURN_TIMEOUT = Duration.ofSeconds(60);

    private final List<String> addresses;
    private final Map<String, ZoneCounters> latest = new HashMap<>();
    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
    private ZoneCounters total = ZoneCounters.ZERO;

    @SuppressWarnings("FutureReturnValueIgnored") // finish() takes samples too, and fails if that cannot be done
    ZoneWatch(Cluster cluster) {
        addresses = cluster.ids().stream().map(cluster::http).toList();
        sampler.scheduleWithFixedDelay(this::sample, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private synchronized ZoneCounters sample() {
        for (String address : addresses) {
            try {
                ZoneCounters now = ZoneCounters.of(address);
                total = total.plus(now.since(latest.getOrDefault(address, ZoneCounters.ZERO)));
                latest.put(address, now);
            } catch (IOException e) {
                // The broker is down or cut off.
            }
        }
        return total;
    }

    /**
     * Waits, after the last fault, for an interval in which readers and relays work and no client uses another zone's broker.
     *
     * @return the problems; empty if there are none
     */
    List<String> finish(PrintStream out) {
        sampler.shutdown();
        long beganNanos = System.nanoTime();
        ZoneCounters after = sample();
        ZoneCounters last;
        boolean isHome;
        do {
            ZoneCounters before = after;
            Disruption.rest(INTERVAL);
            after = sample();
            last = after.since(before);
            isHome = last.direct() == 0 && last.get("proxied produce") > 0 && last.get("proxied fetch") > 0;
        } while (!isHome && System.nanoTime() - beganNanos < RETURN_TIMEOUT.toNanos());
        out.printf(
                "zones: relays took %d bytes and %d went to other zones directly; readers served %d bytes and %d came"
                        + " from other zones directly; %d crossed between brokers%n",
                after.get("proxied produce"),
                after.get("produce"),
                after.get("proxied fetch"),
                after.get("fetch"),
                after.crossed() - after.direct());
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos);
        if (!isHome) {
            return List.of("not all clients are served in their zones " + seconds + " s after the last fault: "
                    + last.bytes());
        }
        out.println("zones: all clients are served in their zones within " + seconds + " s of the last round");
        return List.of();
    }

    @Override
    public void close() {
        sampler.shutdownNow();
    }
}
