// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalEpochs;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.zones.calls.BrokerCalls.Subject;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reader's session with one owner: its subscriptions, the long poll that they share, and their LOCATE requests. The responses are
 * deltas, so any failure of the poll ends the session. Guarded by the reader's lock.
 */
final class OwnerLink {
    /** A subscription ends when no fetch has used it for this time. */
    static final int IDLE_MS = 20_000;

    private static final int MAX_LOCATES = 32;
    private static final int MAX_ADDED = 5_000;

    final int ownerId;
    private final ReaderContext context;
    private final Map<PartitionKey, RemotePartition> partitions = new LinkedHashMap<>();
    private final Set<RemotePartition> unsubscribed = new LinkedHashSet<>();
    private final Queue<Runnable> queuedLocates = new ArrayDeque<>();
    private Session session = new Session();
    private int locates;
    private boolean isPaused;

    private static final class Session {
        private final Map<Integer, RemotePartition> byHandle = new LinkedHashMap<>();
        private final List<Integer> removed = new ArrayList<>();
        private SessionId id = SessionId.NONE;
        private int nextHandle;
        private long sent;
        private long received;
    }

    OwnerLink(int ownerId, ReaderContext context) {
        this.ownerId = ownerId;
        this.context = context;
    }

    static FreshetException moved() {
        return new FreshetException(ErrorKind.FENCED, "The partition was deleted or has moved; refresh the metadata");
    }

    private FreshetException unreachable() {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Broker " + ownerId + " does not serve the partition to this zone reader; retry");
    }

    int partitionCount() {
        return partitions.size();
    }

    SlotKey keyOf(Extent.Slot slot) {
        long brokerEpoch = session.id.brokerEpoch();
        return new SlotKey(ownerId, slot.isExpress() ? WalEpochs.express(brokerEpoch) : brokerEpoch, slot.number());
    }

    RemotePartition use(PartitionKey key) {
        RemotePartition partition = partitions.get(key);
        if (partition == null) {
            partition = new RemotePartition(key, this, context);
            partitions.put(key, partition);
            if (unsubscribed.isEmpty()) {
                context.steps.execute(this::poll);
            }
            unsubscribed.add(partition);
        } else if (partition.isOverdue()) {
            remove(partition, unreachable());
        }
        partition.use();
        return partition;
    }

    /** An overdue partition stays until a fetch is there to receive the error. */
    void check() {
        drop(
                partition -> partition.isIdle(IDLE_MS) || (partition.isOverdue() && partition.hasListeners()),
                this::unreachable);
    }

    void drop(Predicate<RemotePartition> condition, Supplier<FreshetException> reason) {
        partitions.values().stream().filter(condition).toList().forEach(partition -> remove(partition, reason.get()));
    }

    private void remove(RemotePartition partition, FreshetException reason) {
        partitions.remove(partition.key);
        unsubscribed.remove(partition);
        if (session.byHandle.remove(partition.handle, partition)) {
            session.removed.add(partition.handle);
        }
        partition.fail(reason);
        if (partitions.isEmpty()) {
            session = new Session(); // the owner's end expires
        }
    }

    /** Keeps one poll waiting at the owner. A second one ends that wait, to add subscriptions. */
    private void poll() {
        Session current = session;
        long inFlight = current.sent - current.received;
        boolean adds = !isPaused && !unsubscribed.isEmpty();
        boolean isDue = current.received == 0 ? inFlight == 0 && adds : inFlight == 0 || (inFlight == 1 && adds);
        if (!isDue) {
            return;
        }
        List<WatchRequest.Added> added = new ArrayList<>();
        for (Iterator<RemotePartition> all = unsubscribed.iterator();
                adds && all.hasNext() && added.size() < MAX_ADDED; ) {
            RemotePartition partition = all.next();
            all.remove();
            partition.handle = current.nextHandle++;
            current.byHandle.put(partition.handle, partition);
            added.add(new WatchRequest.Added(partition.handle, partition.key));
        }
        long sequence = current.sent++;
        ByteBuffer request = new WatchRequest(
                        context.parts.brokerId(),
                        current.id,
                        sequence,
                        context.inlineBytes(ownerId),
                        added,
                        current.removed)
                .encode();
        current.removed.clear();
        context.steps.whenDone(
                context.parts.calls().call(ownerId, Subject.WATCH, request),
                (response, error) -> onResponse(current, sequence, response, error));
    }

    private void onResponse(Session of, long sequence, ByteBuffer message, @Nullable Throwable error) {
        Throwable failure = error;
        if (failure == null) {
            try {
                WatchResponse response = WatchResponse.decode(message);
                response.updates().forEach(update -> count(update.extents()));
                if (of.equals(session)) {
                    apply(sequence, response);
                }
            } catch (RuntimeException e) {
                failure = e;
            }
        }
        if (of.equals(session) && failure != null) {
            context.ownerFailed(ownerId, failure);
            session = new Session();
            FreshetException reason = ReaderContext.retriable(failure);
            of.byHandle.values().forEach(partition -> onClosed(partition, reason));
            pause();
        }
        poll();
    }

    private void apply(long sequence, WatchResponse response) {
        Session current = session;
        if (sequence != current.received++
                || (sequence > 0 && !response.session().equals(current.id))) {
            throw OwnerSession.ended();
        }
        current.id = response.session();
        for (WatchResponse.Update update : response.updates()) {
            RemotePartition partition = current.byHandle.get(update.handle());
            if (partition != null) {
                partition.apply(update);
            }
        }
        context.cache.shrink();
        for (int handle : response.closed()) {
            RemotePartition partition = current.byHandle.remove(handle);
            if (partition != null) {
                onClosed(partition, moved());
            }
        }
    }

    /** A new subscription is retried without an error, because the owner may still be opening the partition. */
    private void onClosed(RemotePartition partition, FreshetException reason) {
        if (partition.isReady()) {
            remove(partition, reason);
        } else {
            unsubscribed.add(partition);
            pause();
        }
    }

    private void pause() {
        if (!isPaused) {
            isPaused = true;
            context.steps.after(ReaderContext.RETRY_MS, () -> {
                isPaused = false;
                poll();
            });
        }
    }

    /** Any thread may call it, without the lock. */
    CompletableFuture<LocateResponse> locate(RemotePartition partition, LocateRequest.Query query) {
        CompletableFuture<LocateResponse> result = new CompletableFuture<>();
        context.steps.execute(() -> {
            queuedLocates.add(() -> send(partition, query, result));
            startLocates();
        });
        return result;
    }

    private void startLocates() {
        while (locates < MAX_LOCATES && !queuedLocates.isEmpty()) {
            queuedLocates.remove().run();
        }
    }

    private void send(RemotePartition partition, LocateRequest.Query query, CompletableFuture<LocateResponse> result) {
        if (partition.failure() != null) {
            context.steps.unlocked(() -> result.completeExceptionally(moved()));
            return;
        }
        locates++;
        LocateRequest request = new LocateRequest(
                context.parts.brokerId(), session.id, partition.handle, context.inlineBytes(ownerId), query);
        CompletableFuture<LocateResponse> call = context.parts
                .calls()
                .call(ownerId, Subject.LOCATE, request.encode())
                .thenApplyAsync(LocateResponse::decode, context.steps::unlocked);
        context.steps.whenDone(call, (response, error) -> {
            locates--;
            if (error != null) {
                context.ownerFailed(ownerId, error);
                context.steps.unlocked(() -> result.completeExceptionally(ReaderContext.forConsumer(error)));
            } else {
                count(response instanceof LocateResponse.Found found ? found.extents() : List.of());
                context.steps.unlocked(() -> result.complete(response));
            }
            startLocates();
        });
    }

    private void count(List<Extent> extents) {
        long bytes = Extent.inlineBytes(extents);
        if (bytes > 0) {
            context.parts.tailBytes().received(ownerId, bytes);
        }
    }
}
