// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.api.Replies;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/** Takes the ends of transactions from their coordinators, and from operators who end a transaction that hangs. */
record WriteMarkersHandler(MarkerWriter writer) implements RequestHandler {
    @Override
    public void handle(KafkaRequest request) {
        List<TxnMarkerEntry> markers = ((WriteTxnMarkersRequest) request.body()).markers();
        markers.forEach(WriteMarkersHandler::check);
        Map<Long, Map<TopicPartition, Errors>> errors = new ConcurrentHashMap<>();
        CompletableFuture<?>[] written = markers.stream()
                .map(marker -> writer.write(marker)
                        .thenAccept(
                                answer -> errors.computeIfAbsent(marker.producerId(), id -> new ConcurrentHashMap<>())
                                        .putAll(answer)))
                .toArray(CompletableFuture<?>[]::new);
        Replies.whenDone(request, CompletableFuture.allOf(written), done -> new WriteTxnMarkersResponse(errors));
    }

    private static void check(TxnMarkerEntry marker) {
        if (marker.producerId() < 0 || marker.producerEpoch() < 0) {
            throw new InvalidRequestException("Invalid producer id " + marker.producerId() + " or producer epoch "
                    + marker.producerEpoch() + ": neither may be negative");
        }
    }
}
