// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import io.freshet.protocol.RequestHandler;
import io.freshet.rpc.EnvelopeProtocol;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;

/** The node that a query is for. Any other node rejects the query, so that it never responds in that node's place. */
public record Recipient(String clusterId, int nodeId) {
    /** Kafka's error for a client that has reached another node than it expects. */
    static final Errors WRONG_NODE = Errors.REBOOTSTRAP_REQUIRED;

    public EnvelopeRequest.Builder envelope(PeerRequest request) {
        return new EnvelopeRequest.Builder(ByteBuffer.wrap(PeerRequest.encode(request)), bytes(), new byte[0]);
    }

    /** Envelopes without a recipient pass, because earlier releases and the other protocols do not set one. */
    public RequestHandler guard(RequestHandler envelopes) {
        byte[] own = bytes();
        return request -> {
            EnvelopeRequest envelope = (EnvelopeRequest) request.body();
            byte[] expected = envelope.requestPrincipal();
            if (EnvelopeProtocol.BROKER_QUERY.matches(envelope)
                    && expected != null
                    && expected.length > 0
                    && !Arrays.equals(expected, own)) {
                request.respond(new EnvelopeResponse(WRONG_NODE));
            } else {
                envelopes.handle(request);
            }
        };
    }

    private byte[] bytes() {
        return (clusterId + "/" + nodeId).getBytes(StandardCharsets.UTF_8);
    }
}
