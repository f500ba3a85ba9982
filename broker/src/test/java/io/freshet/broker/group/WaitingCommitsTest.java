// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.FakeRequest;
import io.freshet.wal.Urgency;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ApiVersionsRequest;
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
            commits.track(request, OFFSETS.partition(), () -> durable);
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
}
