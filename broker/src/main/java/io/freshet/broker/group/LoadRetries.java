// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.group;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.api.ShortWaits;
import io.freshet.common.runtime.Scheduler;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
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
        attempt(request, ShortWaits.MAX_WAIT_MS, new AtomicBoolean());
    }

    private void attempt(KafkaRequest request, long leftMs, AtomicBoolean isAbandoned) {
        boolean wasArriving = isArriving.test(request);
        next.handle(new DelegatingRequest(request) {
            @Override
            public void respond(AbstractResponse response) {
                var errors = response.errorCounts().keySet();
                if (leftMs > 0
                        && (errors.contains(Errors.COORDINATOR_LOAD_IN_PROGRESS)
                                || (wasArriving && errors.contains(Errors.NOT_COORDINATOR)))) {
                    if (leftMs == ShortWaits.MAX_WAIT_MS) {
                        request.whenDisconnected(() -> isAbandoned.set(true));
                    }
                    afterBackoff(request, () -> {
                        // An abandoned commit could overwrite a later one from the client's next connection.
                        if (isAbandoned.get()) {
                            request.respond(response);
                        } else {
                            attempt(request, leftMs - BACKOFF_MS, isAbandoned);
                        }
                    });
                } else {
                    request.respond(response);
                }
            }
        });
    }

    private void afterBackoff(KafkaRequest request, Runnable retry) {
        scheduler.schedule(
                BACKOFF_MS,
                () -> CompletableFuture.runAsync(retry, request::runOnEventLoop).exceptionally(error -> {
                    AsyncResponses.fail(request, error);
                    return null;
                }));
    }
}
