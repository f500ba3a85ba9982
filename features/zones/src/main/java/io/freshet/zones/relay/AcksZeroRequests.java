// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.produce.ProducePart;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.LogLimiter;
import io.freshet.protocol.KafkaRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.ProduceRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kafka closes the connection when a request with {@code acks=0} fails, so that the producer looks for the new leader. A relay finds that
 * leader itself, and closing its connection would lose the records in flight to all other leaders. Thread-safe.
 */
final class AcksZeroRequests {
    private static final Logger LOG = LoggerFactory.getLogger(AcksZeroRequests.class);

    private final ProduceSplit.Topics topics;

    private final LogLimiter warnings = new LogLimiter(Duration.ofSeconds(10));

    AcksZeroRequests(ProduceSplit.Topics topics) {
        this.topics = topics;
    }

    /** For {@code acks=0} and a client with a zone, a request whose failure in a known partition is only logged. Other requests are returned unchanged. */
    KafkaRequest keepingConnection(KafkaRequest request) {
        if (request.clientZone().isEmpty() || ((ProduceRequest) request.body()).acks() != 0) {
            return request;
        }
        return new DelegatingRequest(request) {
            @Override
            public void respondNothing(CompletableFuture<?> effect) {
                request.respondNothing(effect.exceptionally(error -> {
                    warn(request, FreshetException.unwrap(error).toString());
                    return null;
                }));
            }

            @Override
            public void disconnect(String reason) {
                if (ProducePart.of(((ProduceRequest) request.body()).data()).stream()
                        .anyMatch(part -> isUnknown(part))) {
                    request.disconnect(reason);
                    return;
                }
                warn(request, reason);
                request.respondNothing(CompletableFuture.completedFuture(null));
            }
        };
    }

    /** The producer's metadata is stale, for example because the topic was recreated. Only a closed connection makes it refresh. */
    private boolean isUnknown(ProducePart part) {
        Uuid topicId = part.topic().topicId();
        String topic = topicId.equals(Uuid.ZERO_UUID) ? part.topic().name() : topics.nameOf(topicId);
        return topic == null || part.partition().index() >= topics.partitionCount(topic);
    }

    private void warn(KafkaRequest request, String reason) {
        if (warnings.tryAcquire(request.receivedNanos())) {
            LOG.warn("Records with acks=0 from {} may be lost: {}", request.connectionId(), reason);
        }
    }
}
