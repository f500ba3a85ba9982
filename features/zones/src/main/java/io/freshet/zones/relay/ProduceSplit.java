// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.produce.ProducePart;
import io.freshet.broker.produce.RejectedBatch;
import io.freshet.protocol.KafkaRequest;
import io.freshet.zones.map.Route;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * A produce request, divided by who handles its parts.
 *
 * @param local for the ordinary handler; null if there are no such parts
 * @param byOwner the parts to relay
 */
public record ProduceSplit(@Nullable ProduceRequestData local, Map<Integer, ProduceRequestData> byOwner) {
    /** Knows the topics and their routes. */
    public interface Topics {
        /** False if every route is local. */
        default boolean hasRoutes() {
            return true;
        }

        /** Null if the topic ID is unknown. */
        @Nullable
        String nameOf(Uuid topicId);

        /** Zero if the topic is unknown. */
        int partitionCount(String topic);

        Route route(KafkaRequest request, TopicPartition partition);

        /** Whether an owner is known to hang. */
        default boolean isUnresponsive(int ownerId) {
            return false;
        }

        int maxBatchBytes(String topic);
    }

    /**
     * Returns null if all parts are local.
     *
     * @param mayRelay false for an owner whose parts are rejected instead of relayed
     */
    static @Nullable ProduceSplit of(
            KafkaRequest request, Topics topics, Permissions permissions, IntPredicate mayRelay) {
        ProduceRequestData whole = ((ProduceRequest) request.body()).data();
        Map<Integer, ProduceRequestData> byBroker = new TreeMap<>();
        Map<String, Boolean> isWritable = new HashMap<>();
        int here = Route.LOCAL.brokerId();
        boolean isAllLocal = true;
        for (ProducePart part : ProducePart.of(whole)) {
            Uuid topicId = part.topic().topicId();
            String topic = topicId.equals(Uuid.ZERO_UUID) ? part.topic().name() : topics.nameOf(topicId);
            TopicPartition partition = new TopicPartition(
                    topic == null ? "" : topic, part.partition().index());
            Route route = topic == null ? Route.LOCAL : topics.route(request, partition);
            BaseRecords records = part.partition().records();
            int brokerId = here;
            // The ordinary handler denies an unauthorized part, and writes that to the audit log.
            if (route.kind() != Route.Kind.LOCAL
                    && isWritable.computeIfAbsent(
                            partition.topic(),
                            name -> permissions.shows(request, AclOperation.WRITE, ResourceType.TOPIC, name))) {
                isAllLocal = false;
                if (route.kind() == Route.Kind.REDIRECT) {
                    records = notLeader(part, "Broker " + route.brokerId() + " serves " + partition + " to this zone");
                } else if (topics.isUnresponsive(route.brokerId())) {
                    records = notLeader(part, "Broker " + route.brokerId() + " is not responding");
                } else if (!mayRelay.test(route.brokerId())) {
                    records = notLeader(part, "An earlier request of this connection could not be relayed");
                } else {
                    brokerId = route.brokerId();
                    records = withinLimit(part, partition, topics.maxBatchBytes(partition.topic()));
                }
            }
            add(byBroker.computeIfAbsent(brokerId, id -> emptyCopy(whole)), part, records);
        }
        return isAllLocal ? null : new ProduceSplit(byBroker.remove(here), byBroker);
    }

    private static RejectedBatch notLeader(ProducePart part, String reason) {
        return RejectedBatch.of(part, Errors.NOT_LEADER_OR_FOLLOWER, reason + "; refresh the metadata and retry");
    }

    /** The owner learns of a batch that is too large, because the producer's later batches must not overtake its retry. */
    private static @Nullable BaseRecords withinLimit(ProducePart part, TopicPartition partition, int maxBytes) {
        BaseRecords records = part.partition().records();
        if (records == null || records.sizeInBytes() <= maxBytes) {
            return records;
        }
        return RejectedBatch.of(
                part,
                Errors.MESSAGE_TOO_LARGE,
                "A batch for " + partition + " is " + records.sizeInBytes()
                        + " bytes, which exceeds max.message.bytes of " + maxBytes);
    }

    private static ProduceRequestData emptyCopy(ProduceRequestData whole) {
        return new ProduceRequestData()
                .setTransactionalId(whole.transactionalId())
                .setAcks(whole.acks())
                .setTimeoutMs(whole.timeoutMs());
    }

    private static void add(ProduceRequestData data, ProducePart part, @Nullable BaseRecords records) {
        TopicProduceData topic =
                data.topicData().find(part.topic().name(), part.topic().topicId());
        if (topic == null) {
            topic = new TopicProduceData()
                    .setName(part.topic().name())
                    .setTopicId(part.topic().topicId());
            data.topicData().add(topic);
        }
        topic.partitionData()
                .add(new PartitionProduceData()
                        .setIndex(part.partition().index())
                        .setRecords(records));
    }
}
