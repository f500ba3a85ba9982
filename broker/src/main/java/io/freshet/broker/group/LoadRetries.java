// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.ShortWaits;
import io.freshet.common.runtime.Scheduler;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Retries a request for a short time while its coordinator loads. A load from the object store takes longer than Kafka's from a local disk,
 * and would use up the retries of clients such as KafkaJS and librdkafka. Thread-safe.
 *
 * @param isArriving whether this broker is still opening the partition of the request's group
 */
record LoadRetries(Scheduler scheduler, Predicate<KafkaRequest> isArriving, RequestHandler next)
        implements RequestHandler {
    static final long BACKOFF_MS = 50;

    @Override
    public void handle(KafkaRequest request) {
        attempt(request, ShortWaits.MAX_WAIT_MS);
    }

    private void attempt(KafkaRequest request, long leftMs) {
        boolean wasArriving = isArriving.test(request);
        next.handle(new DelegatingRequest(request) {
            @Override
            public void respond(AbstractResponse response) {
                var errors = response.errorCounts().keySet();
                if (leftMs > 0
                        && (errors.contains(Errors.COORDINATOR_LOAD_IN_PROGRESS)
                                || (wasArriving && errors.contains(Errors.NOT_COORDINATOR)))) {
                    scheduler.schedule(BACKOFF_MS, () -> retry(request, leftMs - BACKOFF_MS));
                } else {
                    request.respond(response);
                }
            }
        });
    }

    private void retry(KafkaRequest request, long leftMs) {
        CompletableFuture.runAsync(() -> attempt(request, leftMs), request::runOnEventLoop)
                .exceptionally(error -> {
                    AsyncResponses.fail(request, error);
                    return null;
                });
    }
}
