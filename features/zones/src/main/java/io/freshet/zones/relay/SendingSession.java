// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import static java.util.Objects.requireNonNull;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.zones.calls.BrokerCalls;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The relay's side of a session with one owner. It numbers the deliveries, and resends them from the first one that the owner lacks. When
 * it ends, all of its messages without a result fail. Confined to the relay.
 */
final class SendingSession {
    /** An owner responds to a call within {@link ReceivingSession#MAX_WAIT_MS}. */
    static final long SILENCE_MS = 5_000;
    /** How long an owner may decline a delivery: a producer's default request timeout. */
    static final long DECLINED_MS = 30_000;

    /** Greater than the number of calls that an owner holds, and less than what a connection carries. */
    private static final int MAX_CALLS = 8;

    private static final long BACKOFF_MS = 100;
    private static final int MAX_FAILED_ROUNDS = 5;
    /** An idle session is replaced, so that a restart of the owner in the meantime fails no message. */
    private static final long IDLE_MS = 2_000;

    private final Host host;
    private final int ownerId;
    private final RelayCall.Session id;
    private final Deque<Delivery> unsent = new ArrayDeque<>();
    /** By sequence number, until they have a result. */
    private final NavigableMap<Long, Delivery> sent = new TreeMap<>();
    /** The sent messages without a result, by number. */
    private final Map<Long, OutgoingMessage> awaited = new TreeMap<>();

    private long ownerEpoch = RelayCall.UNKNOWN_EPOCH;
    private long deliveryCount;
    private long messageCount;
    /** The sequence number to send next. */
    private long cursor;

    private long acceptedEnd;
    private long resultsReceived;
    private boolean hasLostResults;
    /** Counts the times that the cursor went back. Only a call of the current round can set it back again. */
    private int round;

    private int failedRounds;
    private int calls;
    private long lastReplyNs;
    private boolean isBackingOff;
    private boolean isEnded;

    /** What a session uses of its relay. */
    record Host(
            RelayParts parts,
            Serial serial,
            Supplier<RelayPolicy> policy,
            RelayObserver observer,
            BiConsumer<RelayObserver.Failure, String> onFailure) {}

    SendingSession(Host host, int ownerId, RelayCall.Session id) {
        this.host = host;
        this.ownerId = ownerId;
        this.id = id;
        this.lastReplyNs = host.parts.clock().nanoTime();
    }

    boolean isOver() {
        return isEnded || (unsent.isEmpty() && awaited.isEmpty() && msSince(lastReplyNs) > IDLE_MS);
    }

    void add(Delivery delivery) {
        unsent.add(delivery);
        sendAll();
    }

    /** The PUT of a delivery's object has ended. */
    void written(Delivery delivery, boolean isStored) {
        if (!unsent.contains(delivery)) {
            return;
        }
        if (isStored || !host.policy.get().isStrict()) {
            delivery.isWriting = false;
            delivery.range = isStored ? delivery.range : null;
            sendAll();
            return;
        }
        while (unsent.contains(delivery)) {
            unsent.removeLast().fail(ErrorKind.UNAVAILABLE, "the object store is unavailable");
        }
    }

    private void sendAll() {
        if (isEnded || isBackingOff) {
            return;
        }
        boolean knowsOwner = ownerEpoch != RelayCall.UNKNOWN_EPOCH;
        while (knowsOwner && calls < MAX_CALLS) {
            if (sent.ceilingKey(cursor) == null && !numberNext()) {
                break;
            }
            Map.Entry<Long, Delivery> next = requireNonNull(sent.ceilingEntry(cursor));
            cursor = next.getKey() + 1;
            if (next.getValue().range == null) {
                host.observer.sentByNetwork(ownerId, next.getValue().recordBytes());
            }
            call(next.getValue().offer(next.getKey()));
        }
        if (calls == 0 && !(knowsOwner ? awaited.isEmpty() : unsent.isEmpty())) {
            call(null);
        }
    }

    private boolean numberNext() {
        Delivery next = unsent.peek();
        if (next == null || next.isWriting) {
            return false;
        }
        next.firstSentNs = host.parts.clock().nanoTime();
        sent.put(deliveryCount++, unsent.remove());
        next.messages.forEach(message -> awaited.put(messageCount++, message));
        return true;
    }

    private void call(RelayCall.@Nullable Offer offer) {
        RelayCall call = new RelayCall(id, ownerEpoch, resultsReceived, hasLostResults, offer);
        hasLostResults = false;
        int ofRound = round;
        long sentEnd = cursor;
        calls++;
        CompletableFuture<RelayReply> response = Serial.attempt(
                        () -> host.parts.calls().call(ownerId, BrokerCalls.Subject.RELAY, call.encode()))
                .thenApply(RelayReply::decode);
        host.serial.within(SILENCE_MS, response, (reply, error) -> {
            calls--;
            if (isEnded) {
                return;
            }
            if (reply == null) {
                callFailed(ofRound, requireNonNull(error));
            } else {
                replied(reply, ofRound, sentEnd);
            }
            sendAll();
        });
    }

    private void callFailed(int ofRound, Throwable error) {
        hasLostResults = true;
        failedRounds += ofRound == round ? 1 : 0;
        if (ownerEpoch == RelayCall.UNKNOWN_EPOCH
                || failedRounds >= MAX_FAILED_ROUNDS
                || msSince(lastReplyNs) >= SILENCE_MS) {
            host.onFailure.accept(
                    RelayObserver.Failure.OWNER, FreshetException.unwrap(error).toString());
            end("it is unreachable");
        } else if (ofRound == round) {
            goBack();
        }
    }

    private void replied(RelayReply reply, int ofRound, long sentEnd) {
        lastReplyNs = host.parts.clock().nanoTime();
        failedRounds = 0;
        if (ownerEpoch == RelayCall.UNKNOWN_EPOCH) {
            ownerEpoch = reply.ownerEpoch();
            return;
        }
        if (reply.ownerEpoch() != ownerEpoch) {
            ownerFailed("it has restarted");
            return;
        }
        takeResults(reply);
        acceptedEnd = reply.nextSequence();
        Delivery lacking = sent.get(acceptedEnd);
        if (lacking == null) {
            return;
        }
        if (reply.isUnreadable() && lacking.range != null) {
            unreadable();
        } else if (msSince(lacking.firstSentNs) > DECLINED_MS) {
            ownerFailed("it is overloaded");
        } else if (ofRound == round && acceptedEnd < sentEnd) {
            goBack();
        }
    }

    private void takeResults(RelayReply reply) {
        if (reply.firstResult() > resultsReceived) {
            hasLostResults = true;
        } else {
            resultsReceived = Math.max(
                    resultsReceived, reply.firstResult() + reply.results().size());
        }
        for (RelayReply.Result result : reply.results()) {
            OutgoingMessage message = awaited.remove(result.message());
            ByteBuffer bytes = result.bytes();
            if (message != null && bytes != null) {
                message.result().complete(bytes);
            } else if (message != null) {
                message.fail(ErrorKind.INDETERMINATE, "it reported an unexpected error in its log");
            }
        }
        // The owner handles deliveries in order, so it also has all that precede one with a result.
        sent.descendingMap().entrySet().stream()
                .filter(entry -> entry.getKey() < reply.nextSequence()
                        && entry.getValue().hasResult())
                .findFirst()
                .ifPresent(entry -> sent.headMap(entry.getKey(), true).clear());
    }

    /** The owner has dropped the delivery {@link #acceptedEnd} and all later ones, and will not read that one again. */
    private void unreadable() {
        String reason = "it could not read them from the object store";
        host.onFailure.accept(RelayObserver.Failure.GET, reason);
        Collection<Delivery> dropped = sent.tailMap(acceptedEnd, true).values();
        if (host.policy.get().isStrict()) {
            dropped.forEach(delivery -> delivery.fail(ErrorKind.UNAVAILABLE, reason));
            end(reason);
        } else {
            dropped.forEach(delivery -> delivery.range = null);
            goBack();
        }
    }

    private void goBack() {
        round++;
        cursor = Math.min(cursor, acceptedEnd);
        isBackingOff = true;
        host.serial.after(BACKOFF_MS, () -> {
            isBackingOff = false;
            sendAll();
        });
    }

    private void ownerFailed(String reason) {
        host.onFailure.accept(RelayObserver.Failure.OWNER, reason);
        end(reason);
    }

    private void end(String reason) {
        isEnded = true;
        awaited.values().forEach(message -> message.fail(ErrorKind.INDETERMINATE, reason));
        unsent.forEach(delivery -> delivery.fail(ErrorKind.UNAVAILABLE, reason));
        awaited.clear();
        sent.clear();
        unsent.clear();
    }

    private long msSince(long thenNs) {
        return TimeUnit.NANOSECONDS.toMillis(host.parts.clock().nanoTime() - thenNs);
    }
}
