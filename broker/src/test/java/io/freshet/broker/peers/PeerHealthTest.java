// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class PeerHealthTest {
    @Test
    void reportsBrokersThatFailTwoProbesInARow() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        Map<Integer, CompletableFuture<Errors>> responses = new HashMap<>(Map.of(
                1, completedFuture(Errors.INVALID_REQUEST), // an older broker
                2, completedFuture(Errors.CLUSTER_AUTHORIZATION_FAILED),
                3, failedFuture(new FreshetException(ErrorKind.INDETERMINATE, "no response"))));
        PeerHealth health = new PeerHealth("NODES", () -> Set.copyOf(responses.keySet()), responses::get, meters);

        health.check();
        assertThat(health.problems()).isEmpty();

        health.check();
        assertThat(health.problems())
                .satisfiesExactly(
                        problem -> assertThat(problem.what() + problem.advice())
                                .contains("broker 2 denies", "super.users"),
                        problem -> assertThat(problem.what() + problem.advice())
                                .contains("cannot connect to broker 3", "no response"));
        assertThat(meters.get("freshet.peers.unreachable").gauge().value()).isEqualTo(2);

        responses.put(2, completedFuture(Errors.NONE));
        responses.remove(3);
        health.check();
        assertThat(health.problems()).isEmpty();
    }
}
