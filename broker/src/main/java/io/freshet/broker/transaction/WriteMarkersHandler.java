// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.transaction;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.jspecify.annotations.Nullable;

/** Takes the ends of transactions from their coordinators, and from operators who end a transaction that hangs. */
public final class WriteMarkersHandler implements RequestHandler {
    private final MarkerWriter writer;
    /** Its lock also covers the start of the write, so that markers are appended in the order in which they were admitted. */
    private final MarkerOrder order;

    public WriteMarkersHandler(MarkerWriter writer) {
        this.writer = writer;
        this.order = new MarkerOrder(writer.partitions());
    }

    private record Written(long producerId, TopicPartition partition) {}

    @Override
    public void handle(KafkaRequest request) {
        AsyncResponses.whenDone(request, write((WriteTxnMarkersRequest) request.body()), response -> response);
    }

    /** Completes when all markers are durable or have failed. Throws if the request is invalid. */
    public CompletableFuture<WriteTxnMarkersResponse> write(WriteTxnMarkersRequest request) {
        List<TxnMarkerEntry> markers = request.markers();
        markers.forEach(WriteMarkersHandler::check);
        Map<Long, Map<TopicPartition, Errors>> errors = new ConcurrentHashMap<>();
        MarkerStamp stamp = TransactionTags.stampOf(request).orElse(null);
        Map<Written, MarkerReceipt> receipts = new ConcurrentHashMap<>();
        CompletableFuture<?>[] written = markers.stream()
                .map(marker -> write(
                                marker,
                                stamp,
                                (partition, receipt) ->
                                        receipts.put(new Written(marker.producerId(), partition), receipt))
                        .thenAccept(
                                response -> errors.computeIfAbsent(marker.producerId(), id -> new ConcurrentHashMap<>())
                                        .putAll(response)))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(written).thenApply(done -> {
            WriteTxnMarkersResponse response = new WriteTxnMarkersResponse(errors);
            TransactionTags.forEachPartition(response, (producerId, partition, result) -> {
                MarkerReceipt receipt = receipts.get(new Written(producerId, partition));
                if (receipt != null) {
                    TransactionTags.attach(result, receipt);
                }
            });
            return response;
        });
    }

    private CompletableFuture<Map<TopicPartition, Errors>> write(
            TxnMarkerEntry marker, @Nullable MarkerStamp stamp, BiConsumer<TopicPartition, MarkerReceipt> receipts) {
        if (stamp == null) {
            return writer.write(marker, receipts);
        }
        synchronized (order) {
            if (order.admits(marker, stamp)) {
                return writer.write(marker, receipts);
            }
        }
        Map<TopicPartition, Errors> errors = new HashMap<>();
        marker.partitions().forEach(partition -> errors.put(partition, Errors.NOT_LEADER_OR_FOLLOWER));
        return CompletableFuture.completedFuture(errors);
    }

    private static void check(TxnMarkerEntry marker) {
        if (marker.producerId() < 0 || marker.producerEpoch() < 0) {
            throw new InvalidRequestException("Invalid producer id " + marker.producerId() + " or producer epoch "
                    + marker.producerEpoch() + ": neither may be negative");
        }
    }
}
