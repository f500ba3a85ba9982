// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.partition.PartitionLog;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.protocol.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.junit.jupiter.api.Test;

class ReadinessGateTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private final RequestWaits waits = new RequestWaits(scheduler);
    private final List<KafkaRequest> handled = new ArrayList<>();
    private boolean isReady;
    private final PartitionLogs partitions = new PartitionLogs() {
        @Override
        public Optional<PartitionLog> log(TopicPartition partition) {
            return Optional.empty();
        }

        @Override
        public boolean isOpening(String topic) {
            return !isReady;
        }

        @Override
        public boolean isArriving(TopicPartition partition) {
            return !isReady && partition.partition() == 0;
        }

        @Override
        public boolean mayServe() {
            return isReady;
        }

        @Override
        public void addLeadershipListener(LeadershipListener listener) {}
    };
    private final ReadinessGate gate = new ReadinessGate(partitions, () -> !isReady, waits, handled::add);

    @Test
    void onlyRequestsThatCanSoonBeServedWait() {
        KafkaRequest arriving = listOffsets(0);
        KafkaRequest elsewhere = listOffsets(1);
        KafkaRequest commit = new FakeRequest(OffsetCommitRequest.Builder.forTopicNames(new OffsetCommitRequestData())
                .build());
        List.of(arriving, commit, elsewhere).forEach(gate::handle);
        scheduler.advance(1_000);
        assertThat(handled).containsExactly(elsewhere);

        isReady = true;
        waits.wake();
        scheduler.advance(0);
        assertThat(handled).containsExactly(elsewhere, arriving, commit);
        assertThat(scheduler.taskCount()).isZero();
    }

    @Test
    void listingsAreRetriedWhileCoordinatorsMove() {
        for (AbstractRequest body : List.of(
                new ListGroupsRequest.Builder(new ListGroupsRequestData()).build(),
                new ListTransactionsRequest.Builder(new ListTransactionsRequestData()).build())) {
            isReady = false;
            assertThat(list(body, Errors.NONE)).containsOnlyKeys(Errors.COORDINATOR_LOAD_IN_PROGRESS);
            isReady = true;
            assertThat(list(body, Errors.NOT_COORDINATOR)).containsOnlyKeys(Errors.COORDINATOR_LOAD_IN_PROGRESS);
            assertThat(list(body, Errors.NONE)).containsOnlyKeys(Errors.NONE);
        }
    }

    private Map<Errors, Integer> list(AbstractRequest body, Errors ofCoordinator) {
        FakeRequest request = new FakeRequest(body);
        gate.handle(request);
        handled.forEach(passed -> passed.respond(
                body instanceof ListGroupsRequest
                        ? new ListGroupsResponse(new ListGroupsResponseData().setErrorCode(ofCoordinator.code()))
                        : new ListTransactionsResponse(
                                new ListTransactionsResponseData().setErrorCode(ofCoordinator.code()))));
        handled.clear();
        return request.response().join().errorCounts();
    }

    private static KafkaRequest listOffsets(int partition) {
        ListOffsetsTopic topic = new ListOffsetsTopic()
                .setName("t")
                .setPartitions(List.of(new ListOffsetsPartition().setPartitionIndex(partition)));
        return new FakeRequest(ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(List.of(topic))
                .build());
    }
}
