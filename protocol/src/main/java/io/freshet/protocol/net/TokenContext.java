// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;

/** The context of a raw SASL token that arrived without a request header. Its response is sent in the same way. */
final class TokenContext extends RequestContext {
    TokenContext(RequestContext like) {
        super(
                like.header,
                like.connectionId,
                like.clientAddress,
                Optional.empty(),
                like.principal,
                like.listenerName,
                like.securityProtocol,
                like.clientInformation,
                false);
    }

    static AbstractRequest request(ByteBuffer token) {
        byte[] bytes = new byte[token.remaining()];
        token.get(bytes);
        return new SaslAuthenticateRequest(new SaslAuthenticateRequestData().setAuthBytes(bytes), (short) 0);
    }

    @Override
    public Send buildResponseSend(AbstractResponse response) {
        return ByteBufferSend.sizePrefixed(ByteBuffer.wrap(((SaslAuthenticateResponse) response).saslAuthBytes()));
    }
}
