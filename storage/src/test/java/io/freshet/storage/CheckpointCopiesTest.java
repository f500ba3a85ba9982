// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.WalEpochs;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.cache.BlockCache;
import io.freshet.storage.cache.BlockCacheConfig;
import io.freshet.storage.cache.IndexCache;
import io.freshet.storage.checkpoint.CheckpointHolder;
import io.freshet.storage.checkpoint.CheckpointNodes;
import io.freshet.storage.checkpoint.LocalCheckpoints;
import io.freshet.storage.compact.BatchTransform;
import io.freshet.storage.compact.CompactionConfig;
import io.freshet.storage.fake.StorageFixture;
import io.freshet.storage.fake.TestOwner;
import io.freshet.storage.read.ObjectSegmentReader;
import io.freshet.wal.replica.ReplicaDirectory;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams open from the nodes' copies while the store does not respond. Each opening compares the state with the owner's model. */
class CheckpointCopiesTest extends OneBrokersStorage implements CheckpointNodes {
    private static final int LARGE_BLOCK_BYTES = 1 << 20;

    @TempDir
    Path disks;

    private final Map<Integer, LocalCheckpoints> running = new HashMap<>();
    private final Set<Integer> down = new HashSet<>();
    private final Random incarnations = new Random(1);
    private List<Integer> holders = List.of(1, 2, 3);
    private long origin = 1;
    private long sentBytes;
    private @Nullable CompletableFuture<Object> outage;
    private TestOwner owner;

    @BeforeEach
    void openStream() {
        fixture.checkpointNodes = Optional.of(this);
        fixture.metadata.allowStateBlocks();
        start();
        owner = fixture.create(1);
        settle();
    }

    @AfterEach
    void stopNodes() {
        running.values().forEach(LocalCheckpoints::close);
        running.clear();
    }

    @Test
    void anIdleStreamOpensAfterAllNodesHaveRestarted() {
        upload(5);
        settle();
        silenceStore();
        stopNodes();

        assertThat(assertOpens().stateBlocks()).hasSize(4);
    }

    @Test
    void aStreamOpensAfterACrashRightAfterItsCommit() {
        upload(5);
        append(owner, 2);
        silenceStore();
        down.addAll(List.of(1, 2));

        assertThat(assertOpens().stateBlocks()).hasSize(4);
    }

    @Test
    void aStreamOpensIfTheStoreRejectsRequests() {
        upload(2);
        rejectRequests();

        assertOpens();
    }

    @Test
    void theStoresErrorIsReportedIfNoNodeHasACopy() {
        upload(2);
        rejectRequests();
        down.addAll(all());

        assertThat(kindOf(restart())).isEqualTo(ErrorKind.UNAVAILABLE);
    }

    @Test
    void aCopyDoesNotHideALostObject() {
        upload(1);
        fixture.store.delete(List.of(ObjectKeys.dataKey(segments().get(0).objectId())));

        assertThat(kindOf(restart())).isEqualTo(ErrorKind.MISSING);
    }

    @Test
    void anOpeningFindsANodeThatReturnsLater() {
        upload(2);
        silenceStore();
        down.addAll(all());
        CompletableFuture<StreamLog> opening = restart();
        assertThat(opening).isNotDone();

        down.remove(3);
        settle();

        owner.opened(opening.getNow(null));
    }

    @Test
    void aCopyOutlivesTheCompactionAndTheDeletionOfItsSegment() {
        upload(5);
        settle();
        merge();
        silenceStore();
        assertOpens();

        restoreStore();
        fixture.sim.await(owner.log().trim(owner.endOffset()));
        silenceStore();
        assertOpens();
    }

    @Test
    void theCopyOfAnUploadThatWasNotCommittedIsNotUsed() {
        upload(1);
        owner.append(1, 10);
        long endOffset = owner.endOffset();
        silenceStore();
        fixture.storage().uploadNow();
        settle();
        assertThat(heldAt(1, endOffset)).isPositive();

        holders = List.of();
        restoreStore();
        assertOpens();
        fixture.uploadNow();
        assertThat(segments()).last().extracting(StreamSegment::endOffset).isEqualTo(endOffset);
        silenceStore();

        assertThat(restart()).isNotDone();
    }

    @Test
    void theCopiesOfAnotherClusterAreNotUsed() {
        upload(1);
        settle();
        silenceStore();
        origin++;

        assertThat(restart()).isNotDone();
    }

    @Test
    void afterARestoreOfTheQuorumACopyMustMatchTheLastObject() {
        upload(2);
        settle();
        holders = List.of();
        fixture.skipBrokerEpochs(WalEpochs.SKIPPED_BY_RESTORE);
        silenceStore();
        assertOpens();

        restoreStore();
        merge();
        silenceStore();
        assertThat(restart()).isNotDone();
    }

    @Test
    void aNewHolderReceivesTheWholeStateOfAnIdleStream() {
        upload(5);
        silenceStore();
        holders = List.of(1, 2, 4);
        settle();
        down.addAll(List.of(1, 2, 3));

        assertThat(assertOpens().stateBlocks()).hasSize(4);
    }

    @Test
    void aHolderThatMissedUploadsCatchesUp() {
        upload(1);
        down.add(3);
        upload(4);
        down.clear();
        settle();
        silenceStore();
        down.addAll(List.of(1, 2));

        assertThat(assertOpens().stateBlocks()).hasSize(4);
    }

    @Test
    void aNewLeaderCopiesTheStateThatItOpenedWith() {
        upload(5);
        silenceStore();
        holders = List.of(4);
        assertOpens();
        down.addAll(List.of(1, 2, 3));

        assertThat(assertOpens().stateBlocks()).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 6, 40, 130})
    void aDamagedFileIsNotUsedAndIsRefilled(int position) throws IOException {
        upload(5);
        settle();
        stopNodes();
        byte[] bytes = Files.readAllBytes(file(3));
        bytes[position] ^= 0x40;
        Files.write(file(3), bytes);
        assertThat(heldAt(3, owner.endOffset())).isZero();

        settle();
        stopNodes();
        silenceStore();
        down.addAll(List.of(1, 2));

        assertThat(assertOpens().stateBlocks()).hasSize(4);
    }

    @Test
    void anUploadSendsOnlyItsOwnBlock() {
        padRootBlocks();
        upload(1);
        settle();
        assertThat(sentBytes).isBetween(3L * LARGE_BLOCK_BYTES, 3L * LARGE_BLOCK_BYTES + 2_000);

        sentBytes = 0;
        upload(4);
        stopNodes();
        settle();
        assertOpens();
        assertThat(sentBytes).isLessThan(6_000);
    }

    @Test
    void aNodeFreesTheSpaceOfObsoleteCopies() throws IOException {
        for (int i = 0; i < 12; i++) {
            padRootBlocks();
            upload(2);
            settle();
        }
        assertThat(Files.size(file(1))).isLessThan(7L * LARGE_BLOCK_BYTES);
        stopNodes();
        silenceStore();
        assertThat(assertOpens().stateBlocks().get(0).sizeBytes()).isEqualTo(LARGE_BLOCK_BYTES);

        local(1).sweep();
        assertThat(heldAt(1, owner.endOffset())).isPositive();
        fixture.metadata.deleteStream(1);
        local(1).sweep();
        assertThat(heldAt(1, owner.endOffset())).isZero();
    }

    /** Reopens the stream with a state of which the first block is large. */
    private void padRootBlocks() {
        int leaderEpoch = fixture.metadata.moveStream(1, StorageFixture.BROKER_ID);
        owner.opened(fixture.sim.await(fixture.storage().open(1, leaderEpoch, new SegmentCheckpoint.Source() {
            @Override
            public SegmentCheckpoint checkpoint() {
                return owner.checkpoint();
            }

            @Override
            public SegmentCheckpoint incrementalCheckpoint(boolean mayExtend) {
                SegmentCheckpoint plain = owner.incrementalCheckpoint(mayExtend);
                StateBlock.Loaded block =
                        (StateBlock.Loaded) plain.stateBlocks().get(0);
                byte[] padded = ByteBuffer.allocate(LARGE_BLOCK_BYTES)
                        .put(block.bytes())
                        .array();
                return block.baseOffset() > 0
                        ? plain
                        : plain.withStateBlocks(List.of(new StateBlock.Loaded(0, block.endOffset(), padded)));
            }
        })));
    }

    private void upload(int segments) {
        for (int i = 0; i < segments; i++) {
            append(owner, 2);
            fixture.uploadNow();
        }
    }

    private void merge() {
        assertThat(fixture.sim.await(
                        fixture.rewriter(CompactionConfig.defaults()).rewrite(segments(), BatchTransform.UNCHANGED)))
                .isTrue();
    }

    private List<StreamSegment> segments() {
        return fixture.metadata.segments(1, 0, 100);
    }

    private void settle() {
        fixture.sim.advance(5_000);
    }

    private CompletableFuture<StreamLog> restart() {
        fixture.crash();
        start();
        CompletableFuture<StreamLog> opening =
                fixture.storage().open(1, fixture.metadata.moveStream(1, StorageFixture.BROKER_ID), owner);
        settle();
        return opening;
    }

    private SegmentCheckpoint assertOpens() {
        CompletableFuture<StreamLog> opening = restart();
        assertThat(opening).isCompleted();
        owner.opened(opening.join());
        return owner.log().openedCheckpoint().orElseThrow();
    }

    private void silenceStore() {
        outage = new CompletableFuture<>();
    }

    private void rejectRequests() {
        outage = CompletableFuture.failedFuture(new FreshetException(ErrorKind.UNAVAILABLE, "Slow down"));
    }

    private void restoreStore() {
        CompletableFuture<Object> pending = Objects.requireNonNull(outage);
        outage = null;
        pending.completeExceptionally(new FreshetException(ErrorKind.UNAVAILABLE, "Timed out"));
    }

    /** Starts with empty caches, on a store that has the {@link #outage}. */
    private void start() {
        fixture.seenStore = (ObjectStore) Proxy.newProxyInstance(
                ObjectStore.class.getClassLoader(),
                new Class<?>[] {ObjectStore.class},
                (proxy, method, arguments) -> outage != null && method.getReturnType() == CompletableFuture.class
                        ? outage
                        : method.invoke(fixture.store, arguments));
        fixture.reader = new ObjectSegmentReader(
                new IndexCache(fixture.seenStore, 1 << 20, 4096, fixture.meters),
                new BlockCache(BlockCacheConfig.ofCapacity(8 << 20), fixture.seenStore, fixture.meters),
                fixture.sim,
                0);
        fixture.start();
    }

    private int heldAt(int nodeId, long endOffset) {
        ByteBuffer ends = ByteBuffer.allocate(16).putLong(1).putLong(endOffset).flip();
        return local(nodeId).get(ends).join().remaining();
    }

    private Path file(int nodeId) {
        return disks.resolve("node-" + nodeId).resolve("checkpoints-1");
    }

    private LocalCheckpoints local(int nodeId) {
        return running.computeIfAbsent(
                nodeId,
                id -> new LocalCheckpoints(
                        new ReplicaDirectory(disks.resolve("node-" + id)),
                        fixture.metadata,
                        Runnable::run,
                        fixture.sim,
                        incarnations::nextLong));
    }

    @Override
    public long origin() {
        return origin;
    }

    @Override
    public List<Integer> holders() {
        return holders;
    }

    @Override
    public List<Integer> all() {
        return List.of(1, 2, 3, 4);
    }

    @Override
    public CheckpointHolder of(int nodeId) {
        return new CheckpointHolder() {
            @Override
            public CompletableFuture<ByteBuffer> put(ByteBuffer frames) {
                sentBytes += frames.remaining();
                return call(node -> node.put(frames));
            }

            @Override
            public CompletableFuture<ByteBuffer> get(ByteBuffer ends) {
                return call(node -> node.get(ends));
            }

            private CompletableFuture<ByteBuffer> call(
                    Function<CheckpointHolder, CompletableFuture<ByteBuffer>> request) {
                return down.contains(nodeId)
                        ? CompletableFuture.failedFuture(new FreshetException(ErrorKind.UNAVAILABLE, "No connection"))
                        : request.apply(local(nodeId));
            }
        };
    }
}
