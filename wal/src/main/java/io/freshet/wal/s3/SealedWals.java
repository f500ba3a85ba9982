// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.S3WalServices;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.SlotSource;
import io.freshet.wal.slot.WalKey;
import io.freshet.wal.slot.WalRegistry;
import io.micrometer.core.instrument.Counter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What sealed WALs, of any broker, hold of single streams. Streams that are asked for at about the same time share one pass over
 * a WAL's slots, and so does everybody in the process; which streams a slot holds is remembered, so that later passes read
 * only the slots they need. Every slot is verified whole, as in recovery.
 *
 * <p>Safe for use by many threads; the work, and the readers' callbacks, run on the executor of the services, one at a time.
 */
public final class SealedWals {
    /** The name of the counter of slots that were read. */
    public static final String SLOTS_READ = "freshet.wal.s3.sealed.slots.read";

    /** A pass waits this long for company since the last request came, and not longer than the second since the first. */
    private static final long GATHER_MS = 10;

    private static final long LONGEST_GATHER_MS = 50;
    private static final int PASSES = 2;

    private final Bounds bounds;
    private final WalStores stores;
    private final WalCatalog catalog;
    private final WalRegistry registry;
    private final SlotFormat format;
    private final SerialTasks tasks;
    private final LaneRetries retries;
    private final S3WalServices services;
    private final WalSeals seals;
    private final Counter slotsRead;
    private final Map<WalKey, Source> sources = new HashMap<>();
    private final ArrayDeque<Source> due = new ArrayDeque<>();
    private int passes;

    /**
     * How much is read at a time.
     *
     * @param readAheadSlots slots of one WAL
     * @param readAheadBytes their bytes, of all passes together; a single slot may be larger
     */
    public record Bounds(int readAheadSlots, long readAheadBytes) {
        public static final Bounds DEFAULT = new Bounds(32, 64L << 20);
    }

    /**
     * A sealed WAL that holds records of a stream.
     *
     * @param endOffset end of the last one
     */
    public record Holding(int brokerId, long brokerEpoch, long endOffset) {}

    /** Receives the records of one stream out of one WAL, slot by slot, those of a slot in offset order. */
    public interface Reader {
        /** The payload view is valid only during the call. */
        void record(int leaderEpoch, long baseOffset, long endOffset, ByteBuffer payload);
    }

    private record Request(
            long streamId, long fromOffset, long endOffset, Reader reader, CompletableFuture<Void> done) {}

    private record Listed(SlotSource slots, NavigableMap<Long, Long> sizes) {}

    /** One WAL, its requests, and what is known of its slots. */
    private static final class Source {
        private final WalKey key;
        private final SlotDirectory directory = new SlotDirectory();
        private List<Request> waiting = new ArrayList<>();
        private @Nullable Listed listed;
        private boolean isBusy;
        private long firstAtNs;
        private long lastAtNs;

        Source(WalKey key) {
            this.key = key;
        }
    }

    public SealedWals(
            Bounds bounds,
            WalStores stores,
            WalCatalog catalog,
            WalRegistry registry,
            SlotFormat format,
            S3WalServices services) {
        this.bounds = bounds;
        this.stores = stores;
        this.catalog = catalog;
        this.registry = registry;
        this.format = format;
        this.services = services;
        this.tasks = new SerialTasks(services.executor());
        this.retries = new LaneRetries(tasks, services.scheduler(), services.randomness());
        this.seals = new WalSeals(catalog);
        this.slotsRead = services.meters().counter(SLOTS_READ);
    }

    /** The sealed WALs that hold records of the stream which end behind {@code fromOffset}, and are not freed. */
    public List<Holding> holding(long streamId, long fromOffset) {
        List<Holding> holding = new ArrayList<>(1);
        for (WalSeal seal : seals.unfreed()) {
            Long end = seal.streamEnds().get(streamId);
            if (end != null && end > fromOffset) {
                holding.add(new Holding(seal.brokerId(), seal.brokerEpoch(), end));
            }
        }
        return holding;
    }

    /**
     * Gives {@code reader} the stream's records that end after {@code fromOffset}.
     *
     * @return completes when the reader has seen all of them; fails with CORRUPT if a slot is damaged or missing, MISSING if the WAL was
     *     freed meanwhile (its records are in objects: reread the manifest), UNAVAILABLE if the store is unresponsive for too long, and
     *     with whatever the reader throws
     */
    public CompletableFuture<Void> read(Holding holding, long streamId, long fromOffset, Reader reader) {
        Request request = new Request(streamId, fromOffset, holding.endOffset(), reader, new CompletableFuture<>());
        WalKey key = new WalKey(holding.brokerId(), holding.brokerEpoch());
        tasks.execute(() -> add(key, request));
        return request.done;
    }

    private void add(WalKey key, Request request) {
        Source source = sources.computeIfAbsent(key, Source::new);
        source.lastAtNs = services.clock().nanoTime();
        if (source.waiting.isEmpty()) {
            source.firstAtNs = source.lastAtNs;
        }
        source.waiting.add(request);
        if (!source.isBusy) {
            source.isBusy = true;
            retries.after(GATHER_MS, () -> gather(source));
        }
    }

    private void gather(Source source) {
        long nowNs = services.clock().nanoTime();
        boolean isQuiet = nowNs - source.lastAtNs >= GATHER_MS * 1_000_000;
        if (isQuiet || nowNs - source.firstAtNs >= LONGEST_GATHER_MS * 1_000_000) {
            due.add(source);
            startPasses();
        } else {
            retries.after(GATHER_MS, () -> gather(source));
        }
    }

    private void startPasses() {
        Source source;
        while (passes < PASSES && (source = due.poll()) != null) {
            passes++;
            Source next = source;
            Pass pass = new Pass(next);
            RetryLoop.start(pass::run).whenComplete((done, error) -> tasks.execute(() -> ended(next, pass, error)));
        }
    }

    private void ended(Source source, Pass pass, @Nullable Throwable error) {
        passes--;
        if (error == null) {
            pass.completeAll();
        } else {
            source.listed = null; // a slot that is missing may have been restored by the next pass
            failed(source.key, pass, FreshetException.of(error));
        }
        if (!source.waiting.isEmpty()) {
            due.add(source);
        } else {
            source.isBusy = false;
            if (state(source.key).isEmpty()) {
                sources.remove(source.key);
            }
        }
        startPasses();
    }

    /** A slot that is not there is no loss if the WAL was freed meanwhile. */
    private void failed(WalKey key, Pass pass, FreshetException failure) {
        if (failure.kind() != ErrorKind.CORRUPT) {
            pass.failAll(failure);
            return;
        }
        retries.repeat(3, () -> registry.refreshed(key.brokerId(), key.brokerEpoch()))
                .whenComplete((present, error) -> {
                    boolean isFreed =
                            error == null && (present.isEmpty() || present.get().isFreed());
                    pass.failAll(isFreed ? freed(key) : failure);
                });
    }

    private Optional<WalState> state(WalKey key) {
        return catalog.wals().stream()
                .filter(wal -> WalKey.of(wal).equals(key) && wal.isSealed() && !wal.isFreed())
                .findFirst();
    }

    private CompletableFuture<Listed> list(WalState wal) {
        SlotSource slots = stores.protocolOf(wal.placement()).slots(wal, format, retries);
        return slots.sizes(wal.sealedEndSlot()).thenApply(sizes -> new Listed(slots, sizes));
    }

    private static FreshetException freed(WalKey key) {
        return new FreshetException(
                ErrorKind.MISSING, "All records of " + key + " have been uploaded to objects; reload the manifest");
    }

    /** One reading of a WAL's slots for the requests that had come when it began. */
    private final class Pass {
        private final Source source;
        private final Map<Long, List<Request>> open = new HashMap<>();
        private final List<Request> complete = new ArrayList<>();
        private long slot = -1;

        Pass(Source source) {
            this.source = source;
        }

        CompletableFuture<Void> run() {
            for (Request request : source.waiting) {
                open.computeIfAbsent(request.streamId, id -> new ArrayList<>(1)).add(request);
            }
            source.waiting = new ArrayList<>();
            WalState wal = state(source.key).orElseThrow(() -> freed(source.key));
            Listed known = source.listed;
            return (known != null ? CompletableFuture.completedFuture(known) : list(wal)).thenCompose(found -> {
                source.listed = found;
                SlotReads reads = new SlotReads(
                        found.slots, format, tasks, bounds.readAheadSlots(), bounds.readAheadBytes() / PASSES);
                return reads.read(wal, found.sizes, wal.sealedEndSlot(), this::isWanted, this::visit)
                        .thenAccept(done -> slotEnded());
            });
        }

        private boolean isWanted(long number) {
            return !open.isEmpty() && source.directory.mayHold(number, open.keySet());
        }

        private void visit(
                long lsn, long streamId, int leaderEpoch, long baseOffset, long endOffset, ByteBuffer payload) {
            if (lsn != slot) {
                slotEnded();
                slot = lsn;
                slotsRead.increment();
            }
            source.directory.note(slot, streamId);
            for (Request request : open.getOrDefault(streamId, List.of())) {
                if (endOffset > request.fromOffset && !request.done.isDone()) {
                    give(request, leaderEpoch, baseOffset, endOffset, payload);
                }
                if (endOffset >= request.endOffset) {
                    complete.add(request);
                }
            }
        }

        private void give(Request request, int leaderEpoch, long baseOffset, long endOffset, ByteBuffer payload) {
            try {
                request.reader.record(leaderEpoch, baseOffset, endOffset, payload.duplicate());
            } catch (RuntimeException e) {
                request.done.completeExceptionally(FreshetException.of(e));
            }
        }

        /** Streams that have all they need do not wait for the others. */
        private void slotEnded() {
            source.directory.ended(slot);
            for (Request request : complete) {
                List<Request> same = open.get(request.streamId);
                if (same != null && same.remove(request) && same.isEmpty()) {
                    open.remove(request.streamId);
                }
                request.done.complete(null);
            }
            complete.clear();
        }

        void completeAll() {
            open.values().forEach(requests -> requests.forEach(request -> request.done.complete(null)));
        }

        void failAll(FreshetException failure) {
            open.values().forEach(requests -> requests.forEach(request -> request.done.completeExceptionally(failure)));
        }
    }
}
