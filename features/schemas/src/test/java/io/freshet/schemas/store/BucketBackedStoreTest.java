// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.registry.RegistryStore;
import io.freshet.common.registry.RegistryStore.Change;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.MetadataNodeConfig;
import io.freshet.metadata.MetadataNodes;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.RegistryCommit;
import io.freshet.metadata.RegistryObjects;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStores;
import io.freshet.objectstore.fault.Fault;
import io.freshet.objectstore.fault.Fault.Effect;
import io.freshet.objectstore.fault.Fault.Op;
import io.freshet.objectstore.fault.Faults;
import io.freshet.objectstore.fault.FaultyDriver;
import io.freshet.objectstore.fault.ScriptedFaults;
import io.freshet.objectstore.memory.MemoryDriver;
import io.freshet.objectstore.retry.RetryPolicy;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store on a real quorum of one, and a bucket in memory. */
class BucketBackedStoreTest {
    private static final Fault LOST = Fault.of(Effect.LOST_REQUEST);

    @TempDir
    Path directory;

    private final Threads.SchedulerThread scheduler = Threads.scheduler("registry-store-test");
    private final ScriptedFaults faults = new ScriptedFaults();
    private final List<Op> requests = new CopyOnWriteArrayList<>();
    private final Faults recorded = (op, key) -> {
        requests.add(op);
        return faults.next(op, key);
    };
    private final ObjectStore bucket = ObjectStores.over(
            new FaultyDriver(new MemoryDriver("bucket", Clock.system()), recorded, scheduler, Randomness.secure()),
            RetryPolicy.NONE,
            new SimpleMeterRegistry(),
            Clock.system(),
            scheduler,
            Randomness.secure());
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final List<QuorumNode> quorums = new ArrayList<>();

    @AfterEach
    void stop() {
        quorums.forEach(QuorumNode::close);
        bucket.close();
        scheduler.close();
    }

    @Test
    void sendsNoRequestBeforeTheFirstUseAndOnePutForEachCommit() {
        BucketBackedStore store = open();
        assertThat(revision(store)).isZero();
        assertThat(requests).isEmpty();

        assertThat(get(store.commit(0, set("a", "1")))).isTrue();
        assertThat(get(store.commit(0, set("a", "late")))).isFalse();
        assertThat(get(store.commit(1, set("a", "2")))).isTrue();
        get(store.catchUp());

        assertThat(requests).containsExactly(Op.LIST, Op.CREATE, Op.CREATE);
        assertThat(value(store, "a")).isEqualTo("2");
    }

    @Test
    void theNextWriterAppliesWhatACrashedWriterLeftInTheBucket() {
        BucketBackedStore store = open();
        get(store.catchUp());
        write(new RegistryCommit(1, 0, set("a", "crashed")));

        assertThat(get(store.commit(0, set("a", "mine")))).isFalse();
        assertThat(value(store, "a")).isEqualTo("crashed");
    }

    @Test
    void settlesAPutWithAnUnknownOutcomeAndServesReadsWhileTheBucketIsDown() {
        BucketBackedStore store = open();
        faults.then(Op.CREATE, Fault.of(Effect.LOST_RESPONSE)).then(Op.SETTLE, LOST);
        assertThat(get(store.commit(0, set("a", "1")))).isTrue();

        List.of(Op.values()).forEach(op -> faults.always(op, LOST));
        assertThatThrownBy(() -> get(store.commit(1, set("a", "2")))).hasMessageContaining("may still take effect");
        get(store.catchUp());
        assertThat(value(store, "a")).isEqualTo("1");

        faults.heal();
        assertThat(get(store.commit(1, set("a", "3")))).isTrue();
    }

    @Test
    void anEmptyQuorumRollsForwardInBatches() {
        history(1100).forEach(this::write);
        get(bucket.put(RegistryObjects.PREFIX + "notes.txt", List.of(ByteBuffer.allocate(1))));
        BucketBackedStore store = open();

        get(store.catchUp());

        assertThat(revision(store)).isEqualTo(1100);
        assertThat(value(store, "key-1")).isEqualTo("value");
        assertThat(meters.counter("freshet.metadata.commands").count()).isLessThan(30);
        assertThat(get(store.commit(1100, set("a", "1")))).isTrue();
    }

    @Test
    void aMissingOrCorruptObjectStopsTheRegistryUntilItIsRestored() {
        List<RegistryCommit> commits = history(3);
        write(commits.get(0));
        write(commits.get(2));
        String key = RegistryObjects.key(2);
        BucketBackedStore store = open();

        assertThatThrownBy(() -> get(store.catchUp())).hasMessageContainingAll(key, "is missing", "restore the object");
        assertThatThrownBy(() -> get(store.commit(1, set("a", "1")))).hasMessageContaining("is missing");

        ByteBuffer flipped = RegistryObjects.encode(commits.get(1));
        get(bucket.put(key, List.of(flipped.put(30, (byte) 0xff))));
        assertThatThrownBy(() -> get(store.catchUp())).hasMessageContainingAll(key, "checksum");
        get(bucket.put(key, List.of(ByteBuffer.allocate(3))));
        assertThatThrownBy(() -> get(store.catchUp())).hasMessageContainingAll(key, "impossible size");
        get(bucket.put(key, List.of(RegistryObjects.encode(commits.get(2)))));
        assertThatThrownBy(() -> get(store.catchUp())).hasMessageContainingAll(key, "contains revision 3");
        write(new RegistryCommit(2, 7, set("a", "foreign")));
        assertThatThrownBy(() -> get(store.catchUp())).hasMessageContainingAll(key, "does not continue");
        assertThat(revision(store)).isEqualTo(1);

        write(commits.get(1));
        get(store.catchUp());
        assertThat(revision(store)).isEqualTo(3);
    }

    @Test
    void belowTheFeatureLevelTheRegistryIsEmptyAndAWriteExplainsHowToUpgrade() {
        BucketBackedStore store = open(FreshetVersion.TABLES);
        get(store.catchUp());

        assertThat(revision(store)).isZero();
        assertThatThrownBy(() -> get(store.commit(0, set("a", "1"))))
                .hasMessageContaining("upgrade --feature freshet.version=4");
        assertThat(requests).isEmpty();
    }

    @Test
    void aCommitThatCouldNotBeAppliedNeverReachesTheBucket() {
        BucketBackedStore store = open();
        for (List<Change> invalid : List.of(
                set("", "1"),
                set("k".repeat(RegistryStore.MAX_KEY_BYTES + 1), "1"),
                set("a", "v".repeat(RegistryStore.MAX_COMMIT_BYTES)),
                set("a", "\uD800"))) {
            assertThat(store.commit(0, invalid)).isCompletedExceptionally();
        }
        assertThat(requests).isEmpty();
    }

    @Test
    void theObjectFormatNeverChanges() {
        ByteBuffer bytes =
                RegistryObjects.encode(new RegistryCommit(2, 7, List.of(new Change("a", "b"), new Change("c", null))));

        assertThat(RegistryObjects.key(26)).isEqualTo("registry/log/000000000000001a");
        assertThat(HexFormat.of().formatHex(bytes.array()))
                .isEqualTo("4652534854524547" + "00000001" + "0000000000000002" + "00000007" + "00000002" + "0000000161"
                        + "0000000162" + "0000000163" + "ffffffff" + "270bd1a4");
    }

    private BucketBackedStore open() {
        return open(FreshetVersion.REGISTRY);
    }

    private BucketBackedStore open(short level) {
        MetadataFormat.format(
                directory, MetadataFormat.newClusterId(Randomness.secure()), 1, Uuid.randomUuid(), "localhost", 9093);
        MetadataNodeConfig config = new MetadataNodeConfig(
                        directory,
                        1,
                        "localhost",
                        9093,
                        1,
                        (short) 1,
                        MetadataNodeConfig.DEFAULT_SNAPSHOT_AFTER_BYTES,
                        (resource, values) -> {},
                        KafkaConfigSchema.EMPTY,
                        Map.of(),
                        Map.of())
                .withVersions(new FreshetVersion.Range(FreshetVersion.SINGLE, level));
        QuorumNode quorum = MetadataNodes.start(config, Clock.system(), Randomness.secure(), meters);
        quorums.add(quorum);
        get(quorum.ready());
        return BucketBackedStore.open(quorum, bucket, scheduler);
    }

    private static List<RegistryCommit> history(int length) {
        List<RegistryCommit> commits = new ArrayList<>();
        for (int revision = 1; revision <= length; revision++) {
            int parent = revision == 1 ? 0 : commits.get(revision - 2).checksum();
            commits.add(new RegistryCommit(revision, parent, set("key-" + revision, "value")));
        }
        return commits;
    }

    private void write(RegistryCommit commit) {
        get(bucket.put(RegistryObjects.key(commit.revision()), List.of(RegistryObjects.encode(commit))));
    }

    private static List<Change> set(String key, String value) {
        return List.of(new Change(key, value));
    }

    private static long revision(RegistryStore store) {
        try (RegistryStore.View view = store.view()) {
            return view.revision();
        }
    }

    private static @Nullable String value(RegistryStore store, String key) {
        try (RegistryStore.View view = store.view()) {
            return view.get(key);
        }
    }

    private static <T> T get(CompletableFuture<T> future) {
        return future.orTimeout(60, TimeUnit.SECONDS).join();
    }
}
