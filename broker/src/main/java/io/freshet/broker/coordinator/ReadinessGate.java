// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Postpones requests that clients rarely retry, while this broker is the advertised leader or coordinator but cannot serve them yet.
 * Produce requests have to keep their order, so they wait in their handler. Thread-safe.
 *
 * @param isLeaseLate whether the lease has expired and will probably be renewed in a moment
 */
public record ReadinessGate(
        PartitionLogs partitions, BooleanSupplier isLeaseLate, RequestWaits waits, RequestHandler next)
        implements RequestHandler {
    @Override
    public void handle(KafkaRequest request) {
        switch (request.header().apiKey()) {
            case LIST_OFFSETS -> {
                List<TopicPartition> awaited = ((ListOffsetsRequest) request.body())
                        .topics().stream()
                                .flatMap(topic -> topic.partitions().stream()
                                        .map(partition -> new TopicPartition(topic.name(), partition.partitionIndex())))
                                .filter(this::isAwaited)
                                .distinct()
                                .toList();
                handleAfter(request, () -> awaited.stream().anyMatch(this::isAwaited));
            }
            case OFFSET_COMMIT, TXN_OFFSET_COMMIT, SYNC_GROUP, INIT_PRODUCER_ID, ADD_OFFSETS_TO_TXN, END_TXN -> {
                String topic = LeaseGate.coordinatorTopic(request);
                handleAfter(
                        request, () -> topic != null && isLeaseLate.getAsBoolean() && !partitions.mayCoordinate(topic));
            }
            case LIST_GROUPS -> list(request, Topic.GROUP_METADATA_TOPIC_NAME);
            case LIST_TRANSACTIONS -> list(request, Topic.TRANSACTION_STATE_TOPIC_NAME);
            default -> next.handle(request);
        }
    }

    /**
     * A coordinator would silently omit the partitions that are not open yet. If one closes during the listing, it can return
     * NOT_COORDINATOR, which the admin client does not retry.
     */
    private void list(KafkaRequest request, String topic) {
        if (partitions.isOpening(topic)) {
            AsyncResponses.fail(request, Errors.COORDINATOR_LOAD_IN_PROGRESS.exception());
            return;
        }
        next.handle(new DelegatingRequest(request) {
            @Override
            public void respond(AbstractResponse response) {
                if (response.errorCounts().containsKey(Errors.NOT_COORDINATOR)) {
                    AsyncResponses.fail(request, Errors.COORDINATOR_LOAD_IN_PROGRESS.exception());
                } else {
                    request.respond(response);
                }
            }
        });
    }

    private boolean isAwaited(TopicPartition partition) {
        return partitions.isArriving(partition)
                || (isLeaseLate.getAsBoolean()
                        && partitions
                                .ownedLog(partition)
                                .filter(log -> !partitions.mayServe(log))
                                .isPresent());
    }

    private void handleAfter(KafkaRequest request, BooleanSupplier mustWait) {
        waits.postpone(request, mustWait, () -> next.handle(request));
    }
}
