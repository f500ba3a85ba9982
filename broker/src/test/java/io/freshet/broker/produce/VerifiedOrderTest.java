// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class VerifiedOrderTest {
    private final Map<String, CompletableFuture<VerificationResult>> verifications = new HashMap<>();
    private final List<String> requested = new ArrayList<>();
    private final List<String> served = new ArrayList<>();

    /** Requests are named by connection and number; those in {@code verifications} have to wait. */
    private final VerifiedOrder<String> order =
            new VerifiedOrder<>(request -> request.substring(0, 1), this::verify, (request, verified) -> {
                served.add(request);
            });

    private Optional<CompletableFuture<VerificationResult>> verify(String request) {
        requested.add(request);
        return Optional.ofNullable(verifications.get(request));
    }

    @Test
    void whatNeedsNoVerificationIsServedAtOnce() {
        order.handle("a1");
        order.handle("a2");
        assertThat(served).containsExactly("a1", "a2");
    }

    @Test
    void requestsBehindAWaitingOneKeepTheirPlaceAndOtherConnectionsGoOn() {
        verifications.put("a1", new CompletableFuture<>());
        verifications.put("a3", new CompletableFuture<>());
        List.of("a1", "a2", "a3", "a4", "b1").forEach(order::handle);
        assertThat(served).containsExactly("b1");
        assertThat(requested).as("all verifications begin at once").containsExactly("a1", "a2", "a3", "a4", "b1");

        verifications.get("a1").complete(VerificationResult.NOT_NEEDED);
        assertThat(served).containsExactly("b1", "a1", "a2");

        verifications.get("a3").complete(VerificationResult.NOT_NEEDED);
        order.handle("a5");
        assertThat(served).containsExactly("b1", "a1", "a2", "a3", "a4", "a5");
    }

    @Test
    void aRequestThatIsVerifiedFirstDoesNotOvertake() {
        verifications.put("a1", new CompletableFuture<>());
        verifications.put("a2", new CompletableFuture<>());
        List.of("a1", "a2").forEach(order::handle);
        verifications.get("a2").complete(VerificationResult.NOT_NEEDED);
        assertThat(served).isEmpty();
        verifications.get("a1").complete(VerificationResult.NOT_NEEDED);
        assertThat(served).containsExactly("a1", "a2");
    }

    @Test
    void aLongQueueOfCompletedVerificationsDoesNotOverflowTheStack() {
        verifications.put("a1", new CompletableFuture<>());
        verifications.put("a2", CompletableFuture.completedFuture(VerificationResult.NOT_NEEDED));
        order.handle("a1");
        Collections.nCopies(20_000, "a2").forEach(order::handle);
        verifications.get("a1").complete(VerificationResult.NOT_NEEDED);
        assertThat(served).hasSize(20_001);
    }
}
