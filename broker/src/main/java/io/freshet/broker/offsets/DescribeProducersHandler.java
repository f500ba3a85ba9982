// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.offsets;

import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;

/** Handles DescribeProducers from the partitions' producer state. Thread-safe; responds on the calling thread. */
public final class DescribeProducersHandler implements RequestHandler {
    private final LedPartitions<PartitionQueries> partitions;
    private final Permissions permissions;

    public DescribeProducersHandler(LedPartitions<PartitionQueries> partitions, Permissions permissions) {
        this.partitions = partitions;
        this.permissions = permissions;
    }

    @Override
    public void handle(KafkaRequest request) {
        DescribeProducersRequest body = (DescribeProducersRequest) request.body();
        DescribeProducersResponseData response = new DescribeProducersResponseData();
        Predicate<String> isReadable = permissions.topics(request, AclOperation.READ);
        for (TopicRequest topic : body.data().topics()) {
            TopicResponse ofTopic = new TopicResponse().setName(topic.name());
            for (int partition : topic.partitionIndexes()) {
                ofTopic.partitions().add(describe(new TopicPartition(topic.name(), partition), isReadable));
            }
            response.topics().add(ofTopic);
        }
        request.respond(new DescribeProducersResponse(response));
    }

    private PartitionResponse describe(TopicPartition id, Predicate<String> isReadable) {
        PartitionResponse response = new PartitionResponse().setPartitionIndex(id.partition());
        try {
            Topic.validate(id.topic());
            if (!isReadable.test(id.topic())) {
                throw new TopicAuthorizationException(Set.of(id.topic()));
            }
            return response.setActiveProducers(
                    partitions.require(id, Uuid.ZERO_UUID, Optional.empty()).activeProducers());
        } catch (RuntimeException e) {
            return response.setErrorCode(KafkaErrors.recordCodeOf(e).code());
        }
    }
}
