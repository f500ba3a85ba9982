// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.fake.ScriptedStream;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionFixture;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.KafkaRequest;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/** A {@link ProduceHandler} with one open partition, in virtual time. */
abstract class ProduceFixture {
    final PartitionFixture fixture = new PartitionFixture();
    final ScriptedStream stream = new ScriptedStream(3);
    Partition partition = fixture.open(stream);
    final ManualScheduler scheduler = new ManualScheduler();
    final RequestWaits waits = new RequestWaits(scheduler);
    private final List<FakeRequest> requested = new ArrayList<>();
    UnaryOperator<KafkaRequest> path = UnaryOperator.identity();
    long nowNanos;
    boolean mayServe = true;
    boolean isLeaseLate;
    boolean isOpen = true;
    int timeoutMs = 1000;

    @Nullable
    String transactionalId;

    final List<CompletableFuture<Map<TopicPartition, Errors>>> verifications = new ArrayList<>();
    final TransactionVerifier verifier = (producer, partitions, support) -> {
        CompletableFuture<Map<TopicPartition, Errors>> verification = new CompletableFuture<>();
        verifications.add(verification);
        return verification;
    };
    final ProduceHandler handler = new ProduceHandler(
            new AppendTargets(
                    new LedPartitions<>(
                            id -> isOpen && id.equals(new TopicPartition("t", 0))
                                    ? Optional.of(partition)
                                    : Optional.empty(),
                            ProduceFixture::image,
                            () -> mayServe),
                    id -> false,
                    () -> isLeaseLate,
                    () -> null),
            verifier,
            () -> true,
            new Clock() {
                @Override
                public long wallMs() {
                    return PartitionFixture.NOW_MS;
                }

                @Override
                public long nanoTime() {
                    return nowNanos;
                }
            },
            scheduler,
            waits,
            new SimpleMeterRegistry(),
            Permissions.ALL);

    static MetadataImage image() {
        MetadataDelta delta =
                new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        delta.replay(new TopicRecord().setName("t").setTopicId(PartitionFixture.ID.topicId()));
        for (int i = 0; i < 2; i++) {
            delta.replay(new PartitionRecord()
                    .setTopicId(PartitionFixture.ID.topicId())
                    .setPartitionId(i)
                    .setReplicas(List.of(5))
                    .setIsr(List.of(5))
                    .setLeader(5)
                    .setLeaderEpoch(3));
        }
        return delta.apply(new MetadataProvenance(1, 1, 0, true));
    }

    @AfterEach
    void allReferencesAreBack() {
        for (FakeRequest request : requested) {
            assertThat(request.references()).as("references").isZero();
            assertThat(request.ends()).as("answers").hasSize(1);
        }
    }

    static MemoryRecords ofProducer(int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(PartitionFixture.NOW_MS, new byte[1]));
    }

    FakeRequest transactional(int sequence) {
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 9, (short) 0, sequence, new SimpleRecord(PartitionFixture.NOW_MS, new byte[1]));
        transactionalId = "tx";
        return send(-1, 12, part(0, records));
    }

    static PartitionProduceData part(int index, @Nullable MemoryRecords records) {
        return new PartitionProduceData().setIndex(index).setRecords(records);
    }

    static List<PartitionProduceResponse> responses(FakeRequest request) {
        return request.response(ProduceResponse.class)
                .data()
                .responses()
                .iterator()
                .next()
                .partitionResponses();
    }

    static List<Errors> codes(FakeRequest request) {
        return responses(request).stream()
                .map(part -> Errors.forCode(part.errorCode()))
                .toList();
    }

    FakeRequest send(int acks, int version, PartitionProduceData... parts) {
        FakeRequest request = request(acks, version, parts);
        handler.handle(path.apply(request));
        return request;
    }

    FakeRequest request(int acks, int version, PartitionProduceData... parts) {
        ProduceRequestData data = new ProduceRequestData()
                .setAcks((short) acks)
                .setTimeoutMs(timeoutMs)
                .setTransactionalId(transactionalId);
        data.topicData()
                .add(new TopicProduceData()
                        .setName("t")
                        .setTopicId(version >= 13 ? new Uuid(9, 9) : Uuid.ZERO_UUID)
                        .setPartitionData(List.of(parts)));
        FakeRequest request = new FakeRequest(new ProduceRequest(data, (short) version));
        requested.add(request);
        return request;
    }
}
