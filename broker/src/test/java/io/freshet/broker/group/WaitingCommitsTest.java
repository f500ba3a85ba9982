// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.FakeRequest;
import io.freshet.protocol.WriteKind;
import io.freshet.wal.Urgency;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitingCommitsTest {
    private static final TopicPartition OFFSETS = new TopicPartition("__consumer_offsets", 3);

    private long nowMs;
    private final WaitingCommits commits = new WaitingCommits(() -> nowMs * 1_000_000);
    private final FakeRequest request = new FakeRequest(new ApiVersionsRequest.Builder().build());

    @ParameterizedTest
    @CsvSource({"1, 98", "100, 98", "1000, 0", "5000, 0"})
    void onlyCommitsThatLimitTheirConsumerAreExpedited(int pauseMs, int expected) {
        int expedited = 0;
        for (int i = 0; i < 100; i++) {
            CompletableFuture<Void> durable = new CompletableFuture<>();
            commits.track(request, commit(0, i), OFFSETS.partition(), () -> durable);
            boolean isExpedited = commits.urgency(OFFSETS) != Urgency.NONE;
            expedited += isExpedited ? 1 : 0;
            nowMs += isExpedited ? 40 : 250;
            durable.complete(null);
            nowMs += pauseMs;
        }
        assertThat(expedited).isEqualTo(expected);
        assertThat(commits.urgency(OFFSETS))
                .as("other writes of the coordinator")
                .isEqualTo(Urgency.AWAITED);
    }

    @Test
    void onlyCommitsThatAdvanceByOneOffsetAreReported() {
        for (var commit :
                List.of(commit(0, 5), commit(1, 6), commit(0, 6), commit(1, 7), commit(0, 6), commit(0, 60))) {
            commits.track(request, commit, OFFSETS.partition(), () -> CompletableFuture.completedFuture(null));
        }
        assertThat(request.writes()).containsExactly(WriteKind.ONE_OFFSET, WriteKind.ONE_OFFSET);
    }

    private static OffsetCommitRequestData commit(int partition, long offset) {
        var committed = new OffsetCommitRequestData.OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset);
        return new OffsetCommitRequestData()
                .setTopics(List.of(
                        new OffsetCommitRequestData.OffsetCommitRequestTopic().setPartitions(List.of(committed))));
    }
}
