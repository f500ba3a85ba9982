// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.ControlFixture;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.partition.PartitionFixture;
import io.freshet.protocol.KafkaRequest;
import io.freshet.rpc.EnvelopeProtocol;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord.EntityData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.config.QuotaConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuotaGateTest {
    private final ControlFixture broker = new ControlFixture();
    private final Metrics metrics = new Metrics();
    private final ClientQuotas quotas =
            new ClientQuotas(new AbstractConfig(QuotaConfig.CONFIG_DEF, Map.of()), metrics, Time.SYSTEM);
    private final List<KafkaRequest> handled = new ArrayList<>();
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final QuotaGate gate = new QuotaGate(quotas, registry, request -> {
        handled.add(request);
        if (request.body() instanceof ProduceRequest) {
            request.respond(new ProduceResponse(new ProduceResponseData()));
        }
    });

    @AfterEach
    void close() {
        quotas.close();
        metrics.close();
        broker.close();
    }

    @Test
    void withoutQuotasNothingIsCounted() {
        quotas.follow(broker.cluster);
        FakeRequest request = send(produce());
        assertThat(handled).containsExactly(request);
        assertThat(metrics.metrics()).hasSize(1);
    }

    @Test
    void aProducerBeyondItsQuotaGetsAResponseAndPauses() {
        quotas.follow(broker.cluster);
        set("producer_byte_rate", 10, Map.of("user", "<default>"));
        FakeRequest first = send(produce());
        assertThat(first.pausedMs()).isPositive();
        assertThat(registry.get("freshet.network.throttled.seconds").counter().count())
                .isEqualTo(first.pausedMs() / 1000.0);
        assertThat(first.response(ProduceResponse.class).throttleTimeMs()).isEqualTo((int) first.pausedMs());

        set("producer_byte_rate", 1e9, Map.of("user", "<default>"));
        assertThat(send(produce()).pausedMs()).isZero();
    }

    @Test
    void aQuotaForAnotherClientDoesNotCount() {
        set("producer_byte_rate", 10, Map.of("client-id", "somebody-else"));
        quotas.follow(broker.cluster);
        assertThat(send(produce()).pausedMs()).isZero();
    }

    @Test
    void commandsOfOperatorsAreCountedButRequestsOfBrokersAreNot() {
        set("request_percentage", 1e-9, Map.of("user", "<default>"));
        quotas.follow(broker.cluster);
        FakeRequest command =
                send(EnvelopeProtocol.OPERATOR_COMMAND.wrap(new byte[0]).build());
        FakeRequest peerRequest = send(
                new EnvelopeRequest.Builder(ByteBuffer.wrap(new byte[] {'{', '}'}), new byte[0], new byte[0]).build());

        handled.forEach(request -> request.respond(new EnvelopeResponse(Errors.NONE)));

        assertThat(command.pausedMs()).isPositive();
        assertThat(peerRequest.pausedMs()).isZero();
    }

    private void set(String name, double value, Map<String, String> entity) {
        Map<String, String> names = new HashMap<>(entity);
        names.replaceAll((type, one) -> one.equals("<default>") ? null : one);
        broker.cluster.replay(List.of(new ClientQuotaRecord()
                .setEntity(names.entrySet().stream()
                        .map(one -> new EntityData().setEntityType(one.getKey()).setEntityName(one.getValue()))
                        .toList())
                .setKey(name)
                .setValue(value)));
    }

    private FakeRequest send(AbstractRequest body) {
        FakeRequest request = new FakeRequest(body);
        gate.handle(request);
        return request;
    }

    private static ProduceRequest produce() {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1);
        data.topicData()
                .add(new TopicProduceData()
                        .setName("t")
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(PartitionFixture.plain(100)))));
        return new ProduceRequest(data, (short) 12);
    }
}
