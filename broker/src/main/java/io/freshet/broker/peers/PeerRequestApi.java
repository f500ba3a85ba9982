// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.Permissions;
import io.freshet.common.BoundedResponse;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.protocol.KafkaRequest;
import io.freshet.rpc.EnvelopeProtocol;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles ENVELOPE requests: peer requests from other brokers, which the {@link ApiRouter} has authorized, and operators' commands. */
public record PeerRequestApi(PeerRequestRouter peerRequests, Permissions permissions) {
    static final int MAX_COMMAND_BYTES = 256 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(PeerRequestApi.class);

    public void register(ApiRouter router) {
        router.registerUnlisted(ApiKeys.ENVELOPE, this::handle);
    }

    private void handle(KafkaRequest request) {
        EnvelopeRequest envelope = (EnvelopeRequest) request.body();
        if (EnvelopeProtocol.OPERATOR_COMMAND.matches(envelope)) {
            AsyncResponses.whenDone(
                    request,
                    run(request, EnvelopeProtocol.OPERATOR_COMMAND.unwrap(envelope)),
                    value -> response(value, 0));
        } else {
            PeerRequest query = PeerRequest.decode(envelope.requestData(), PeerRequest.class);
            AsyncResponses.whenDone(
                    request, peerRequests.handle(query), value -> response(value, query.maxResponseBytes()));
        }
    }

    private static EnvelopeResponse response(Object value, int maxBytes) {
        try {
            byte[] json = maxBytes > 0
                    ? PeerRequest.encode(value, Math.min(maxBytes, BoundedResponse.MAX_BYTES))
                    : PeerRequest.encode(value);
            return new EnvelopeResponse(ByteBuffer.wrap(json), Errors.NONE);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            return new EnvelopeResponse(Errors.MESSAGE_TOO_LARGE);
        }
    }

    private CompletableFuture<Object> run(KafkaRequest request, ByteBuffer command) {
        return CompletableFuture.completedFuture(command)
                .thenCompose(bytes -> peerRequests.run(request, permissions, parse(bytes)))
                .handle((result, error) -> error == null ? new CommandResponse(result, null, "") : failure(error));
    }

    private static PeerRequest parse(ByteBuffer command) {
        if (command.remaining() > MAX_COMMAND_BYTES) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The command has " + command.remaining() + " bytes, and the maximum is " + MAX_COMMAND_BYTES);
        }
        return PeerRequest.decode(command, PeerRequest.class);
    }

    private static CommandResponse failure(Throwable error) {
        FreshetException known = FreshetException.of(error);
        if (known.kind() == ErrorKind.INTERNAL) {
            LOG.error("Unexpected error while running a command", known);
        }
        return new CommandResponse(null, known.kind(), String.valueOf(known.getMessage()));
    }
}
