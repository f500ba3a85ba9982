// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import static io.freshet.broker.fake.ScriptedPartitions.batch;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.ScriptedPartition;
import io.freshet.broker.fake.ScriptedPartitions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.partition.PartitionListener;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.server.storage.log.FetchParams;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogReadResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Kafka's share partitions compare two log positions to determine whether a fetch's minimum number of bytes is available. */
class ShareLogMetadataTest {
    private static final int MAX_BYTES = 1 << 20;

    private final ScriptedPartitions partitions = new ScriptedPartitions();
    private final ScriptedPartition log = partitions.open("jobs");
    private final ShareLogMetadata facts =
            new ShareLogMetadata(partitions.led(), Runnable::run, CompletableFuture::join, id -> {});

    @BeforeEach
    void listen() {
        facts.addPartitionListener(log.id(), new PartitionListener() {});
    }

    @AfterEach
    void givesBackWhatItReads() {
        partitions.close();
        assertThat(log.references).hasValue(0);
    }

    @Test
    void bytesThatArriveBehindAWaitingFetchAreCounted() {
        add(0, 3);
        LogOffsetMetadata waiting = fetch(3, MAX_BYTES);
        int first = add(3, 2);
        assertThat(end().positionDiff(waiting)).isEqualTo(first);
        int second = add(5, 40);
        assertThat(end().positionDiff(waiting)).isEqualTo(first + second);
    }

    @Test
    void aFetchThatFindsRecordsCountsThem() {
        int first = add(0, 3);
        int second = add(3, 1);
        assertThat(end().positionDiff(fetch(0, MAX_BYTES))).isEqualTo(first + second);
        assertThat(end().positionDiff(fetch(3, MAX_BYTES))).isEqualTo(second);
    }

    @Test
    void whoIsFarBehindNeverWaits() {
        int first = add(0, 3);
        add(3, 3);
        end();
        assertThat(fetch(0, first).onOlderSegment(end())).isTrue();
    }

    @Test
    void nobodyWaitsForBytesThatAreNotInMemory() {
        add(0, 3);
        LogOffsetMetadata waiting = fetch(3, MAX_BYTES);
        add(3, 1);
        log.holdsReads = true;
        assertThat(waiting.onOlderSegment(end())).isTrue();
        log.releaseReads();
    }

    @Test
    void aCommittedReadIsRepeatedIfLogCompactionRanMeanwhile() {
        add(0, 3);
        log.holdsReads = true;
        FetchParams params =
                new FetchParams(-1, -1, 0, 1, MAX_BYTES, FetchIsolation.TXN_COMMITTED, Optional.empty(), true);
        var results = new ShareLogReader(partitions.led(), facts, Time.SYSTEM)
                .readAsync(params, Set.of(log.id()), Map.of(log.id(), 0L), Map.of(), false);

        log.rewriteCount++;
        log.releaseReads();
        assertThat(results).isNotDone();

        log.releaseReads();
        assertThat(results).isDone();
        assertThat(requireNonNull(results.join().get(log.id())).info().records.sizeInBytes())
                .isPositive();
    }

    /** Adds a batch and returns its size. */
    private int add(long baseOffset, int records) {
        MemoryRecords added = batch(baseOffset, new long[records]);
        log.add(added).advance();
        return added.sizeInBytes();
    }

    private LogOffsetMetadata end() {
        return facts.endOffsetMetadata(log.id(), FetchIsolation.HIGH_WATERMARK);
    }

    private LogOffsetMetadata fetch(long offset, int maxBytes) {
        FetchParams params =
                new FetchParams(-1, -1, 0, 1, maxBytes, FetchIsolation.HIGH_WATERMARK, Optional.empty(), true);
        LinkedHashMap<TopicIdPartition, LogReadResult> results = new ShareLogReader(
                        partitions.led(), facts, Time.SYSTEM)
                .readAsync(params, Set.of(log.id()), Map.of(log.id(), offset), Map.of(log.id(), maxBytes), false)
                .join();
        return requireNonNull(results.get(log.id())).info().fetchOffsetMetadata;
    }
}
