// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.replica.ReplicaSlots;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a slot from the stores of its WAL. All data under a slot's key is the same, so any intact copy will do, whatever the store's
 * mark. Guarded by the reader's lock.
 */
final class SlotStores {
    private static final double NANOS_PER_MS = 1e6;

    private final ZoneReader.Parts parts;
    private final Steps steps;
    private final ZoneReplicas replicas;
    private final StoreSpeeds speeds = new StoreSpeeds();

    SlotStores(ZoneReader.Parts parts, Steps steps, ZoneReplicas replicas) {
        this.parts = parts;
        this.steps = steps;
        this.replicas = replicas;
    }

    /**
     * Fails with MISSING if the slot may have been deleted.
     *
     * @param decoder verifies a copy, without the lock, and throws if it is unusable
     */
    <T> CompletableFuture<T> read(SlotKey key, int sizeBytes, Function<ByteBuffer, T> decoder) {
        WalPlacement placement = parts.wals().apply(key.brokerId()).stream()
                .filter(wal -> wal.brokerEpoch() == key.brokerEpoch())
                .map(WalState::placement)
                .findAny()
                .orElse(WalPlacement.MAIN);
        Map<String, WalStore> stores = new LinkedHashMap<>();
        placement.stores().forEach(store -> stores.put(store.uri(), store));
        String inZone = replicas.find(placement).map(WalStore::uri).orElse("");
        Request<T> request = new Request<>(key, sizeBytes, decoder, stores, inZone);
        List<String> uris = List.copyOf(stores.keySet());
        if (uris.size() > 1) {
            return new Race<>(request, uris).start();
        }
        if (uris.size() == 1) {
            return getFrom(uris.get(0), request);
        }
        if (WalEpochs.isExpress(key.brokerEpoch())) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.MISSING,
                    "This broker's metadata does not list the stores of the "
                            + WalEpochs.describe(key.brokerId(), key.brokerEpoch()) + "; retry"));
        }
        parts.tailBytes().slotRequested(true);
        return get(parts.stores()::main, request);
    }

    /** @param inZone the URI of the replica in this zone; empty if there is none */
    private record Request<T>(
            SlotKey key, int sizeBytes, Function<ByteBuffer, T> decoder, Map<String, WalStore> stores, String inZone) {}

    private <T> CompletableFuture<T> getFrom(String uri, Request<T> request) {
        parts.tailBytes().slotRequested(false);
        WalStore store = Objects.requireNonNull(request.stores.get(uri));
        if (store.isReplica()) {
            ReplicaSlots slots =
                    parts.stores().replicas().slots(request.key.brokerId(), request.key.brokerEpoch(), store);
            if (uri.equals(request.inZone)) {
                return replicas.read(slots, request.key.slot()).thenApplyAsync(request.decoder, parts.executor());
            }
            String rack = replicas.rackOf(store);
            return slots.read(request.key.slot())
                    .thenApplyAsync(
                            bytes -> {
                                parts.tailBytes().receivedFromReplica(rack, bytes.remaining());
                                return request.decoder.apply(bytes);
                            },
                            parts.executor());
        }

        return get(() -> parts.stores().open(uri), request);
    }

    private <T> CompletableFuture<T> get(Supplier<ObjectStore> store, Request<T> request) {
        SlotKey key = request.key;
        return CompletableFuture.completedFuture(ObjectKeys.slotKey(key.brokerId(), key.brokerEpoch(), key.slot()))
                .thenComposeAsync(
                        name -> {
                            ByteBuffer bytes = ByteBuffer.allocate(request.sizeBytes);
                            return store.get().read(name, 0, bytes).thenApply(done -> bytes.flip());
                        },
                        parts.executor())
                .thenApplyAsync(request.decoder, parts.executor());
    }

    /**
     * Reads from the replica in this zone or else the fastest store, and from the next one as soon as a read fails or is slow. The first
     * intact copy wins.
     */
    private final class Race<T> {
        private final Request<T> request;
        private final Deque<String> waiting;
        private final List<Read> reads = new ArrayList<>();
        private final CompletableFuture<T> result = new CompletableFuture<>();

        Race(Request<T> request, List<String> uris) {
            this.request = request;
            this.waiting = new ArrayDeque<>(speeds.fastestFirst(uris));
        }

        CompletableFuture<T> start() {
            if (waiting.remove(request.inZone)) {
                if (!speeds.isOverdue(request.inZone)) {
                    send(request.inZone);
                    return result;
                }
                waiting.addLast(request.inZone);
            }
            send(waiting.remove());
            speeds.probe(List.copyOf(waiting)).ifPresent(uri -> {
                waiting.remove(uri);
                send(uri);
            });
            return result;
        }

        private void send(String uri) {
            Read read = new Read(uri, parts.clock().nanoTime());
            reads.add(read);
            speeds.started(uri);
            Scheduler.Cancellable hedge = parts.scheduler()
                    .schedule(
                            speeds.hedgeDelayMs(uri, uri.equals(request.inZone), request.sizeBytes),
                            () -> steps.execute(() -> onSlow(read)));
            steps.whenDone(getFrom(uri, request), (copy, error) -> {
                hedge.cancel();
                speeds.ended(uri);
                if (error == null) {
                    onCopy(read, copy);
                } else {
                    onFailure(read, FreshetException.of(error));
                }
            });
        }

        private void onSlow(Read read) {
            read.isSlow = true;
            speeds.becameSlow(read.uri);
            if (read.failure == null) {
                proceed();
            }
        }

        private void onFailure(Read read, FreshetException failure) {
            read.failure = failure;
            proceed();
        }

        private void onCopy(Read read, T copy) {
            speeds.sample(read.uri, elapsedMs(read));
            if (result.complete(copy)) {
                reads.stream()
                        .filter(other -> !other.equals(read) && (other.isSlow || other.failure != null))
                        .forEach(other -> speeds.sample(other.uri, 2 * elapsedMs(other)));
            }
        }

        private void proceed() {
            if (result.isDone()) {
                return;
            }
            if (!waiting.isEmpty()) {
                send(waiting.remove());
                return;
            }
            List<Read> missing = reads.stream().filter(Read::isMissing).toList();
            // A slot that two stores lack has most likely been uploaded and deleted, so a slow third store is not
            // awaited.
            boolean skipsSlow = missing.size() >= WalPlacement.EXPRESS_QUORUM;
            if (reads.stream().allMatch(read -> read.failure != null || (skipsSlow && read.isSlow))) {
                result.completeExceptionally((missing.isEmpty() ? reads : missing).get(0).failure);
            }
        }

        private double elapsedMs(Read read) {
            return (parts.clock().nanoTime() - read.startNs) / NANOS_PER_MS;
        }
    }

    /** One GET request of a {@link Race}. */
    private static final class Read {
        private final String uri;
        private final long startNs;
        private @Nullable FreshetException failure;
        private boolean isSlow;

        Read(String uri, long startNs) {
            this.uri = uri;
            this.startNs = startNs;
        }

        boolean isMissing() {
            return failure != null && failure.kind() == ErrorKind.MISSING;
        }
    }
}
