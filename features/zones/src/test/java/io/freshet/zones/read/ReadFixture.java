// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ScriptedPartition;
import io.freshet.broker.fetch.FetchHandler;
import io.freshet.broker.fetch.FetchSessions;
import io.freshet.broker.fetch.FetchSource;
import io.freshet.broker.fetch.LocalSource;
import io.freshet.broker.fetch.RequestedPartition;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.memory.MemoryDriver;
import io.freshet.objectstore.retry.RetryPolicy;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.SlicedRecords;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StreamLog.StreamRead;
import io.freshet.storage.format.SlotObjects;
import io.freshet.storage.read.SegmentReader;
import io.freshet.wal.express.WalStoreOwner;
import io.freshet.wal.s3.WalStores;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import io.freshet.zones.calls.BrokerCalls;
import io.freshet.zones.calls.BrokerCalls.Subject;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.image.MetadataImage;

/** An owner and a zone reader behind a real fetch handler, on virtual time. */
final class ReadFixture implements Clock, Scheduler, BrokerCalls, SegmentReader, ZoneReader.TailBytes {
    static final int OWNER = 1;
    static final String ZONE = "b";
    static final int CALL_MS = 1;
    static final int GET_MS = 30;
    static final long BROKER_EPOCH = 9;

    final List<ModelLog> logs = new ArrayList<>();
    final ScriptedPartition local = new ScriptedPartition(new TopicIdPartition(new Uuid(2, 2), 0, "local"));
    final Set<Long> deletedObjects = new HashSet<>();
    final Map<Subject, Integer> calls = new EnumMap<>(Map.of(Subject.WATCH, 0, Subject.LOCATE, 0));
    final Random random;
    final ZoneReader reader;
    boolean isStrict = true;
    boolean hasLease = true;
    boolean isLeaseExtended;
    boolean isStoreDown;
    /** The share of calls that are lost, late or duplicated. */
    double callFaults;
    /** While it is incomplete, responses to WATCH requests are held back. */
    CompletableFuture<Void> watchDelay = CompletableFuture.completedFuture(null);

    long nowMs;
    long wireBytes;
    long inlineBytes;
    long replicaBytes;
    int slotReads;

    final ModelReplicas replicas = new ModelReplicas();
    final List<String> expectedReaders = new ArrayList<>();
    /** The owner's WALs that have stores of their own, as the reader's metadata lists them. */
    final List<WalState> wals = new ArrayList<>();

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueMs).thenComparingLong(Task::order));
    private final Map<Subject, Handler> handlers = new EnumMap<>(Subject.class);
    private final ObjectStore store;
    private final FetchHandler fetches;
    private final List<String> slotKeys = new ArrayList<>();
    private long counter;
    private final Map<String, ObjectStore> walStores = new HashMap<>();
    private final Map<Long, Long> nextSlots = new HashMap<>();

    private record Task(long dueMs, long order, Runnable work) {}

    ReadFixture(long seed, int partitions, long cacheBytes) {
        random = new Random(seed);
        for (int i = 0; i < partitions; i++) {
            logs.add(new ModelLog(i));
        }
        MeterRegistry meters = new SimpleMeterRegistry();
        store = ObjectStores.over(
                new MemoryDriver("test", this), RetryPolicy.STANDARD, meters, this, this, random::nextLong);
        Executor executor = task -> schedule(0, task);
        restartOwner();
        reader = new ZoneReader(new ZoneReader.Parts(
                2,
                ZONE,
                this,
                new WalStores(
                        slowStore(), walStores::get, new WalStoreOwner("test", new UUID(1, 1), List::of), 0, replicas),
                brokerId -> wals,
                this,
                this,
                this,
                executor,
                meters,
                () -> isStrict,
                cacheBytes,
                this));
        LedPartitions<PartitionQueries> led =
                new LedPartitions<>(id -> Optional.of(local), () -> MetadataImage.EMPTY, () -> true);
        fetches = new FetchHandler(led, FetchSessions.create(this, 16), this, 1 << 20, meters, Permissions.ALL);
        fetches.route(this::open);
    }

    private FetchSource open(
            KafkaRequest request, RequestedPartition wanted, Function<RequestedPartition, LocalSource> led) {
        if (wanted.id().topic().equals("local")) {
            return ((FetchRequest) request.body()).rackId().isEmpty()
                    ? led.apply(wanted)
                    : led.apply(wanted).redirectTo(3);
        }
        return reader.open(
                OWNER,
                logs.get(wanted.id().partition()).key,
                wanted.isReadCommitted(),
                wanted.fetch().lastFetchedEpoch.map(OptionalInt::of).orElse(OptionalInt.empty()),
                FetchSource.Counter.NONE);
    }

    /** Only reads are used, and they take time. */
    private ObjectStore slowStore() {
        return (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ObjectStore.class},
                (proxy, method, args) ->
                        get().thenCompose(done -> store.read((String) args[0], (long) args[1], (ByteBuffer) args[2])));
    }

    /** Places a WAL of the owner in new stores. */
    List<ModelStore> place(long walEpoch, int storeCount) {
        List<ModelStore> created = new ArrayList<>();
        List<WalStore> placed = new ArrayList<>();
        for (int i = 0; i < storeCount; i++) {
            String uri = "memory:" + walStores.size();
            created.add(new ModelStore(this));
            walStores.put(uri, created.get(i).port());
            placed.add(new WalStore(uri, "mark"));
        }
        wals.add(new WalState(OWNER, walEpoch, 0, WalState.NOT_SEALED, new WalPlacement(1, placed)));
        return created;
    }

    private CompletableFuture<Void> get() {
        return isStoreDown ? new CompletableFuture<>() : after(GET_MS);
    }

    OwnerService restartOwner() {
        return new OwnerService(new OwnerService.Parts(
                BROKER_EPOCH,
                this,
                key -> Optional.<OwnedLog>of(logs.get(key.id().partition())).filter(log -> !log.isFailed()),
                (lane, readerId) -> expectedReaders.add(lane + " for " + readerId),
                () -> hasLease || isLeaseExtended,
                () -> hasLease,
                this,
                this,
                task -> schedule(0, task)));
    }

    ModelLog log() {
        return logs.get(0);
    }

    private List<ModelLog> withPending() {
        return logs.stream()
                .filter(log -> log.logEndOffset() > log.highWatermark)
                .toList();
    }

    /** Writes the pending batches of all partitions as one slot, and returns what acknowledges each partition. */
    List<Runnable> putSlot() {
        return putSlot(BROKER_EPOCH, List.of(store));
    }

    List<Runnable> putSlot(long walEpoch, List<ObjectStore> targets) {
        long slot = nextSlots.merge(walEpoch, 1L, Long::sum) - 1;
        var encoded = new SlotObjects(4096)
                .encode(
                        new SlotName(new SlotKey(OWNER, walEpoch, slot), OWNER, slot + 1),
                        withPending().stream().map(ModelLog::pending).toList());
        slotKeys.add(ObjectKeys.slotKey(OWNER, walEpoch, slot));
        targets.forEach(target -> target.put(slotKeys.get(slotKeys.size() - 1), encoded.body()));
        return withPending().stream()
                .<Runnable>map(
                        log -> () -> log.acknowledge(WalEpochs.isExpress(walEpoch), slot, (int) encoded.sizeBytes()))
                .toList();
    }

    void writeSlot() {
        putSlot().forEach(Runnable::run);
    }

    void writeBlock() {
        withPending().forEach(log -> log.acknowledge(false, 0, 0));
    }

    void commit() {
        logs.forEach(log -> log.commit(++counter));
        deleteSlots();
    }

    void deleteSlots() {
        store.delete(List.copyOf(slotKeys));
        slotKeys.clear();
    }

    static FetchRequest.Builder request(int maxWaitMs, Map<TopicPartition, FetchRequest.PartitionData> wanted) {
        return FetchRequest.Builder.forConsumer((short) 12, maxWaitMs, 1, wanted)
                .metadata(FetchMetadata.LEGACY)
                .setMaxBytes(1 << 20);
    }

    static FetchRequest.PartitionData at(long offset, int maxBytes, Optional<Integer> lastFetchedEpoch) {
        return new FetchRequest.PartitionData(Uuid.ZERO_UUID, offset, 0, maxBytes, Optional.empty(), lastFetchedEpoch);
    }

    FakeRequest send(FetchRequest.Builder request) {
        FakeRequest sent = new FakeRequest(request.build((short) 12));
        fetches.handle(sent);
        return sent;
    }

    FakeRequest fetch(ModelLog log, long offset, int maxWaitMs, IsolationLevel isolation) {
        return send(request(maxWaitMs, Map.of(log.key.id().topicPartition(), at(offset, 1 << 20, Optional.empty())))
                .isolationLevel(isolation));
    }

    /** Runs until the fetch has its response. */
    List<FetchResponseData.PartitionData> await(FakeRequest fetch) {
        for (long endMs = nowMs + 40_000; !fetch.hasResponse() && nowMs < endMs; ) {
            advance(1);
        }
        return fetch.response(FetchResponse.class).data().responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    static List<Long> offsets(FetchResponseData.PartitionData response) {
        List<Long> offsets = new ArrayList<>();
        if (response.records() instanceof SlicedRecords records) {
            records.slices()
                    .forEach(bytes -> MemoryRecords.readableRecords(bytes.view())
                            .batches()
                            .forEach(batch -> {
                                batch.ensureValid();
                                offsets.add(batch.baseOffset());
                            }));
        }
        return offsets;
    }

    void advance(long ms) {
        long untilMs = nowMs + ms;
        while (!tasks.isEmpty() && tasks.element().dueMs <= untilMs) {
            Task task = tasks.remove();
            nowMs = task.dueMs;
            task.work.run();
        }
        nowMs = untilMs;
    }

    int taskCount() {
        return tasks.size();
    }

    CompletableFuture<Void> after(long ms) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        schedule(ms, () -> done.complete(null));
        return done;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    @Override
    public Cancellable schedule(long delayMs, Runnable work) {
        Task task = new Task(nowMs + delayMs, ++counter, work);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public void serve(Subject subject, Handler handler) {
        handlers.put(subject, handler);
    }

    @Override
    public CompletableFuture<ByteBuffer> call(int brokerId, Subject subject, ByteBuffer request) {
        calls.merge(subject, 1, Integer::sum);
        wireBytes += request.remaining();
        if (random.nextDouble() < callFaults) {
            if (random.nextBoolean()) {
                deliver(subject, request, random.nextInt(500));
            }
            if (random.nextBoolean()) {
                return CompletableFuture.failedFuture(new FreshetException(ErrorKind.INDETERMINATE, "lost"));
            }
        }
        return deliver(subject, request, CALL_MS)
                .thenCompose(response -> (subject == Subject.WATCH ? watchDelay : after(0)).thenApply(done -> response))
                .thenCompose(response -> {
                    wireBytes += response.remaining();
                    return after(CALL_MS).thenApply(done -> response);
                });
    }

    private CompletableFuture<ByteBuffer> deliver(Subject subject, ByteBuffer request, long delayMs) {
        return after(delayMs)
                .thenCompose(
                        done -> Objects.requireNonNull(handlers.get(subject)).handle(request.duplicate()));
    }

    @Override
    public CompletableFuture<StreamRead> read(
            StreamSegment segment, long offset, int maxBytes, long endOffset, boolean minOneBatch) {
        return get().thenApply(done -> {
            if (deletedObjects.contains(segment.objectId())) {
                throw new FreshetException(ErrorKind.MISSING, "deleted");
            }
            return logs.get((int) segment.streamId() - 100)
                    .read(offset, maxBytes, Math.min(endOffset, segment.endOffset()), minOneBatch);
        });
    }

    @Override
    public CompletableFuture<Optional<Long>> batchAtOrAfterTimestamp(
            StreamSegment segment, long fromOffset, long timestampMs) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<SegmentCheckpoint> checkpoint(StreamSegment segment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void received(int ownerId, long bytes) {
        inlineBytes += bytes;
    }

    @Override
    public void receivedFromReplica(String rack, long bytes) {
        replicaBytes += bytes;
    }

    @Override
    public void slotRequested(boolean isMainStore) {
        slotReads++;
    }

    @Override
    public void close() {
        reader.close();
    }
}
