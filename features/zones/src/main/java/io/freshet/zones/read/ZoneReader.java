// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.fetch.FetchSource;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.WalState;
import io.freshet.storage.read.SegmentReader;
import io.freshet.wal.s3.WalStores;
import io.freshet.zones.calls.BrokerCalls;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Serves fetches for partitions that other brokers lead. Thread-safe; never blocks. */
public final class ZoneReader implements AutoCloseable {
    private final ReaderContext context;
    /** Guarded by the monitor of the context's steps, like all state of the reader. */
    private final Map<Integer, OwnerLink> links = new LinkedHashMap<>();

    private Scheduler.@Nullable Cancellable checks;
    private boolean isClosed;

    /**
     * The collaborators.
     *
     * @param wals the WALs of a broker, which list the stores of their slots
     * @param executor verifies slots and completes fetches; it must queue tasks instead of running them in the calling thread
     * @param isStrict whether records must come from the object store if they are there
     * @param cacheBytes the heap for slots and for records that came over the network
     */
    public record Parts(
            int brokerId,
            String zone,
            BrokerCalls calls,
            WalStores stores,
            IntFunction<List<WalState>> wals,
            SegmentReader segments,
            Clock clock,
            Scheduler scheduler,
            Executor executor,
            MeterRegistry meters,
            BooleanSupplier isStrict,
            long cacheBytes,
            TailBytes tailBytes) {}

    /** Counts how the tails reach this broker. */
    public interface TailBytes {
        /** Record bytes came over the network. */
        void received(int ownerId, long bytes);

        /** A slot came from a replica in {@code rack}, which is empty if it is unknown. */
        default void receivedFromReplica(String rack, long bytes) {}

        /** A GET request for a slot was sent, to the cluster's object store or to a store of the WAL. */
        default void slotRequested(boolean isMainStore) {}
    }

    public ZoneReader(Parts parts) {
        this.context = new ReaderContext(parts);
        Gauge.builder("freshet.zone.reader.partitions", this, ZoneReader::partitionCount)
                .strongReference(true)
                .register(parts.meters());
    }

    /** A source for one fetch. It subscribes to the partition if no other fetch has recently. */
    public FetchSource open(
            int ownerId,
            PartitionKey key,
            boolean isReadCommitted,
            OptionalInt lastFetchedEpoch,
            FetchSource.Counter counter) {
        synchronized (context.steps) {
            if (isClosed) {
                throw shuttingDown();
            }
            if (checks == null) {
                checks = context.steps.every(ReaderContext.CHECK_MS, this::check);
            }
            RemotePartition partition = links.computeIfAbsent(ownerId, id -> new OwnerLink(id, context))
                    .use(key);
            return new RemoteSource(partition, context, isReadCommitted, lastFetchedEpoch.orElse(-1), counter);
        }
    }

    /** Drops the partitions whose owner and key are no longer current. Their waiting fetches fail with a retriable error. */
    public void retain(BiPredicate<Integer, PartitionKey> isCurrent) {
        synchronized (context.steps) {
            if (!links.isEmpty()) {
                context.steps.execute(() -> links.forEach((ownerId, link) ->
                        link.drop(partition -> !isCurrent.test(ownerId, partition.key), OwnerLink::moved)));
            }
        }
    }

    private void check() {
        links.values().forEach(OwnerLink::check);
        links.values().removeIf(link -> link.partitionCount() == 0);
        context.cache.expire();
        if (links.isEmpty()) {
            stop();
        }
    }

    private void stop() {
        context.cache.clear();
        if (checks != null) {
            checks.cancel();
            checks = null;
        }
    }

    private int partitionCount() {
        synchronized (context.steps) {
            return links.values().stream().mapToInt(OwnerLink::partitionCount).sum();
        }
    }

    private static FreshetException shuttingDown() {
        return new FreshetException(ErrorKind.UNAVAILABLE, "This broker is shutting down; refresh the metadata");
    }

    @Override
    public void close() {
        synchronized (context.steps) {
            isClosed = true;
            links.values().forEach(link -> link.drop(partition -> true, ZoneReader::shuttingDown));
            links.clear();
            stop();
        }
    }
}
