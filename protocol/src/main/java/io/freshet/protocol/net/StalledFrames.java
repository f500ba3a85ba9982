// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.common.runtime.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Reclaims memory from stalled frames while other requests wait for memory. A frame is stalled if, over at least a second, it received less
 * than a thirtieth of its size per second: with Kafka's default request timeout of 30 s, its client would abandon it before it is complete.
 * The slowest frames are evicted first, and only as many as the waiting requests need. If no request is waiting, frames have no time limit.
 * Run every {@link #CHECK_MS} by one thread.
 */
final class StalledFrames implements Runnable {
    static final long CHECK_MS = 250;
    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double WHOLE_FRAME_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final RequestMemory memory;
    private final Clock clock;
    private Map<RequestMemory.Grant, Mark> marks = new IdentityHashMap<>();

    StalledFrames(RequestMemory memory, Clock clock) {
        this.memory = memory;
        this.clock = clock;
    }

    @Override
    public void run() {
        long wantedByLarge = memory.wantedBytes(RequestSize.LARGE, TIMEOUT_NANOS);
        long wantedByOthers = memory.wantedBytes(RequestSize.SMALL, TIMEOUT_NANOS)
                + memory.wantedBytes(RequestSize.WHOLE, TIMEOUT_NANOS);
        if (wantedByLarge == 0 && wantedByOthers == 0) {
            marks.clear();
            return;
        }
        for (Stall stall : slowestFirst()) {
            boolean isLarge = stall.grant.size() == RequestSize.LARGE;
            if (wantedByOthers > 0 || (isLarge && wantedByLarge > 0)) {
                stall.grant.evict(stall.enoughBytes);
                wantedByOthers -= stall.grant.bytes();
                wantedByLarge -= isLarge ? stall.grant.bytes() : 0;
            }
        }
    }

    private List<Stall> slowestFirst() {
        long now = clock.nanoTime();
        Map<RequestMemory.Grant, Mark> kept = new IdentityHashMap<>();
        List<Stall> stalls = new ArrayList<>();
        for (RequestMemory.Grant grant : memory.incomplete()) {
            int received = grant.receivedBytes();
            if (received == 0) {
                continue; // its event loop has not come to it yet
            }
            Mark mark = marks.getOrDefault(grant, new Mark(grant.sinceNanos(), RequestSize.WHOLE_BYTES));
            long elapsedNanos = now - mark.nanos;
            if (elapsedNanos >= PERIOD_NANOS) {
                double enough = mark.receivedBytes + grant.bytes() * (elapsedNanos / WHOLE_FRAME_NANOS);
                if (received < enough) {
                    int enoughBytes = (int) Math.min(grant.bytes(), Math.ceil(enough));
                    stalls.add(new Stall(grant, enoughBytes, (received - mark.receivedBytes) / (double) grant.bytes()));
                } else {
                    mark = new Mark(now, received);
                }
            }
            kept.put(grant, mark);
        }
        marks = kept;
        stalls.sort(Comparator.comparingDouble(Stall::progress));
        return stalls;
    }

    /** What a frame had received at a time. */
    private record Mark(long nanos, int receivedBytes) {}

    /** A frame that should have had {@code enoughBytes}, and the share of it that came since its mark. */
    private record Stall(RequestMemory.Grant grant, int enoughBytes, double progress) {}
}
