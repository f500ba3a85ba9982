// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.coordinator;

import io.freshet.broker.api.ShortWaits;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Postpones requests that clients rarely retry, while this broker is the advertised leader or coordinator but cannot serve them yet.
 * Produce requests have to keep their order, so they wait in their handler. Thread-safe.
 *
 * @param isLeaseLate whether the lease has expired and will probably be renewed in a moment
 */
public record ReadinessGate(
        PartitionLogs partitions, BooleanSupplier isLeaseLate, ShortWaits waits, RequestHandler next)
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
            default -> next.handle(request);
        }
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
        if (mustWait.getAsBoolean()) {
            waits.postpone(request, mustWait, () -> next.handle(request));
        } else {
            next.handle(request);
        }
    }
}
