// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.staging;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.storage.StorageConfig;
import io.freshet.storage.StorageParts;
import io.freshet.storage.StreamStorage;
import io.freshet.storage.fake.ByteLedger;
import io.freshet.storage.fake.FakeWal;
import io.freshet.storage.fake.MemoryStreamMetadata;
import io.freshet.storage.fake.SimRuntime;
import io.freshet.storage.fake.TestOwner;
import io.freshet.storage.fake.WholeObjectReader;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** An outage of 15 minutes at 50 MB/s on disks of 100 GiB, in virtual time and with all sizes divided by 1,024. One broker has the whole load. */
class LongOutageTest {
    private static final int MIB = 1024;
    private static final int STEP_MS = 20;

    private final StagingCluster cluster = new StagingCluster(1, "a", "b", "c");
    private final SimRuntime sim = cluster.sim;
    private final MemoryStreamMetadata metadata = new MemoryStreamMetadata(sim);
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final Random random = new Random(1);
    private final List<TestOwner> owners = new ArrayList<>();
    private double maxTailBytes;
    private double dueBytes;

    @Test
    void producersNeverPauseMemoryIsBoundedAndTheBacklogHasObjectsOfTheUsualSize() {
        cluster.nodes.values().forEach(node -> node.disk.capacityBytes = 90L * 1024 * MIB);
        start();
        assertThat(produce(30_000)).isZero();
        int objectsPerMinute = 2 * cluster.objects.keys().size();

        cluster.storeState = StagingCluster.StoreState.SILENT;
        assertThat(produce(60_000)).as("milliseconds of backpressure").isZero();
        double firstMinuteBytes = maxTailBytes;
        assertThat(produce(14 * 60_000)).isZero();

        assertThat(maxTailBytes).isLessThan(1.1 * firstMinuteBytes);
        assertThat(cluster.entries.size()).isBetween(14 * objectsPerMinute, 16 * objectsPerMinute);
        assertThat(Duration.ofMillis(cluster.node(1).copies.backlog().leftMs().orElseThrow()))
                .isBetween(Duration.ofMinutes(14), Duration.ofMinutes(19));

        cluster.storeState = StagingCluster.StoreState.WORKS;
        assertThat(produce(90_000)).isZero();
        assertThat(cluster.entries).isEmpty();
        assertThat(owners).allMatch(owner -> owner.lastFailure() == null);
        for (TestOwner owner : owners) {
            assertThat(metadata.segments(owner.streamId(), 0, Integer.MAX_VALUE))
                    .allMatch(segment -> cluster.objects
                            .bytes(ObjectKeys.dataKey(segment.objectId()))
                            .hasRemaining());
        }
    }

    /** Returns the number of milliseconds in which the producers had to pause. */
    private int produce(int durationMs) {
        int pausedMs = 0;
        for (int ms = 0; ms < durationMs; ms += STEP_MS) {
            if (owners.stream().anyMatch(owner -> owner.log().isOverloaded())) {
                pausedMs += STEP_MS;
            } else {
                dueBytes += 50e6 / 1024 / 1000 * STEP_MS;
            }
            while (dueBytes > 0) {
                TestOwner owner = owners.get(random.nextInt(owners.size()));
                owner.append(1, 2 * MIB);
                dueBytes -= owner.batches().get(owner.batches().size() - 1).remaining();
            }
            sim.advance(STEP_MS);
            maxTailBytes = Math.max(
                    maxTailBytes,
                    meters.get("freshet.storage.tail.uncommitted.bytes").gauge().value());
        }
        return pausedMs;
    }

    private void start() {
        metadata.registerBroker(1, 1);
        StagingCluster.Node node = cluster.node(1);
        StreamStorage storage = StreamStorage.open(
                StorageConfig.defaults().withUpload(64L * MIB, 10_000).withTailCacheBytes(4096L * MIB),
                new StorageParts(
                        node.store,
                        metadata,
                        new WholeObjectReader(cluster.objects),
                        List.of(new StorageParts.Lane(
                                "express", visitor -> new FakeWal(new FakeWal.Device(512L * MIB), true, visitor))),
                        sim,
                        sim,
                        sim.executor(),
                        meters,
                        1,
                        1),
                Optional.empty(),
                node.target);
        for (long streamId = 1; streamId <= 3; streamId++) {
            metadata.createStream(streamId, 1, 1);
            TestOwner owner = new TestOwner(streamId, new ByteLedger(), random);
            owner.opened(sim.await(storage.open(streamId, metadata.moveStream(streamId, 1), owner)));
            owners.add(owner);
        }
    }
}
