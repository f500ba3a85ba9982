// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.FakeRequest;
import io.freshet.rpc.EnvelopeProtocol;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.junit.jupiter.api.Test;

class RecipientTest {
    private static final PeerRequest QUERY = PeerRequest.about("health");

    private static Errors send(EnvelopeRequest.Builder envelope) {
        FakeRequest request = new FakeRequest(envelope.build());
        new Recipient("a", 1)
                .guard(passed -> passed.respond(new EnvelopeResponse(Errors.NONE)))
                .handle(request);
        return request.response(EnvelopeResponse.class).error();
    }

    @Test
    void onlyTheRecipientServesAQuery() {
        assertThat(send(new Recipient("a", 1).envelope(QUERY))).isEqualTo(Errors.NONE);
        assertThat(send(new Recipient("a", 2).envelope(QUERY))).isEqualTo(Recipient.WRONG_NODE);
        assertThat(send(new Recipient("b", 1).envelope(QUERY))).isEqualTo(Recipient.WRONG_NODE);
    }

    @Test
    void servesTheQueriesOfAnEarlierRelease() {
        assertThat(send(EnvelopeProtocol.BROKER_QUERY.wrap(PeerRequest.encode(QUERY))))
                .isEqualTo(Errors.NONE);
    }
}
