// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.fake.ControlFixture;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ManualScheduler;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaseGateTest {
    private final ControlFixture broker = new ControlFixture();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final RequestWaits waits = new RequestWaits(scheduler);
    private final LeaseGate gate = new LeaseGate(broker.partitions, waits, broker.router);

    @AfterEach
    void close() {
        broker.close();
    }

    private FakeRequest send(AbstractRequest body) {
        FakeRequest request = new FakeRequest(body);
        gate.handle(request);
        return request;
    }

    private static AbstractRequest offsetFetch() {
        OffsetFetchRequestData data = new OffsetFetchRequestData()
                .setGroups(List.of(new OffsetFetchRequestGroup().setGroupId("g").setTopics(null)));
        return OffsetFetchRequest.Builder.forTopicNames(data, false).build();
    }

    private Set<Errors> errorsOf(FakeRequest request) {
        return request.response().join().errorCounts().keySet();
    }

    private void awaitLoaded() {
        await().until(() -> errorsOf(send(offsetFetch())).equals(Set.of(Errors.NONE)));
    }

    @Test
    void aShortExpiryOnlyDelaysTheResponse() {
        broker.cluster.createTopic(Topic.GROUP_METADATA_TOPIC_NAME, 3);
        awaitLoaded();
        Runnable renew = broker.partitions.expireLease();

        FakeRequest request = send(offsetFetch());
        await().until(() -> scheduler.taskCount() == 2);
        scheduler.advance(LeaseGate.MAX_WAIT_MS - 1);
        assertThat(request.hasResponse()).isFalse();
        renew.run();
        scheduler.advance(0);

        assertThat(errorsOf(request)).containsExactly(Errors.NONE);
        await().until(() -> scheduler.taskCount() == 0);
    }

    @Test
    void readsFailWithARetriableErrorUntilTheLeaseIsRenewed() {
        Runnable renew = broker.partitions.expireLease();
        broker.cluster.createTopic(Topic.GROUP_METADATA_TOPIC_NAME, 3);

        FakeRequest offsets = send(offsetFetch());
        FakeRequest transactions = send(new ListTransactionsRequest.Builder(new ListTransactionsRequestData()).build());
        await().until(() -> scheduler.taskCount() == 3);
        scheduler.advance(LeaseGate.MAX_WAIT_MS);

        assertThat(errorsOf(offsets)).containsExactly(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(errorsOf(transactions)).containsExactly(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        renew.run();
        awaitLoaded();
        assertThat(offsets.ends()).hasSize(1);
    }

    @Test
    void idempotentProducersNeedNoLease() {
        broker.partitions.expireLease();

        FakeRequest request = send(new InitProducerIdRequest.Builder(
                        new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(1))
                .build());

        assertThat(errorsOf(request)).containsExactly(Errors.NONE);
    }
}
