// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import static io.freshet.broker.fake.ScriptedPartitions.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ScriptedPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchRequest.PartitionData;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;

/** Fetches of records that are not in the tail cache. */
class ColdFetchTest extends FetchFixture {
    @Test
    void readsColdPartitionsAtTheSameTime() {
        ScriptedPartition first = partitions.open("a");
        ScriptedPartition second = partitions.open("b");
        List.of(first, second).forEach(partition -> {
            partition.holdsReads = true;
            partition.add(batch(0, 1)).advance();
        });
        FakeRequest request = send(fetch(
                1,
                Map.of(
                        first.id().topicPartition(), from(first, 0, 1000),
                        second.id().topicPartition(), from(second, 0, 1000))));

        assertThat(first.heldReads).hasSize(1);
        assertThat(second.heldReads).hasSize(1);
        second.releaseReads();
        assertThat(request.hasResponse()).isFalse();
        first.releaseReads();
        request.response(FetchResponse.class)
                .data()
                .responses()
                .forEach(topic -> assertRecords(topic.partitions().get(0), 1));
    }

    @Test
    void chargesAColdReadOnlyTheSizeOfItsSegment() {
        Map<TopicPartition, PartitionData> wanted = new LinkedHashMap<>();
        List<ScriptedPartition> cold =
                Stream.of("a", "b", "c").map(partitions::open).toList();
        for (ScriptedPartition partition : cold) {
            partition.holdsReads = true;
            partition.maxReadBytes = batch(0, 1).sizeInBytes();
            partition.add(batch(0, 1)).advance();
            wanted.put(partition.id().topicPartition(), from(partition, 0, 1 << 20));
        }

        FakeRequest request = send(fetch(1, wanted));

        assertThat(cold).allSatisfy(partition -> assertThat(partition.heldReads).hasSize(1));
        cold.forEach(ScriptedPartition::releaseReads);
        assertThat(request.response(FetchResponse.class).data().responses())
                .hasSize(3)
                .allSatisfy(topic -> assertRecords(topic.partitions().get(0), 1));
    }

    /** A partition whose segments have one batch each and are all cached. */
    private ScriptedPartition withCachedSegments(String topic, int segments) {
        ScriptedPartition partition = partitions.open(topic);
        for (int offset = 0; offset < segments; offset++) {
            partition.add(batch(offset, 1));
        }
        partition.advance();
        partition.maxReadBytes = batch(segments - 1, 1).sizeInBytes();
        partition.cachedEndOffset = segments;
        return partition;
    }

    @Test
    void fillsTheResponseEvenlyWithinBothLimits() {
        int batchBytes = batch(0, 1).sizeInBytes();
        Map<TopicPartition, PartitionData> wanted = new LinkedHashMap<>();
        for (String topic : List.of("a", "b", "c")) {
            ScriptedPartition partition = withCachedSegments(topic, 10);
            int maxBytes = topic.equals("a") ? 3 * batchBytes - 1 : 1 << 20;
            wanted.put(partition.id().topicPartition(), from(partition, 0, maxBytes));
        }

        FakeRequest request = send(fetch(1, wanted).setMaxBytes(12 * batchBytes - 1));

        assertThat(request.response(FetchResponse.class).data().responses())
                .extracting(topic -> topic.partitions().get(0).records().sizeInBytes() / batchBytes)
                .containsExactly(2, 5, 4);
    }

    @Test
    void doesNotWaitForTheStoreToFillAResponse() {
        ScriptedPartition partition = withCachedSegments("a", 10);
        partition.cachedEndOffset = 4;

        assertRecords(only(send(fetch(partition, from(partition, 1, 1 << 20)))), 3);
        assertThat(partition.reads).isEqualTo(1);
        assertThat(partition.expectedReads).containsExactly(1L, 4L);
    }

    /** A partition whose segments have one batch each, and are all being read ahead. */
    private ScriptedPartition withArrivingSegments(String topic, int segments) {
        ScriptedPartition partition = withCachedSegments(topic, segments);
        partition.cachedEndOffset = 0;
        partition.readAheadEndOffset = segments;
        return partition;
    }

    @Test
    void waitsForReadAheadUntilTheResponseIsFull() {
        ScriptedPartition partition = withArrivingSegments("a", 10);

        FakeRequest request = send(fetch(partition, from(partition, 0, 1 << 20))
                .setMaxBytes(7 * batch(0, 1).sizeInBytes() + 10));
        assertThat(request.hasResponse()).isFalse();
        scheduler.advance(0);

        assertRecords(only(request), 7);
        assertThat(scheduler.taskCount()).isZero();
    }

    @Test
    void respondsWhereReadAheadEnds() {
        ScriptedPartition partition = withArrivingSegments("a", 10);
        partition.readAheadEndOffset = 4;

        FakeRequest request = send(fetch(partition, from(partition, 0, 1 << 20)));
        scheduler.advance(0);

        assertRecords(only(request), 4);
    }

    @Test
    void startsNoFurtherPassAfterTheMaximumWait() {
        ScriptedPartition partition = withArrivingSegments("a", 10);
        FakeRequest request = send(fetch(partition, from(partition, 0, 1 << 20)));
        partition.holdsReads = true;

        scheduler.advance(WAIT_MS);
        partition.releaseReads();

        assertRecords(only(request), 2);
    }

    @Test
    void readAheadDoesNotHoldBackTheNewestRecordsOfAnotherPartition() {
        ScriptedPartition replayed = withArrivingSegments("a", 10);
        ScriptedPartition followed = partitions.open("b").add(batch(0, 1)).advance();

        FakeRequest request = send(fetch(
                1,
                Map.of(
                        replayed.id().topicPartition(), from(replayed, 0, 1 << 20),
                        followed.id().topicPartition(), from(followed, 0, 1 << 20))));

        assertThat(request.response(FetchResponse.class).data().responses())
                .hasSize(2)
                .allSatisfy(topic -> assertRecords(topic.partitions().get(0), 1));
    }

    @Test
    void recordsThatArriveInTheTailEndTheWaitForReadAhead() {
        Map<TopicPartition, PartitionData> wanted = new LinkedHashMap<>();
        ScriptedPartition followed = partitions.open("live");
        ScriptedPartition replayed = withArrivingSegments("a", 10);
        for (ScriptedPartition partition : List.of(followed, replayed, withArrivingSegments("b", 10))) {
            wanted.put(partition.id().topicPartition(), from(partition, 0, 1 << 20));
        }
        replayed.holdsReads = true;
        FakeRequest request = send(fetch(1, wanted));
        assertThat(request.hasResponse()).isFalse();

        followed.add(batch(0, 1)).advance();
        replayed.releaseReads();

        assertThat(request.hasResponse()).isTrue();
    }

    @Test
    void addsALimitedNumberOfSegments() {
        ScriptedPartition partition = withCachedSegments("a", FetchPlan.MAX_ADDED_SEGMENTS + 10);

        assertRecords(only(send(fetch(partition, from(partition, 0, 1 << 20)))), 1 + FetchPlan.MAX_ADDED_SEGMENTS);
    }

    @Test
    void returnsItsRecordsIfTheOtherReadsStall() {
        Map<TopicPartition, PartitionData> wanted = new LinkedHashMap<>();
        List<ScriptedPartition> cold = Stream.of("a", "b").map(partitions::open).toList();
        for (ScriptedPartition partition : cold) {
            partition.holdsReads = true;
            partition.add(batch(0, 1)).advance();
            wanted.put(partition.id().topicPartition(), from(partition, 0, 1 << 10));
        }
        FakeRequest request = send(fetch(1, wanted));
        scheduler.advance(3 * LateReads.STALL_MS);
        assertThat(request.hasResponse())
                .as("without records, it holds no memory")
                .isFalse();

        cold.get(1).releaseReads();
        scheduler.advance(LateReads.STALL_MS);
        assertThat(request.hasResponse()).isFalse();
        scheduler.advance(LateReads.STALL_MS);
        cold.get(0).releaseReads();

        List<FetchResponseData.FetchableTopicResponse> topics =
                request.response(FetchResponse.class).data().responses();
        assertThat(topics.get(0).partitions().get(0).errorCode()).isZero();
        assertThat(topics.get(0).partitions().get(0).records().sizeInBytes()).isZero();
        assertRecords(topics.get(1).partitions().get(0), 1);
    }

    @Test
    void aStalledReadDoesNotHideTheNewRecordsOfOtherPartitions() {
        ScriptedPartition cold = partitions.open("cold");
        ScriptedPartition live = partitions.open("live");
        cold.holdsReads = true;
        cold.add(batch(0, 1)).advance();
        Map<TopicPartition, PartitionData> wanted = new LinkedHashMap<>();
        List.of(cold, live)
                .forEach(partition -> wanted.put(partition.id().topicPartition(), from(partition, 0, 1 << 10)));
        FakeRequest first = send(fetch(1, wanted));
        scheduler.advance(LateReads.STALL_MS);
        assertThat(first.hasResponse()).isFalse();

        live.add(batch(0, 1)).advance();
        scheduler.advance(LateReads.STALL_MS);
        assertThat(first.hasResponse()).isTrue();
        FakeRequest second = send(fetch(1, wanted));
        scheduler.advance(LateReads.STALL_MS);
        cold.releaseReads();

        assertRecords(
                second.response(FetchResponse.class)
                        .data()
                        .responses()
                        .get(1)
                        .partitions()
                        .get(0),
                1);
    }
}
