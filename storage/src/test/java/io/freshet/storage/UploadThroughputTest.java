// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.objectstore.ForwardingStore;
import io.freshet.storage.fake.ByteLedger;
import io.freshet.storage.fake.FakeWal;
import io.freshet.storage.fake.KillSwitch;
import io.freshet.storage.fake.MemoryStreamMetadata;
import io.freshet.storage.fake.SimRuntime;
import io.freshet.storage.fake.TestObjectStore;
import io.freshet.storage.fake.TestOwner;
import io.freshet.storage.fake.WalQuorum;
import io.freshet.storage.fake.WholeObjectReader;
import io.freshet.storage.format.SlotObjects;
import io.freshet.wal.s3.S3Wal;
import io.freshet.wal.slot.S3WalConfig;
import io.freshet.wal.slot.S3WalServices;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The throughput that the limits of a broker with 128 GiB allow ({@code ScaledDefaultsTest}), in virtual time and with all sizes divided by
 * 256. A request takes 25 ms, 6 ms per MiB, and up to 50 ms more, so requests complete out of order. The CPU and the disk take no time.
 */
class UploadThroughputTest {
    private static final int MIB = 4096;
    private static final int BROKER_ID = 1;
    private static final int MAX_CONNECTIONS = 64;
    /** The default limit on the S3 WAL. One partition exceeds it at 2,000 MiB/s. */
    private static final long WAL_PARTITION_BYTES = 640L * MIB;

    private final SimRuntime sim = new SimRuntime(1_000_000);
    private final Random random = new Random(1);
    private final TestObjectStore objects = new TestObjectStore(sim);
    private final MemoryStreamMetadata metadata = new MemoryStreamMetadata(sim);
    private final List<TestOwner> owners = new ArrayList<>();
    private int uploadsInFlight = 24;
    private int commitMs = 10;
    private long maxStreamBytes = Long.MAX_VALUE;
    private int uploads;
    private int requestsInFlight;
    private int maxRequestsInFlight;

    @ParameterizedTest
    @CsvSource({
        "block, 1, false",
        "block, 3, false",
        "block, 32, false",
        "s3, 1, false",
        "s3, 4, true",
        "s3, 8, true",
        "s3, 32, true"
    })
    void aLargeBrokerSustains2000MibPerSecond(String lane, int streams, boolean hasPartitionLimit) {
        maxStreamBytes = hasPartitionLimit ? WAL_PARTITION_BYTES : Long.MAX_VALUE;
        StreamStorage storage = start(lane, streams);

        assertThat(produce(2_000, 6_000)).as("milliseconds of backpressure").isZero();

        sim.advance(400); // the linger time and the PUT of the last slot
        assertThat(owners).allMatch(owner -> owner.acknowledgedEnd() == owner.endOffset());
        sim.await(storage.uploadNow());
        assertThat(owners)
                .allMatch(
                        owner -> metadata.stream(owner.streamId()).orElseThrow().endOffset() == owner.endOffset());
        assertThat(maxRequestsInFlight).isLessThan(MAX_CONNECTIONS);
    }

    @Test
    void twoUploadsInFlightDoNotSustainIt() {
        uploadsInFlight = 2;
        start("block", 1);

        assertThat(produce(2_000, 6_000)).isGreaterThan(3_000);
    }

    @Test
    void uploadsThatAreNotFullAreLimitedToTwo() {
        StreamStorage storage = start("block", 1);
        List<CompletableFuture<Void>> requested = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            owners.get(0).append(1, MIB);
            requested.add(storage.uploadNow());
            sim.advance(1);
        }
        sim.advance(1_000);

        assertThat(requested).allMatch(CompletableFuture::isDone);
        assertThat(uploads).isEqualTo(3);
    }

    @Test
    void aStalledQuorumCausesNoAdditionalUploads() {
        commitMs = 60_000;
        start("block", 1);

        assertThat(produce(200, 3_000)).isZero();
        assertThat(uploads).isEqualTo(2);
    }

    /** Returns the number of milliseconds in which the producers had to pause. */
    private int produce(int mibPerSecond, int durationMs) {
        int pausedMs = 0;
        double dueBytes = 0;
        for (int ms = 0; ms < durationMs; ms++) {
            if (owners.stream().anyMatch(owner -> owner.log().isOverloaded())) {
                pausedMs++;
            } else {
                dueBytes += mibPerSecond / 1000.0 * MIB;
            }
            while (dueBytes > 0) {
                TestOwner owner = owners.get(random.nextInt(owners.size()));
                owner.append(1, MIB);
                dueBytes -= owner.batches().get(owner.batches().size() - 1).remaining();
            }
            sim.advance(1);
        }
        return pausedMs;
    }

    private StreamStorage start(String lane, int streams) {
        WalQuorum quorum = new WalQuorum(metadata);
        long brokerEpoch = quorum.register(BROKER_ID);
        metadata.registerBroker(BROKER_ID, brokerEpoch);
        metadata.transport(new MemoryStreamMetadata.Transport() {
            @Override
            public <T> CompletableFuture<T> send(String name, Supplier<T> command) {
                return after(name.equals("commit") ? commitMs : 10).thenApply(nothing -> command.get());
            }
        });
        StorageConfig config = StorageConfig.defaults()
                .withUpload(64L * MIB, 60_000)
                .withUploadsInFlight(uploadsInFlight)
                .withObjects(256L * MIB, 16L * MIB, MIB)
                .withTailCacheBytes(5824L * MIB);
        StorageParts.Lane wal = new StorageParts.Lane(
                lane,
                visitor -> lane.equals("s3")
                        ? openS3Wal(quorum, brokerEpoch)
                        : new FakeWal(new FakeWal.Device(1792L * MIB), true, visitor),
                Optional.empty(),
                maxStreamBytes);
        StreamStorage storage = StreamStorage.open(
                config,
                new StorageParts(
                        new SlowStore(),
                        metadata,
                        new WholeObjectReader(objects),
                        List.of(wal),
                        sim,
                        sim,
                        sim.executor(),
                        new SimpleMeterRegistry(),
                        BROKER_ID,
                        brokerEpoch));
        for (long streamId = 1; streamId <= streams; streamId++) {
            metadata.createStream(streamId, BROKER_ID, 1);
            TestOwner owner = new TestOwner(streamId, new ByteLedger(), random);
            owner.opened(sim.await(storage.open(streamId, metadata.moveStream(streamId, BROKER_ID), owner)));
            owners.add(owner);
        }
        return storage;
    }

    private S3Wal openS3Wal(WalQuorum quorum, long brokerEpoch) {
        S3WalConfig config = new S3WalConfig(
                BROKER_ID,
                brokerEpoch,
                new S3WalConfig.Batching(8 * MIB, 5, 250, 100, 4, 8),
                new S3WalConfig.Flight(48, 384L * MIB, 50, 128 * MIB, 4, 2_000),
                3968L * MIB,
                S3WalConfig.DEFAULT_FENCE_RETENTION_MS);
        S3WalServices services =
                new S3WalServices(sim, sim, sim.executor(), random::nextLong, new SimpleMeterRegistry());
        return sim.await(
                S3Wal.open(config, new SlowStore(), quorum.client(new KillSwitch()), new SlotObjects(MIB), services));
    }

    private CompletableFuture<Void> after(long delayMs) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        sim.schedule(delayMs, () -> done.complete(null));
        return done;
    }

    /** Like the S3 driver, it sends a body above 128 MiB in parts of 64 MiB, four at a time. It discards uploaded objects. */
    private final class SlowStore extends ForwardingStore {
        private static final int PART_BYTES = 64 * MIB;

        SlowStore() {
            super(objects);
        }

        @Override
        public CompletableFuture<Void> put(String key, List<ByteBuffer> body) {
            uploads++;
            int bytes = sizeBytes(body);
            return bytes <= 2 * PART_BYTES
                    ? request(bytes)
                    : request(0).thenCompose(begun -> putParts(bytes)).thenCompose(sent -> request(0));
        }

        private CompletableFuture<Void> putParts(int bytes) {
            CompletableFuture<?>[] connections = {after(0), after(0), after(0), after(0)};
            for (int part = 0; part * PART_BYTES < bytes; part++) {
                int partBytes = Math.min(PART_BYTES, bytes - part * PART_BYTES);
                int index = part % connections.length;
                connections[index] = connections[index].thenCompose(free -> request(partBytes));
            }
            return CompletableFuture.allOf(connections);
        }

        @Override
        public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
            return request(sizeBytes(body)).thenCompose(sent -> objects.putIfAbsent(key, body));
        }

        private CompletableFuture<Void> request(int bytes) {
            requestsInFlight++;
            maxRequestsInFlight = Math.max(maxRequestsInFlight, requestsInFlight);
            return after(25 + 6L * bytes / MIB + random.nextInt(50)).thenRun(() -> requestsInFlight--);
        }

        private static int sizeBytes(List<ByteBuffer> body) {
            return body.stream().mapToInt(ByteBuffer::remaining).sum();
        }
    }
}
