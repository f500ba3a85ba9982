// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import io.freshet.protocol.ConnectedClient;
import io.freshet.protocol.EnabledApis;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Parses the frames of one connection and stores the information that its client reports about itself. Used by one thread at a time, except
 * for {@link #client}.
 */
final class RequestParser {
    private final EnabledApis apis;
    private final ListenerName listener;
    private final String connectionId;
    private final InetSocketAddress client;
    private final SecurityProtocol protocol;
    private volatile @Nullable KafkaPrincipal principal;
    private boolean tokens;
    private volatile ClientInformation clientInformation = ClientInformation.EMPTY;
    private volatile @Nullable String clientId;

    RequestParser(
            EnabledApis apis,
            String listener,
            SecurityProtocol protocol,
            String connectionId,
            InetSocketAddress client) {
        this.apis = apis;
        this.listener = new ListenerName(listener);
        this.protocol = protocol;
        this.connectionId = connectionId;
        this.client = client;
    }

    /** From now on frames are bare SASL tokens, as clients send them after version 0 of SaslHandshake, or requests again. */
    void expectTokens(boolean areTokens) {
        tokens = areTokens;
    }

    /** From now on requests come from {@code client}. To be called before the first one. */
    void identified(KafkaPrincipal client) {
        principal = client;
    }

    /** What is known of the client by now. Any thread. */
    ConnectedClient client(ConnectedClient.@Nullable Waits waits) {
        KafkaPrincipal user = principal;
        String id = clientId;
        ClientInformation reported = clientInformation;
        return new ConnectedClient(
                client.getAddress().getHostAddress(),
                listener.value(),
                user == null ? "" : user.toString(),
                id == null ? "" : id,
                reported.softwareName(),
                reported.softwareVersion(),
                waits);
    }

    /** A request and the context that it came in. */
    record Parsed(RequestContext context, AbstractRequest body) {}

    /** The heap that the request in {@code bytes} needs; see {@link RequestCost#of}. */
    long cost(ByteBuffer bytes, long maxBytes) {
        return tokens ? 0 : RequestCost.of(bytes, maxBytes);
    }

    /** Throws a RuntimeException on bytes that are no request which this server takes. */
    Parsed parse(ByteBuffer bytes) {
        if (tokens) {
            RequestHeader header = new RequestHeader(ApiKeys.SASL_AUTHENTICATE, (short) 0, "", 0);
            return new Parsed(new TokenContext(context(header)), TokenContext.request(bytes));
        }
        RequestHeader header = RequestHeader.parse(bytes);
        if (header.apiKey() != ApiKeys.API_VERSIONS && !apis.isEnabled(header.apiKey(), header.apiVersion())) {
            throw new InvalidRequestException(
                    "API " + header.apiKey() + " version " + header.apiVersion() + " is not supported");
        }
        if (clientId == null) {
            clientId = header.clientId();
        }
        RequestContext context = context(header);
        AbstractRequest body = context.parseRequest(bytes).request;
        if (body instanceof ApiVersionsRequest versions
                && !versions.hasUnsupportedRequestVersion()
                && versions.isValid()) {
            clientInformation = new ClientInformation(
                    versions.data().clientSoftwareName(), versions.data().clientSoftwareVersion());
        }
        return new Parsed(context, body);
    }

    private RequestContext context(RequestHeader header) {
        KafkaPrincipal sender = principal;
        if (sender == null) {
            throw new IllegalStateException("Received a request before the client's principal was known");
        }
        return new RequestContext(
                header,
                connectionId,
                client.getAddress(),
                Optional.of(client.getPort()),
                sender,
                listener,
                protocol,
                clientInformation,
                false);
    }
}
