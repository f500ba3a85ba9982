// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.calls;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Fails calls to a broker that has stopped responding. A client's connection to a proxy carries the requests for several owners, and its
 * responses are sent in order, so each call that waits for a hung owner delays the other owners' partitions. Thread-safe.
 */
public final class MonitoredCalls implements BrokerCalls {
    /** A call that takes this long starts pings, which distinguish a slow request from a hung broker. */
    private static final long SLOW_MS = 1_000;

    private static final long PING_INTERVAL_MS = 500;
    private static final long UNRESPONSIVE_AFTER_MS = 4_000;
    /** By then a hung broker is fenced and gets no calls. If it still does, they start pings again. */
    private static final long MAX_PROBE_MS = 60_000;

    private final BrokerCalls calls;
    private final Scheduler scheduler;
    /** For each broker that is being pinged, a future that completes when it counts as unresponsive. */
    private final Map<Integer, CompletableFuture<Void>> probes = new ConcurrentHashMap<>();

    public MonitoredCalls(BrokerCalls calls, Scheduler scheduler) {
        this.calls = calls;
        this.scheduler = scheduler;
        calls.serve(Subject.PING, request -> CompletableFuture.completedFuture(ByteBuffer.allocate(0)));
    }

    /** Whether calls to the broker currently fail without being sent. */
    public boolean isUnresponsive(int brokerId) {
        CompletableFuture<Void> probe = probes.get(brokerId);
        return probe != null && probe.isDone();
    }

    @Override
    public void serve(Subject subject, Handler handler) {
        calls.serve(subject, handler);
    }

    @Override
    public CompletableFuture<ByteBuffer> call(int brokerId, Subject subject, ByteBuffer request) {
        if (subject == Subject.WATCH) {
            return calls.call(brokerId, subject, request); // a long poll, for which no request waits
        }
        if (isUnresponsive(brokerId)) {
            return CompletableFuture.failedFuture(unresponsive(ErrorKind.UNAVAILABLE, brokerId));
        }
        CompletableFuture<ByteBuffer> result =
                calls.call(brokerId, subject, request).copy();
        Scheduler.Cancellable timer = scheduler.schedule(
                SLOW_MS,
                () -> probe(brokerId)
                        .thenRun(() -> result.completeExceptionally(unresponsive(ErrorKind.INDETERMINATE, brokerId))));
        result.whenComplete((response, error) -> timer.cancel());
        return result;
    }

    private static FreshetException unresponsive(ErrorKind kind, int brokerId) {
        return new FreshetException(kind, "Broker " + brokerId + " is not responding; retry");
    }

    private CompletableFuture<Void> probe(int brokerId) {
        CompletableFuture<Void> probe = new CompletableFuture<>();
        CompletableFuture<Void> running = probes.putIfAbsent(brokerId, probe);
        if (running != null) {
            return running;
        }
        ping(brokerId, probe, 0);
        return probe;
    }

    private void ping(int brokerId, CompletableFuture<Void> probe, long elapsedMs) {
        if (elapsedMs >= MAX_PROBE_MS) {
            probes.remove(brokerId, probe);
        }
        if (!probe.equals(probes.get(brokerId))) {
            return;
        }
        if (elapsedMs >= UNRESPONSIVE_AFTER_MS) {
            probe.complete(null);
        }
        calls.call(brokerId, Subject.PING, ByteBuffer.allocate(0)).whenComplete((response, error) -> {
            // Version 0.3.0 responds that it does not know the subject.
            if (error == null || FreshetException.of(error).kind() == ErrorKind.INVALID) {
                probes.remove(brokerId, probe);
            }
        });
        scheduler.schedule(PING_INTERVAL_MS, () -> ping(brokerId, probe, elapsedMs + PING_INTERVAL_MS));
    }
}
