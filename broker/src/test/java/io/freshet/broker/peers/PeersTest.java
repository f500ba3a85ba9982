// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.junit.jupiter.api.Test;

class PeersTest {
    @Test
    void rejectedRequestSuggestsAnUpgrade() {
        assertThatThrownBy(() -> Peers.read(new EnvelopeResponse(Errors.INVALID_REQUEST), 3, String.class))
                .hasMessageContainingAll("Broker 3", "upgrade it if it runs an earlier release");
    }

    @Test
    void otherErrorsReferToTheLog() {
        assertThatThrownBy(() -> Peers.read(new EnvelopeResponse(Errors.UNKNOWN_SERVER_ERROR), 3, String.class))
                .hasMessage("Broker 3 returned error UNKNOWN_SERVER_ERROR; check its log");
    }
}
