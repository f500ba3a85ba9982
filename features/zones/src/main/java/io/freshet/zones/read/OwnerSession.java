// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The subscriptions and the long poll of one reader. Confined to the owner's {@link Steps}, except {@link #onChange}. */
final class OwnerSession {
    static final int MAX_SUBSCRIPTIONS = 100_000;
    static final int POLL_MS = 5_000;
    static final int EXPIRY_MS = 15_000;
    /** How often to look for changes that no listener reports: the log start offset and log compaction. */
    static final int CHECK_MS = 500;

    private static final int MAX_INLINE_BYTES = 4 << 20;
    private static final int MAX_DEFERRALS = 20;

    /** A replicated WAL sends its slots to the reader's zone for 30 seconds after each notification. */
    private static final int EXPECT_READER_MS = 5_000;

    private final SessionId id;
    private final int readerId;
    private final OwnerService.Parts parts;
    private final Steps steps;
    private final Runnable onClosed;
    private final Scheduler.Cancellable checks;
    private final Map<Integer, Subscription> subscriptions = new LinkedHashMap<>();
    private final Queue<Subscription> changed = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isFlushDue = new AtomicBoolean();
    private final Set<String> notifiedLanes = new HashSet<>();
    private final List<Integer> closed = new ArrayList<>();
    private @Nullable CompletableFuture<ByteBuffer> poll;
    private long polledAtNs;
    private long expectedAtNs;
    private long nextSequence;
    private int inlineBytes;
    private int deferrals;
    private boolean isClosed;

    OwnerSession(SessionId id, int readerId, OwnerService.Parts parts, Steps steps, Runnable onClosed) {
        this.id = id;
        this.readerId = readerId;
        this.parts = parts;
        this.steps = steps;
        this.onClosed = onClosed;
        this.polledAtNs = parts.clock().nanoTime();
        this.expectedAtNs = polledAtNs;
        this.checks = steps.every(CHECK_MS, this::check);
    }

    static FreshetException ended() {
        return new FreshetException(ErrorKind.FENCED, "The zone reader's session has ended; start a new one");
    }

    SessionId id() {
        return id;
    }

    /** Completes the previous poll, if it is still waiting. */
    CompletableFuture<ByteBuffer> poll(WatchRequest request) {
        if (request.sequence() != nextSequence) {
            throw ended();
        }
        nextSequence++;
        respond(List.of());
        request.removed().forEach(this::unsubscribe);
        request.added().forEach(this::subscribe);
        inlineBytes = request.inlineBytes();
        polledAtNs = parts.clock().nanoTime();
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        poll = response;
        flush();
        return response;
    }

    private void subscribe(WatchRequest.Added added) {
        unsubscribe(added.handle());
        OwnedLog log = parts.logs().apply(added.key()).orElse(null);
        if (log == null || subscriptions.size() >= MAX_SUBSCRIPTIONS) {
            closed.add(added.handle());
        } else {
            Subscription subscription =
                    new Subscription(added.handle(), added.key().leaderEpoch(), log, this::onChange);
            subscriptions.put(added.handle(), subscription);
            expectReader(subscription);
            subscription.start();
        }
    }

    /** Only the lanes that the reader has subscribed to, because a copy for it crosses zones. */
    private void expectReader(Subscription subscription) {
        String lane = subscription.log().lane();
        if (notifiedLanes.add(lane)) {
            parts.expectReader().accept(lane, readerId);
        }
    }

    private void unsubscribe(int handle) {
        Subscription subscription = subscriptions.remove(handle);
        if (subscription != null) {
            subscription.stop();
        }
    }

    /** Called on any thread, and not again for the subscription until its snapshot is taken. */
    private void onChange(Subscription subscription) {
        changed.add(subscription);
        if (isFlushDue.compareAndSet(false, true)) {
            steps.execute(this::flush);
        }
    }

    private void flush() {
        isFlushDue.set(false);
        if (poll == null) {
            return;
        }
        try {
            List<Subscription.Snapshot> snapshots = takeSnapshots();
            if (deferrals < MAX_DEFERRALS && snapshots.stream().anyMatch(Subscription.Snapshot::isInOpenSlot)) {
                // The WAL is acknowledging a slot. One response for all of its entries saves traffic between zones.
                deferrals++;
                isFlushDue.set(true);
                snapshots.forEach(snapshot -> snapshot.subscription().markChanged());
                steps.after(1, this::flush);
                return;
            }
            deferrals = 0;
            List<WatchResponse.Update> updates = updatesOf(snapshots);
            if (!updates.isEmpty() || !closed.isEmpty()) {
                respond(updates);
            }
        } catch (RuntimeException e) {
            close(); // some subscriptions may count an update as sent
            throw e;
        }
    }

    private List<Subscription.Snapshot> takeSnapshots() {
        Map<Subscription, Subscription.Snapshot> snapshots = new LinkedHashMap<>();
        List<Subscription> changedAgain = new ArrayList<>();
        for (Subscription next = changed.poll(); next != null; next = changed.poll()) {
            if (next.isStopped()) {
                continue;
            }
            if (next.log().isFailed()) {
                unsubscribe(next.handle());
                closed.add(next.handle());
            } else if (snapshots.containsKey(next)) {
                changedAgain.add(next);
            } else {
                snapshots.put(next, next.snapshot());
            }
        }
        changed.addAll(changedAgain);
        return List.copyOf(snapshots.values());
    }

    private List<WatchResponse.Update> updatesOf(List<Subscription.Snapshot> snapshots) {
        boolean inlinesSlots = Locator.isCheaperInline(
                snapshots.stream()
                        .flatMap(snapshot -> snapshot.ranges().stream())
                        .toList(),
                inlineBytes);
        List<WatchResponse.Update> updates = new ArrayList<>();
        long roomBytes = MAX_INLINE_BYTES;
        for (Subscription.Snapshot snapshot : snapshots) {
            WatchResponse.Update update = snapshot.subscription().update(snapshot, inlinesSlots, roomBytes);
            if (update != null) {
                updates.add(update);
                roomBytes -= Extent.inlineBytes(update.extents());
            }
        }
        return updates;
    }

    private void respond(List<WatchResponse.Update> updates) {
        CompletableFuture<ByteBuffer> waiting = poll;
        if (waiting != null) {
            poll = null;
            ByteBuffer response = new WatchResponse(id, updates, closed).encode();
            closed.clear();
            waiting.complete(response);
        }
    }

    CompletableFuture<LocateResponse> locate(LocateRequest request) {
        Subscription subscription = subscriptions.get(request.handle());
        if (subscription == null) {
            throw ended();
        }
        // The other subscriptions are likely to need the same slots, which the reader loads only once.
        int share = request.inlineBytes() == WatchRequest.ALWAYS_INLINE
                ? WatchRequest.ALWAYS_INLINE
                : request.inlineBytes() / subscriptions.size();
        return new Locator(subscription.log(), subscription.leaderEpoch(), request.query(), share).run();
    }

    private void check() {
        long ageMs = TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime() - polledAtNs);
        if (ageMs >= EXPIRY_MS || !parts.mayServe().getAsBoolean()) {
            close();
        } else if (poll != null && ageMs >= POLL_MS) {
            respond(List.of());
        } else {
            subscriptions.values().forEach(Subscription::check);
            if (TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime() - expectedAtNs) >= EXPECT_READER_MS) {
                expectedAtNs = parts.clock().nanoTime();
                notifiedLanes.clear();
                subscriptions.values().forEach(this::expectReader);
            }
        }
    }

    void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        checks.cancel();
        subscriptions.values().forEach(Subscription::stop);
        subscriptions.clear();
        onClosed.run();
        CompletableFuture<ByteBuffer> waiting = poll;
        poll = null;
        if (waiting != null) {
            waiting.completeExceptionally(ended());
        }
    }
}
