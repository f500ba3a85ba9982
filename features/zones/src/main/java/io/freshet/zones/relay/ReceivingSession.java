// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ObjectKeys;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The owner's side of a session with one relay. It accepts deliveries only in sequence, reads several at a time, and handles them in
 * order. A response carries all new results, whichever call brought their messages. Confined to its {@link Serial}.
 */
final class ReceivingSession {
    /** Limits how long a held request delays the results of the others in its delivery. */
    static final long MAX_WAIT_MS = 500;

    private static final int MAX_WAITING_CALLS = 4;
    private static final Logger LOG = LoggerFactory.getLogger(ReceivingSession.class);

    private final Host host;
    private final Serial serial;
    private final RelayCall.Session id;
    private final Deque<Accepted> unhandled = new ArrayDeque<>();
    private final Deque<WaitingCall> waiting = new ArrayDeque<>();
    /** The results that the relay has not confirmed, in order of completion. */
    private final List<RelayReply.Result> results = new ArrayList<>();

    private long nextSequence;
    private long unreadableSequence = -1;
    private long messageCount;
    private long confirmedResults;
    private long sentResults;

    /** What all sessions of an owner share. */
    record Host(RelayParts parts, RelayReceiver.Handler handler, RelayObserver observer, AtomicLong heldBytes) {}

    /** @param sequence of the call's delivery, or -1 */
    private record WaitingCall(long sequence, CompletableFuture<ByteBuffer> response, Scheduler.Cancellable timer) {}

    /** A delivery, from its acceptance until its read has ended and all of its messages have a result. */
    private final class Accepted {
        final long sequence;
        final ReceivedBytes bytes;
        /** Null while it is being read, and empty if that failed. */
        @Nullable
        List<Integer> lengths;

        int pending;
        /** The read and the session. */
        private int holders = 2;

        Accepted(RelayCall.Offer offer) {
            this.sequence = offer.sequence();
            this.bytes = new ReceivedBytes(offer.sizeBytes());
            host.heldBytes.addAndGet(offer.sizeBytes());
        }

        void release() {
            if (--holders == 0) {
                host.heldBytes.addAndGet(-bytes.sizeBytes());
                bytes.release();
            }
        }
    }

    ReceivingSession(Host host, Serial serial, RelayCall.Session id) {
        this.host = host;
        this.serial = serial;
        this.id = id;
    }

    RelayCall.Session id() {
        return id;
    }

    void serve(RelayCall call, CompletableFuture<ByteBuffer> response) {
        if (call.resultsReceived() > confirmedResults) {
            results.subList(0, (int) (call.resultsReceived() - confirmedResults))
                    .clear();
            confirmedResults = call.resultsReceived();
        }
        sentResults = call.hasLostResults() ? confirmedResults : Math.max(sentResults, confirmedResults);
        RelayCall.Offer offer = call.offer();
        boolean isAccepted = offer != null && accept(offer);
        waiting.add(new WaitingCall(
                offer == null ? -1 : offer.sequence(),
                response,
                serial.after(MAX_WAIT_MS, () -> respondThrough(next -> next.response.equals(response)))));
        boolean hasNews = sentResults < confirmedResults + results.size() || unreadableSequence == nextSequence;
        if (offer == null ? hasNews : !isAccepted) {
            respondToAll();
        } else if (waiting.size() > MAX_WAITING_CALLS) {
            respondToOldest();
        }
    }

    private boolean accept(RelayCall.Offer offer) {
        RelayCall.Range range = offer.range();
        long heldBytes = host.heldBytes.get();
        if (offer.sequence() != nextSequence
                || (range != null && offer.sequence() == unreadableSequence)
                || (heldBytes > 0 && heldBytes + offer.sizeBytes() > host.parts.maxBytes())) {
            return false;
        }
        Accepted delivery = new Accepted(offer);
        unhandled.add(delivery);
        nextSequence++;
        CompletableFuture<Void> read = Serial.attempt(() -> read(offer, delivery.bytes.view()));
        serial.within(range == null ? MAX_WAIT_MS : range.readTimeoutMs(), read, (done, error) -> {
            if (unhandled.contains(delivery)) {
                delivery.lengths = verify(delivery, offer.checksum(), error);
                handleReady();
            }
        });
        serial.when(read, (done, error) -> delivery.release());
        return true;
    }

    private CompletableFuture<Void> read(RelayCall.Offer offer, ByteBuffer target) {
        RelayCall.Range range = offer.range();
        if (range == null) {
            offer.bytes().forEach(target::put);
            return CompletableFuture.completedFuture(null);
        }
        host.observer.rangeRead();
        String key = ObjectKeys.relayKey(id.relayId(), id.relayEpoch(), range.objectNumber());
        return host.parts.store().read(key, range.position(), target);
    }

    private List<Integer> verify(Accepted delivery, int checksum, @Nullable Throwable readError) {
        try {
            if (readError != null) {
                throw FreshetException.of(readError);
            }
            return delivery.bytes.verify(checksum);
        } catch (RuntimeException e) {
            LOG.warn("Failed to read the records that broker {} relayed: {}", id.relayId(), e.toString());
            return List.of();
        }
    }

    private void handleReady() {
        for (Accepted next = unhandled.peek(); next != null && next.lengths != null; next = unhandled.peek()) {
            if (next.lengths.isEmpty()) {
                unreadableSequence = next.sequence;
                dropUnhandled();
            } else {
                handle(unhandled.remove(), next.lengths);
            }
        }
    }

    /** Forgets the deliveries that have not reached the handler, and reports that to the relay. */
    void dropUnhandled() {
        nextSequence -= unhandled.size();
        unhandled.forEach(Accepted::release);
        unhandled.clear();
        respondToAll();
    }

    private void handle(Accepted delivery, List<Integer> lengths) {
        delivery.pending = lengths.size();
        int position = 0;
        for (int length : lengths) {
            long number = messageCount++;
            SharedBytes message = delivery.bytes.retainedSlice(position + Integer.BYTES, length);
            position += Integer.BYTES + length;
            serial.when(Serial.attempt(() -> host.handler.handle(message)), (result, error) -> {
                message.release();
                if (error != null) {
                    LOG.error("Unexpected error while handling a request that broker {} relayed", id.relayId(), error);
                }
                results.add(new RelayReply.Result(number, result));
                if (--delivery.pending == 0) {
                    finished(delivery);
                }
            });
        }
    }

    private void finished(Accepted delivery) {
        delivery.release();
        if (!respondThrough(call -> call.sequence == delivery.sequence) && !waiting.isEmpty()) {
            respondToOldest();
        }
    }

    /** Responses leave a connection in order, so the calls before the wanted one get theirs too. Returns whether it was waiting. */
    private boolean respondThrough(Predicate<WaitingCall> isWanted) {
        boolean wasWaiting = false;
        while (waiting.stream().anyMatch(isWanted)) {
            respondToOldest();
            wasWaiting = true;
        }
        return wasWaiting;
    }

    private void respondToAll() {
        respondThrough(call -> true);
    }

    private void respondToOldest() {
        WaitingCall call = waiting.remove();
        call.timer.cancel();
        RelayReply reply = new RelayReply(
                host.parts.brokerEpoch(),
                nextSequence,
                unreadableSequence == nextSequence,
                sentResults,
                results.subList((int) (sentResults - confirmedResults), results.size()));
        sentResults = confirmedResults + results.size();
        call.response.complete(reply.encode());
    }
}
