// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.log.StoredVoters;
import io.freshet.metadata.record.MetadataLogSerde;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.metadata.NoOpRecord;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot file of more than 2 GiB, whose real records are beyond the positions that Kafka's classes can address. */
@Tag("slow")
@Tag("cluster")
class LargeSnapshotTest {
    private static final String VOTER = "localhost:9093";
    private static final int PADDING_BATCH_BYTES = 4 << 20;
    private static final long PADDING_BYTES = (1L << 31) + PADDING_BATCH_BYTES;

    @TempDir
    Path directory;

    private final JumpingClock clock = new JumpingClock();
    private final LocalRaftNetwork network = new LocalRaftNetwork();

    @Test
    void isLoadedRetainedAndSentToAnotherNode() throws Exception {
        Path voterDirectory = directory.resolve("voter");
        TestNode.format(voterDirectory);
        Path bootstrap = StoredSnapshots.latest(voterDirectory);
        try (TestNode voter = TestNode.start(config(voterDirectory, TestNode.NODE_ID), clock)) {
            voter.register();
            new RandomChanges(5).run(voter, 60);
            assertThat(TestNode.get(voter.node.snapshotNow())).isTrue();
        }
        pad(StoredSnapshots.latest(voterDirectory));
        Path logDirectory = Objects.requireNonNull(bootstrap.getParent());
        assertThat(StoredVoters.ids(logDirectory)).containsExactly(TestNode.NODE_ID);

        try (TestNode voter = TestNode.start(config(voterDirectory, TestNode.NODE_ID), clock)) {
            clock.jump(61_000);
            voter.reserveId();
            await().until(() -> !Files.exists(bootstrap));

            network.join(VOTER, voter.node);
            Path observerDirectory = directory.resolve("observer");
            MetadataFormat.formatObserver(observerDirectory, voter.node.clusterId(), 2, Uuid.randomUuid());
            try (QuorumNode observer = MetadataNodes.observe(
                    config(observerDirectory, 2),
                    List.of(VOTER),
                    network.channel(),
                    Clock.system(),
                    Randomness.secure(),
                    new SimpleMeterRegistry())) {
                long offset = voter.node.image().offset();
                await().atMost(Duration.ofMinutes(5))
                        .until(() -> observer.image().offset() >= offset);
                assertThat(Files.size(StoredSnapshots.latest(observerDirectory)))
                        .isGreaterThan(1L << 31);
                assertThat(RecoveryTest.Contents.of(observer)).isEqualTo(RecoveryTest.Contents.of(voter.node));
            }
        }
    }

    private static MetadataNodeConfig config(Path directory, int nodeId) {
        return TestNode.config(
                directory,
                nodeId,
                MetadataNodeConfig.DEFAULT_SNAPSHOT_AFTER_BYTES,
                Map.of("controller.quorum.fetch.timeout.ms", "60000"));
    }

    /** Inserts padding after the first batch. Its zeros are holes in the file. */
    private static void pad(Path snapshot) throws IOException {
        ByteBuffer original = ByteBuffer.wrap(Files.readAllBytes(snapshot));
        RecordBatch header = MemoryRecords.readableRecords(original).firstBatch();
        ByteBuffer padding = padding();
        int nonZeroBytes = padding.limit();
        while (padding.get(nonZeroBytes - 1) == 0) {
            nonZeroBytes--;
        }
        try (FileChannel file = FileChannel.open(snapshot, StandardOpenOption.WRITE)) {
            long position = header.sizeInBytes();
            file.truncate(position);
            for (; position < PADDING_BYTES; position += padding.limit()) {
                Utils.writeFully(file.position(position), padding.slice(0, nonZeroBytes));
            }
            Utils.writeFully(file.position(position), original.position(header.sizeInBytes()));
        }
    }

    /** A valid batch of one no-op record, with zeros in an unknown tagged field. */
    private static ByteBuffer padding() {
        NoOpRecord noOp = new NoOpRecord();
        noOp.unknownTaggedFields().add(new RawTaggedField(0, new byte[PADDING_BATCH_BYTES]));
        ByteBuffer value = MetadataLogSerde.encode(new ApiMessageAndVersion(noOp, (short) 0));
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(0, null, value))
                .buffer();
    }
}
