// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.common.runtime.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The memory budget for requests that are being read or await a response. A handler must bound any bytes that it retains after responding.
 * Large requests share half of the budget, and an eighth is reserved for complete requests, so clients that announce requests and never
 * send them cannot starve the others. Memory that {@link StalledFrames} reclaims from them goes to other requests. A request larger than
 * the share of its size class is admitted alone, so none waits forever. Thread-safe; waiting connections are served in arrival order within
 * each size class.
 */
final class RequestMemory {
    private final long limitBytes;
    private final Clock clock;
    private final Lane whole = new Lane();
    private final Lane small = new Lane();
    private final Lane large = new Lane();
    private final List<Lane> lanes = List.of(whole, small, large);

    RequestMemory(long limitBytes, Clock clock) {
        this.limitBytes = limitBytes;
        this.clock = clock;
    }

    /** The connection that asks for memory. Called without a lock, on any thread. */
    interface Holder {
        /** The memory that {@code acquire} did not give at once is given. */
        void granted();

        /** Others need the memory of {@code grant}, unless its frame has {@code enoughBytes} by now. */
        void evict(Grant grant, int enoughBytes);
    }

    /** Requests {@code bytes}. If the returned grant is still pending, {@code holder} is notified later on an arbitrary thread. */
    synchronized Grant acquire(int bytes, Holder holder) {
        Grant grant = new Grant(bytes, holder, clock.nanoTime());
        Lane lane = lane(grant.size);
        if (lane.waiting.isEmpty() && fits(grant)) {
            give(lane, grant);
        } else {
            lane.waiting.add(grant);
        }
        return grant;
    }

    /** A grant outside the budget, for a whole frame that its connection bounds. */
    Grant exempt(int bytes, Holder holder) {
        Grant grant = new Grant(bytes, holder, clock.nanoTime());
        grant.state = State.EXEMPT;
        return grant;
    }

    synchronized long usedBytes() {
        return whole.usedBytes + small.usedBytes + large.usedBytes;
    }

    synchronized int waitingCount() {
        return whole.waiting.size() + small.waiting.size() + large.waiting.size();
    }

    synchronized long longestWaitNanos() {
        return lanes.stream()
                .flatMap(lane -> Stream.ofNullable(lane.waiting.peek()))
                .mapToLong(first -> clock.nanoTime() - first.sinceNanos)
                .max()
                .orElse(0);
    }

    /** The bytes that requests of {@code size} wait for, or 0 if the first of them has waited less than {@code timeoutNanos}. */
    synchronized long wantedBytes(RequestSize size, long timeoutNanos) {
        Lane lane = lane(size);
        Grant first = lane.waiting.peek();
        if (first == null || clock.nanoTime() - first.sinceNanos < timeoutNanos) {
            return 0;
        }
        return lane.waiting.stream().mapToLong(Grant::bytes).sum();
    }

    /** The grants of frames that have not arrived completely. */
    synchronized List<Grant> incomplete() {
        List<Grant> result = new ArrayList<>();
        for (Lane lane : lanes) {
            lane.unfinished.removeIf(Grant::isComplete);
            result.addAll(lane.unfinished);
        }
        return result;
    }

    private Lane lane(RequestSize size) {
        return switch (size) {
            case WHOLE -> whole;
            case SMALL -> small;
            case LARGE -> large;
        };
    }

    private boolean fits(Grant grant) {
        long ofItsSize = lane(grant.size).usedBytes + grant.bytes;
        if (ofItsSize == grant.bytes) {
            return true;
        }
        long all = usedBytes() + grant.bytes;
        long keptForWhole = limitBytes / 8;
        return switch (grant.size) {
            case WHOLE -> ofItsSize <= keptForWhole || (ofItsSize <= limitBytes / 2 && all <= limitBytes);
            case SMALL ->
                ofItsSize <= limitBytes / 2 - keptForWhole
                        || all + Math.max(0, keptForWhole - whole.usedBytes) <= limitBytes;
            case LARGE -> ofItsSize <= limitBytes / 2;
        };
    }

    private void give(Lane lane, Grant grant) {
        lane.usedBytes += grant.bytes;
        if (grant.size != RequestSize.WHOLE) {
            lane.unfinished.add(grant);
        }
        grant.sinceNanos = clock.nanoTime();
        grant.state = State.GIVEN;
    }

    private void release(Grant grant) {
        List<Grant> served;
        synchronized (this) {
            if (grant.state == State.RETURNED || grant.state == State.EXEMPT) {
                return;
            }
            Lane lane = lane(grant.size);
            if (grant.state == State.GIVEN) {
                lane.usedBytes -= grant.bytes;
                lane.unfinished.remove(grant);
            } else {
                lane.waiting.remove(grant);
            }
            grant.state = State.RETURNED;
            served = serveWaiting();
        }
        served.forEach(g -> g.holder.granted());
    }

    private List<Grant> serveWaiting() {
        List<Grant> served = new ArrayList<>();
        for (Lane lane : lanes) {
            for (Grant next = lane.waiting.peek(); next != null && fits(next); next = lane.waiting.peek()) {
                lane.waiting.poll();
                give(lane, next);
                served.add(next);
            }
        }
        return served;
    }

    /** What requests of one size use and wait for. */
    private static final class Lane {
        private final ArrayDeque<Grant> waiting = new ArrayDeque<>();
        /** Given, and incomplete when last looked at or not looked at yet; whole requests never are. */
        private final Set<Grant> unfinished = new HashSet<>();

        private long usedBytes;
    }

    private enum State {
        WAITING,
        GIVEN,
        EXEMPT,
        RETURNED
    }

    /** Bytes asked for by one frame. {@link #received} belongs to the connection's event loop, the rest is for any thread. */
    final class Grant {
        private final RequestSize size;
        private final int bytes;
        private final Holder holder;
        private volatile State state = State.WAITING;
        private volatile long sinceNanos;
        private volatile int receivedBytes;

        private Grant(int bytes, Holder holder, long nowNanos) {
            this.size = RequestSize.of(bytes);
            this.bytes = bytes;
            this.holder = holder;
            this.sinceNanos = nowNanos;
        }

        RequestSize size() {
            return size;
        }

        int bytes() {
            return bytes;
        }

        boolean isGiven() {
            return state == State.GIVEN || state == State.EXEMPT;
        }

        /** When the frame's first bytes were put into its memory; before, when the bytes were given or else asked for. */
        long sinceNanos() {
            return sinceNanos;
        }

        /** Notes how much of the frame has arrived. */
        void received(int totalBytes) {
            if (receivedBytes == 0) {
                sinceNanos = clock.nanoTime();
            }
            receivedBytes = totalBytes;
        }

        /** 0 until the connection has begun to use its memory. */
        int receivedBytes() {
            return receivedBytes;
        }

        boolean isComplete() {
            return receivedBytes == bytes;
        }

        /** Makes the connection discard its incomplete frame. */
        void evict(int enoughBytes) {
            holder.evict(this, enoughBytes);
        }

        /** Gives the bytes back or stops waiting for them; repeated calls do nothing. */
        void giveBack() {
            RequestMemory.this.release(this);
        }
    }
}
