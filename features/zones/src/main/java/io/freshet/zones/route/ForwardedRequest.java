// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.route;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.KafkaRequest;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * A request that a proxy has authorized, as the owner receives it: API key (int16), version (int16) and Kafka's request body. The
 * response is Kafka's response body. It has no connection, records or caller.
 */
record ForwardedRequest(
        @Override RequestHeader header, @Override AbstractRequest body, CompletableFuture<ByteBuffer> response)
        implements KafkaRequest {
    private static final String NAME = "zone-proxy";

    static ByteBuffer encode(ApiMessage body, short version) {
        ByteBuffer bytes = MessageUtil.toByteBufferAccessor(body, version).buffer();
        return ByteBuffer.allocate(2 * Short.BYTES + bytes.remaining())
                .putShort(body.apiKey())
                .putShort(version)
                .put(bytes)
                .flip();
    }

    static ForwardedRequest decode(ByteBuffer bytes) {
        ApiKeys api = ApiKeys.forId(bytes.getShort());
        short version = bytes.getShort();
        if (!LeaderApi.ALL.contains(api) || !api.isVersionSupported(version)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Cannot serve a forwarded " + api + " request with version " + version + "; upgrade this broker");
        }
        return new ForwardedRequest(
                new RequestHeader(api, version, NAME, 0),
                AbstractRequest.parseRequest(api, version, new ByteBufferAccessor(bytes)).request,
                new CompletableFuture<>());
    }

    @Override
    public void respond(AbstractResponse result) {
        response.complete(MessageUtil.toByteBufferAccessor(result.data(), header.apiVersion())
                .buffer());
    }

    @Override
    public void disconnect(String reason) {
        response.completeExceptionally(new FreshetException(ErrorKind.UNAVAILABLE, reason));
    }

    @Override
    public KafkaPrincipal principal() {
        return KafkaPrincipal.ANONYMOUS;
    }

    @Override
    public InetAddress clientAddress() {
        return InetAddress.getLoopbackAddress();
    }

    @Override
    public String listenerName() {
        return "";
    }

    @Override
    public String connectionId() {
        return NAME;
    }

    @Override
    public RequestContext context() {
        throw unsupported();
    }

    @Override
    public long receivedNanos() {
        throw unsupported();
    }

    @Override
    public SharedBytes retainedPart(ByteBuffer part) {
        throw unsupported();
    }

    @Override
    public void respondNothing(CompletableFuture<?> effect) {
        throw unsupported();
    }

    @Override
    public void pause(long ms) {
        throw unsupported();
    }

    @Override
    public void whenDisconnected(Runnable action) {
        throw unsupported();
    }

    private FreshetException unsupported() {
        return new FreshetException(
                ErrorKind.INTERNAL, "A forwarded " + header.apiKey() + " request has no connection");
    }
}
