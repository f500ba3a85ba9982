// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.controller;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.protocol.KafkaRequest;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;

/**
 * Unwraps the metadata commands of other nodes from envelopes. Envelopes from Kafka's own brokers contain a client request and are rejected
 * when the command is decoded. Thread-safe.
 */
public final class EnvelopeApi {
    private final BiFunction<KafkaRequest, ByteBuffer, CompletableFuture<ByteBuffer>> commands;

    /** @param commands handles an encoded command, whose bytes stay valid until the future completes; never blocks */
    public EnvelopeApi(Function<ByteBuffer, CompletableFuture<ByteBuffer>> commands) {
        this((request, command) -> commands.apply(command));
    }

    /** @param commands also receives the request that carried the command */
    public EnvelopeApi(BiFunction<KafkaRequest, ByteBuffer, CompletableFuture<ByteBuffer>> commands) {
        this.commands = commands;
    }

    /** Adds ENVELOPE to the router of a controller listener. */
    public void register(ApiRouter router) {
        router.register(ApiKeys.ENVELOPE, this::handle);
    }

    private void handle(KafkaRequest request) {
        EnvelopeRequest envelope = (EnvelopeRequest) request.body();
        AsyncResponses.whenDone(
                request,
                commands.apply(request, envelope.requestData()),
                response -> new EnvelopeResponse(response, Errors.NONE));
    }
}
