// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.Replies;
import io.freshet.broker.api.Rights;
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

/** Serves ENVELOPE requests: other brokers' questions, which the {@link ApiRouter} has authorized, and operators' commands. */
public record QuestionApi(QuestionRouter questions, Rights rights) {
    static final int MAX_COMMAND_BYTES = 256 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(QuestionApi.class);

    public void register(ApiRouter router) {
        router.registerUnlisted(ApiKeys.ENVELOPE, this::handle);
    }

    private void handle(KafkaRequest request) {
        EnvelopeRequest envelope = (EnvelopeRequest) request.body();
        CompletableFuture<Object> result = EnvelopeProtocol.OPERATOR_COMMAND.matches(envelope)
                ? run(request, EnvelopeProtocol.OPERATOR_COMMAND.unwrap(envelope))
                : questions.answer(Question.decode(envelope.requestData(), Question.class));
        Replies.whenDone(
                request, result, value -> new EnvelopeResponse(ByteBuffer.wrap(Question.encode(value)), Errors.NONE));
    }

    private CompletableFuture<Object> run(KafkaRequest request, ByteBuffer command) {
        return CompletableFuture.completedFuture(command)
                .thenCompose(bytes -> questions.run(request, rights, parse(bytes)))
                .handle((result, error) -> error == null ? new CommandResponse(result, null, "") : failure(error));
    }

    private static Question parse(ByteBuffer command) {
        if (command.remaining() > MAX_COMMAND_BYTES) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The command has " + command.remaining() + " bytes, and the maximum is " + MAX_COMMAND_BYTES);
        }
        return Question.decode(command, Question.class);
    }

    private static CommandResponse failure(Throwable error) {
        FreshetException known = FreshetException.of(error);
        if (known.kind() == ErrorKind.INTERNAL) {
            LOG.error("Unexpected error while running a command", known);
        }
        return new CommandResponse(null, known.kind(), String.valueOf(known.getMessage()));
    }
}
