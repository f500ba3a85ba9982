// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.route;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;

/** Splits the requests that clients send to a leader by partition, and merges their responses. */
final class LeaderApi {
    static final List<ApiKeys> ALL = List.of(
            ApiKeys.LIST_OFFSETS,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.WRITE_TXN_MARKERS);

    private LeaderApi() {}

    /** A copy of a request with only the partitions that match. */
    static ApiMessage filter(ApiMessage request, Predicate<TopicPartition> keep) {
        ApiMessage copy = (ApiMessage) request.duplicate();
        if (copy instanceof ListOffsetsRequestData data) {
            data.topics()
                    .removeIf(topic -> isEmptied(topic.name(), topic.partitions(), it -> it.partitionIndex(), keep));
        } else if (copy instanceof OffsetForLeaderEpochRequestData data) {
            data.topics().removeIf(topic -> isEmptied(topic.topic(), topic.partitions(), it -> it.partition(), keep));
        } else if (copy instanceof DeleteRecordsRequestData data) {
            data.topics()
                    .removeIf(topic -> isEmptied(topic.name(), topic.partitions(), it -> it.partitionIndex(), keep));
        } else if (copy instanceof DescribeProducersRequestData data) {
            data.topics().removeIf(topic -> isEmptied(topic.name(), topic.partitionIndexes(), it -> it, keep));
        } else {
            ((WriteTxnMarkersRequestData) copy).markers().removeIf(marker -> {
                marker.topics().removeIf(topic -> isEmptied(topic.name(), topic.partitionIndexes(), it -> it, keep));
                return marker.topics().isEmpty();
            });
        }
        return copy;
    }

    private static <P> boolean isEmptied(
            String topic, List<P> partitions, ToIntFunction<P> index, Predicate<TopicPartition> keep) {
        partitions.removeIf(partition -> !keep.test(new TopicPartition(topic, index.applyAsInt(partition))));
        return partitions.isEmpty();
    }

    /** Adds the results of {@code other} to a response of the same API, whose collections must be mutable. */
    static void merge(ApiMessage response, ApiMessage other) {
        if (response instanceof ListOffsetsResponseData data) {
            merge(data.topics(), ((ListOffsetsResponseData) other).topics(), it -> it.name(), it -> it.partitions());
        } else if (response instanceof OffsetForLeaderEpochResponseData data) {
            merge(
                    data.topics(),
                    ((OffsetForLeaderEpochResponseData) other).topics(),
                    it -> it.topic(),
                    it -> it.partitions());
        } else if (response instanceof DeleteRecordsResponseData data) {
            merge(data.topics(), ((DeleteRecordsResponseData) other).topics(), it -> it.name(), it -> it.partitions());
        } else if (response instanceof DescribeProducersResponseData data) {
            merge(
                    data.topics(),
                    ((DescribeProducersResponseData) other).topics(),
                    it -> it.name(),
                    it -> it.partitions());
        } else {
            var markers = ((WriteTxnMarkersResponseData) response).markers();
            merge(markers, ((WriteTxnMarkersResponseData) other).markers(), it -> it.producerId(), it -> it.topics());
            markers.forEach(marker -> {
                var topics = List.copyOf(marker.topics());
                marker.topics().clear();
                merge(marker.topics(), topics, it -> it.name(), it -> it.partitions());
            });
        }
    }

    private static <T extends Message, P extends Message> void merge(
            Collection<T> topics, Collection<T> others, Function<T, Object> key, Function<T, Collection<P>> children) {
        Map<Object, T> byKey = new HashMap<>();
        topics.forEach(topic -> byKey.put(key.apply(topic), topic));
        for (T other : others) {
            T same = byKey.get(key.apply(other));
            if (same == null) {
                T added = copy(other);
                topics.add(added);
                byKey.put(key.apply(added), added);
            } else {
                children.apply(other).forEach(child -> children.apply(same).add(copy(child)));
            }
        }
    }

    /** An element of Kafka's keyed collections can be in only one of them. */
    @SuppressWarnings("unchecked")
    private static <M extends Message> M copy(M message) {
        return (M) message.duplicate();
    }
}
