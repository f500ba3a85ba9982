// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.fake.MemoryPartitionLogs;
import io.freshet.broker.fake.MemoryPartitionLogs.MemoryLog;
import io.freshet.broker.partition.AppendParams;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.common.buffer.SharedBytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogPartitionWriterTest {
    private static final TopicPartition PARTITION = new TopicPartition("__consumer_offsets", 3);

    private final MemoryPartitionLogs logs = new MemoryPartitionLogs();
    private final List<PartitionLog> failed = new CopyOnWriteArrayList<>();
    private final LogPartitionWriter writer = new LogPartitionWriter(
            logs,
            topic -> new LogConfig(Map.of()),
            (producer, partitions, support) -> CompletableFuture.completedFuture(Map.of()),
            failed::add);

    @AfterEach
    void close() {
        logs.close();
    }

    private MemoryLog open() {
        return logs.open(new TopicIdPartition(Uuid.randomUuid(), PARTITION), 0, null);
    }

    private static MemoryRecords records(String... values) {
        SimpleRecord[] records = new SimpleRecord[values.length];
        for (int i = 0; i < values.length; i++) {
            records[i] = new SimpleRecord(values[i].getBytes(StandardCharsets.UTF_8));
        }
        return MemoryRecords.withRecords(Compression.NONE, records);
    }

    @Test
    void offsetsAreKnownAtOnceAndDurabilityIsReportedLater() {
        MemoryLog log = open();
        List<Long> highWatermarks = new CopyOnWriteArrayList<>();
        PartitionWriter.Listener listener = (partition, offset) -> highWatermarks.add(offset);
        writer.registerListener(PARTITION, listener);

        assertThat(writer.append(PARTITION, VerificationGuard.SENTINEL, records("a", "b"), (short) 0))
                .isEqualTo(2);
        assertThat(writer.append(PARTITION, VerificationGuard.SENTINEL, records("c"), (short) 0))
                .isEqualTo(3);
        await().atMost(Duration.ofSeconds(20)).until(() -> highWatermarks.equals(List.of(2L, 3L)));

        writer.deregisterListener(PARTITION, listener);
        writer.append(PARTITION, VerificationGuard.SENTINEL, records("d"), (short) 0);
        await().atMost(Duration.ofSeconds(20)).until(() -> log.highWatermark() == 4);
        assertThat(highWatermarks).containsExactly(2L, 3L);
    }

    @Test
    void theCoordinatorsBufferMayBeReusedAfterAnAppend() {
        MemoryLog log = open();
        MemoryRecords batch = records("kept");
        writer.append(PARTITION, VerificationGuard.SENTINEL, batch, (short) 0);
        for (int i = 0; i < batch.buffer().limit(); i++) {
            batch.buffer().put(i, (byte) 0);
        }
        await().atMost(Duration.ofSeconds(20)).until(() -> log.highWatermark() == 1);

        var read = log.read(0, 1000, 1, true).join();
        assertThat(MemoryRecords.readableRecords(read.batches().get(0).view()).records())
                .singleElement()
                .satisfies(record -> assertThat(
                                StandardCharsets.UTF_8.decode(record.value()).toString())
                        .isEqualTo("kept"));
    }

    @Test
    void aFailedLogIsReportedAndAMissingOneIsNotLed() {
        assertThatThrownBy(() -> writer.append(PARTITION, VerificationGuard.SENTINEL, records("a"), (short) 0))
                .isInstanceOf(NotLeaderOrFollowerException.class);
        MemoryLog log = open();
        writer.registerListener(PARTITION, (partition, offset) -> {});
        log.fail();
        assertThat(failed).containsExactly(log);
    }

    @Test
    void aPartitionThatClosesAsItsLoadEndsRejectsOnlyAppends() {
        PartitionWriter.Listener listener = (partition, offset) -> {};
        writer.registerListener(PARTITION, listener);

        assertThatThrownBy(() -> writer.append(PARTITION, VerificationGuard.SENTINEL, records("a"), (short) 0))
                .isInstanceOf(NotLeaderOrFollowerException.class);
        writer.deregisterListener(PARTITION, listener);
    }

    @Test
    void aRejectedVerificationFailsTheFutureSoThatTheCoordinatorTranslatesTheError() {
        open();
        logs.expireLease();

        assertThat(writer.maybeStartTransactionVerification(PARTITION, "tx", 1, (short) 0, 3))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(NotLeaderOrFollowerException.class);
    }

    @Test
    void aCoordinatorThatHasClosedKeepsNoOtherFromHearing() {
        open();
        List<Long> heard = new CopyOnWriteArrayList<>();
        writer.registerListener(PARTITION, (partition, offset) -> {
            throw new NotCoordinatorException("closed");
        });
        writer.registerListener(PARTITION, (partition, offset) -> heard.add(offset));
        writer.append(PARTITION, VerificationGuard.SENTINEL, records("a"), (short) 0);
        await().atMost(Duration.ofSeconds(20)).until(() -> heard.equals(List.of(1L)));
    }

    @Test
    void withoutTheLeaseAppendsAreRejectedAndDurabilityIsReportedAfterItsRenewal() {
        MemoryLog log = open();
        List<Long> reported = new CopyOnWriteArrayList<>();
        List<Long> reportedToResigned = new CopyOnWriteArrayList<>();
        PartitionWriter.Listener resigned = (partition, offset) -> reportedToResigned.add(offset);
        writer.registerListener(PARTITION, resigned);
        Runnable flush = logs.hold();
        writer.append(PARTITION, VerificationGuard.SENTINEL, records("a"), (short) 0);

        Runnable renew = logs.expireLease();
        writer.registerListener(PARTITION, (partition, offset) -> reported.add(offset));
        CompletableFuture<Long> last = log.append(
                        records("b"), SharedBytes.unpooled(records("b").buffer()), AppendParams.COORDINATOR)
                .durable();
        flush.run();
        last.join();

        assertThatThrownBy(() -> writer.append(PARTITION, VerificationGuard.SENTINEL, records("c"), (short) 0))
                .isInstanceOf(NotLeaderOrFollowerException.class)
                .hasMessageContaining("lost contact with the controller");
        assertThat(reported).isEmpty();

        writer.deregisterListener(PARTITION, resigned);
        renew.run();

        await().until(() -> reported.contains(2L));
        assertThat(reportedToResigned).isEmpty();
    }
}
