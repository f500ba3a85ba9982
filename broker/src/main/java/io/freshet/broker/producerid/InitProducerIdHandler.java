// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.producerid;

import io.freshet.broker.api.AsyncResponses;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;

/** Assigns a producer id and epoch. An idempotent producer gets a new id; a transactional producer gets both from its coordinator. */
public final class InitProducerIdHandler implements RequestHandler {
    private final ProducerIds ids;
    private final Transactional transactional;

    /** Handles requests with a non-empty transactional id. */
    @FunctionalInterface
    public interface Transactional {
        /** @param expected what the producer knows of itself, if it goes on after an error */
        CompletableFuture<InitProducerIdResponseData> init(
                KafkaRequest request, InitProducerIdRequest body, Optional<ProducerIdAndEpoch> expected);
    }

    public InitProducerIdHandler(ProducerIds ids, Transactional transactional) {
        this.ids = ids;
        this.transactional = transactional;
    }

    @Override
    public void handle(KafkaRequest request) {
        InitProducerIdRequest body = (InitProducerIdRequest) request.body();
        String transactionalId = body.data().transactionalId();
        if (transactionalId != null && transactionalId.isEmpty()) {
            throw new InvalidRequestException("transactional.id must not be empty");
        }
        Optional<ProducerIdAndEpoch> expected = expected(body.data());
        AsyncResponses.whenDone(
                request,
                transactionalId == null
                        ? ids.take()
                                .thenApply(id -> new InitProducerIdResponseData()
                                        .setProducerId(id)
                                        .setProducerEpoch((short) 0))
                        : transactional.init(request, body, expected),
                InitProducerIdResponse::new);
    }

    private static Optional<ProducerIdAndEpoch> expected(InitProducerIdRequestData body) {
        boolean hasId = body.producerId() != RecordBatch.NO_PRODUCER_ID;
        boolean hasEpoch = body.producerEpoch() != RecordBatch.NO_PRODUCER_EPOCH;
        if (hasId != hasEpoch) {
            throw new InvalidRequestException("Producer id " + body.producerId() + " and epoch " + body.producerEpoch()
                    + " must either both be set or both be unset");
        }
        return hasId ? Optional.of(new ProducerIdAndEpoch(body.producerId(), body.producerEpoch())) : Optional.empty();
    }
}
