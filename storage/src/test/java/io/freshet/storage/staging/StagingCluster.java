// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.StagedObject;
import io.freshet.objectstore.ChunkSource;
import io.freshet.objectstore.ForwardingStore;
import io.freshet.storage.fake.SimRuntime;
import io.freshet.storage.fake.TestObjectStore;
import io.freshet.wal.replica.LocalStaging;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import io.freshet.wal.replica.StagingDisk;
import io.freshet.wal.replica.StagingHistory;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Nodes, a quorum's catalog and an object store, in virtual time. Each node applies the catalog late, unless it has just sent a command. */
final class StagingCluster implements Replicas {
    final SimRuntime sim = new SimRuntime(1_000_000);
    final TestObjectStore objects = new TestObjectStore(sim);
    final Map<Integer, Node> nodes = new TreeMap<>();
    final TreeMap<Long, StagedObject> entries = new TreeMap<>();
    final Set<Long> committed = new HashSet<>();
    StoreState storeState = StoreState.WORKS;
    int storeLatencyMs = 30;
    int puts;
    /** The end of the metadata log. */
    long offset;
    /** The share of the quorum's responses that are lost. */
    double lostResponses;
    /** A planted bug: nodes delete copies without catching up. */
    boolean skipsBarrier;

    private final Random random;

    enum StoreState {
        WORKS,
        SILENT,
        REJECTS
    }

    StagingCluster(long seed, String... racks) {
        random = new Random(seed);
        for (int id = 1; id <= racks.length; id++) {
            nodes.put(id, new Node(id, racks[id - 1]));
        }
    }

    Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    CompletableFuture<Void> after(long delayMs) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        sim.schedule(delayMs, () -> done.complete(null));
        return done;
    }

    @Override
    public ReplicaNodes nodes() {
        Map<Integer, String> writers = new HashMap<>();
        nodes.values().stream().filter(node -> node.isUp).forEach(node -> writers.put(node.id, node.rack));
        return new ReplicaNodes(
                nodes.values().stream()
                        .map(node -> new ReplicaNodes.Node(
                                node.id, node.isUp ? ReplicaNodes.Role.BROKER : ReplicaNodes.Role.ABSENT, node.rack))
                        .toList(),
                writers);
    }

    @Override
    public Replica of(int nodeId) {
        return (Replica) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Replica.class}, (proxy, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("staging");
                    return node(nodeId);
                });
    }

    private static FreshetException unavailable(String what) {
        return new FreshetException(ErrorKind.UNAVAILABLE, what + " is unavailable");
    }

    private final class Bucket extends ForwardingStore {
        Bucket() {
            super(objects);
        }

        private CompletableFuture<Void> request() {
            boolean isSilent = storeState == StoreState.SILENT;
            return after(isSilent ? 60_000 : storeLatencyMs).thenRun(() -> {
                if (isSilent || storeState != StoreState.WORKS) {
                    throw unavailable("The store");
                }
            });
        }

        @Override
        public CompletableFuture<Void> put(String key, List<ByteBuffer> body) {
            puts++;
            return request().thenCompose(sent -> objects.put(key, body));
        }

        @Override
        public CompletableFuture<Void> putChunks(String key, ChunkSource source) {
            return ChunkSource.collect(source).thenCompose(body -> put(key, body));
        }

        @Override
        public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
            return request().thenCompose(sent -> objects.read(key, position, target));
        }
    }

    /** A broker with a disk. */
    final class Node implements StagingDisk, StagedCatalog {
        final int id;
        final String rack;
        final MemoryDisk disk = new MemoryDisk();
        final LocalStaging local;
        final StagingParts parts;
        final StagingStore store;
        final BacklogUpload upload;
        final StagingUploads target;
        final CopyWatch copies;
        boolean isUp = true;
        boolean isLeaving;
        int latencyMs = 1;
        StagingHistory history = new StagingHistory("cluster", "directory", 0);
        private NavigableMap<Long, StagedObject> applied = new TreeMap<>();
        private CompletableFuture<?> deletion = CompletableFuture.completedFuture(null);

        Node(int id, String rack) {
            this.id = id;
            this.rack = rack;
            local = new LocalStaging(new LocalStaging.Parts(
                    disk, rack, disk::freeBytes, () -> isLeaving, () -> history, sim.executor()));
            parts = new StagingParts(id, new Bucket(), this, StagingCluster.this, sim, sim, sim.executor());
            store = new StagingStore(parts);
            upload = new BacklogUpload(parts);
            target = new StagingUploads(parts, upload);
            copies = new CopyWatch(parts, upload);
            sim.scheduleRepeatedly(200 + random.nextInt(500), this::catchUp);
            sim.scheduleRepeatedly(100 + random.nextInt(500), () -> {
                if (isUp && deletion.isDone()) {
                    deletion = local.deleteUnlisted(new LocalStaging.Quorum(
                            objectId -> applied.containsKey(objectId),
                            () -> after(random.nextInt(20)).thenRun(skipsBarrier ? () -> {} : this::catchUp),
                            this::unknownObjects));
                }
            });
        }

        void catchUp() {
            applied = new TreeMap<>(entries);
            history = new StagingHistory(history.clusterId(), history.directoryId(), offset);
        }

        void crash() {
            isUp = false;
            disk.losePower();
        }

        private <T> CompletableFuture<T> request(Supplier<CompletableFuture<T>> operation) {
            return after(latencyMs)
                    .thenCompose(
                            sent -> isUp ? operation.get() : CompletableFuture.failedFuture(unavailable("Node " + id)));
        }

        @Override
        public CompletableFuture<StagingDisk.Status> status(boolean listsObjects) {
            return request(() -> local.status(listsObjects));
        }

        @Override
        public CompletableFuture<Void> write(long objectId, long sizeBytes, long position, List<ByteBuffer> chunk) {
            return request(() -> local.write(objectId, sizeBytes, position, chunk));
        }

        @Override
        public CompletableFuture<ByteBuffer> read(long objectId, long position, int length) {
            return request(() -> local.read(objectId, position, length));
        }

        @Override
        public boolean isEnabled() {
            return true;
        }

        @Override
        public Optional<StagedObject> get(long objectId) {
            return Optional.ofNullable(applied.get(objectId));
        }

        @Override
        public List<StagedObject> all() {
            return isUp ? List.copyOf(applied.values()) : List.of();
        }

        @Override
        public CompletableFuture<Boolean> swap(
                long objectId, @Nullable StagedObject expected, @Nullable StagedObject next) {
            return after(1 + random.nextInt(5)).thenApply(sent -> {
                if (!isUp) {
                    throw unavailable("The quorum");
                }
                if (Objects.equals(entries.get(objectId), expected)) {
                    entries.compute(objectId, (key, before) -> next);
                }
                if (random.nextDouble() < lostResponses) {
                    throw new FreshetException(ErrorKind.INDETERMINATE, "The response was lost");
                }
                catchUp();
                return Objects.equals(entries.get(objectId), next);
            });
        }

        @Override
        public CompletableFuture<Set<Long>> unknownObjects(Collection<Long> objectIds) {
            return CompletableFuture.completedFuture(objectIds.stream()
                    .filter(objectId -> !committed.contains(objectId))
                    .collect(Collectors.toSet()));
        }
    }
}
