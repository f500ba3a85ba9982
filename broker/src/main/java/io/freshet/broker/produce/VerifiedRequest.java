// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.api.RequestTimeouts;
import io.freshet.protocol.KafkaRequest;
import org.apache.kafka.common.requests.ProduceRequest;

/** A produce request, with the result of its transaction's verification. */
record VerifiedRequest(KafkaRequest request, VerificationResult verified) {
    ProduceRequest body() {
        return (ProduceRequest) request.body();
    }

    long deadlineNanos() {
        return deadlineNanos(request);
    }

    static long deadlineNanos(KafkaRequest request) {
        int timeoutMs = ((ProduceRequest) request.body()).timeout();
        return request.receivedNanos() + RequestTimeouts.atLeast(timeoutMs) * 1_000_000L;
    }
}
