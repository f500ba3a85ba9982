// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.outcome;

import io.freshet.broker.fetch.FetchHandler;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;

/** Reads the requests that the leaders of partitions serve, and their responses. */
final class PartitionRequests {
    private static final short NONE = Errors.NONE.code();

    private PartitionRequests() {}

    /** A topic has a name or an ID, depending on the version. */
    interface Visitor {
        void visit(String topic, Uuid topicId, int partition, short errorCode);
    }

    static void forEachRequested(AbstractRequest message, Visitor visitor) {
        if (message instanceof ProduceRequest known) {
            known.data()
                    .topicData()
                    .forEach(topic -> topic.partitionData()
                            .forEach(partition ->
                                    visitor.visit(topic.name(), topic.topicId(), partition.index(), NONE)));
        } else if (message instanceof ListOffsetsRequest known) {
            known.data()
                    .topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition ->
                                    visitor.visit(topic.name(), Uuid.ZERO_UUID, partition.partitionIndex(), NONE)));
        } else if (message instanceof DeleteRecordsRequest known) {
            known.data()
                    .topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition ->
                                    visitor.visit(topic.name(), Uuid.ZERO_UUID, partition.partitionIndex(), NONE)));
        } else {
            visitUnattributed(visitor, NONE);
        }
    }

    static void forEachResult(AbstractResponse message, Visitor visitor) {
        if (message instanceof ProduceResponse known) {
            known.data()
                    .responses()
                    .forEach(topic -> topic.partitionResponses()
                            .forEach(partition -> visitor.visit(
                                    topic.name(), topic.topicId(), partition.index(), partition.errorCode())));
        } else if (message instanceof ListOffsetsResponse known) {
            known.data()
                    .topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> visitor.visit(
                                    topic.name(), Uuid.ZERO_UUID, partition.partitionIndex(), partition.errorCode())));
        } else if (message instanceof ShareFetchResponse known) {
            visitUnattributed(visitor, known.data().errorCode());
            known.data()
                    .responses()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> visitor.visit(
                                    "",
                                    topic.topicId(),
                                    partition.partitionIndex(),
                                    partition.errorCode() != NONE
                                            ? partition.errorCode()
                                            : partition.acknowledgeErrorCode())));
        } else if (message instanceof ShareAcknowledgeResponse known) {
            visitUnattributed(visitor, known.data().errorCode());
            known.data()
                    .responses()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> visitor.visit(
                                    "", topic.topicId(), partition.partitionIndex(), partition.errorCode())));
        } else if (message instanceof OffsetsForLeaderEpochResponse known) {
            known.data()
                    .topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> visitor.visit(
                                    topic.topic(), Uuid.ZERO_UUID, partition.partition(), partition.errorCode())));
        } else if (message instanceof DeleteRecordsResponse known) {
            known.data()
                    .topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> visitor.visit(
                                    topic.name(), Uuid.ZERO_UUID, partition.partitionIndex(), partition.errorCode())));
        } else if (message instanceof DescribeProducersResponse known) {
            known.data()
                    .topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> visitor.visit(
                                    topic.name(), Uuid.ZERO_UUID, partition.partitionIndex(), partition.errorCode())));
        }
    }

    private static void visitUnattributed(Visitor visitor, short errorCode) {
        visitor.visit(Operation.UNATTRIBUTED.topic(), Uuid.ZERO_UUID, Operation.NO_PARTITION, errorCode);
    }

    /** How long the request may wait for records. */
    static int waitMs(AbstractRequest request) {
        int waitMs = 0;
        if (request instanceof FetchRequest fetch) {
            waitMs = fetch.maxWait();
        } else if (request instanceof ShareFetchRequest fetch) {
            waitMs = fetch.data().maxWaitMs();
        }
        return Math.max(0, Math.min(waitMs, FetchHandler.MAX_WAIT_MS));
    }

    /** Distinguishes requests that depend on different things, because many clients share a default client ID. */
    static int scope(AbstractRequest request) {
        if (request instanceof ProduceRequest produce) {
            return Objects.hashCode(produce.transactionalId());
        } else if (request instanceof FetchRequest fetch) {
            return fetch.data().isolationLevel();
        } else if (request instanceof ShareFetchRequest fetch) {
            return Objects.hashCode(fetch.data().groupId());
        }
        return 0;
    }
}
