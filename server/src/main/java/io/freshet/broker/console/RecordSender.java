// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.console;

import io.freshet.broker.api.Audit;
import io.freshet.broker.http.Viewer;
import io.freshet.broker.peers.Question;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** Writes single records for users of the console who may write to the topic, by a Kafka client of this broker. */
public final class RecordSender implements AutoCloseable {
    private static final int PATIENCE_MS = 15_000;
    private static final int MOST_WAITING = 16;
    private static final int SCHEMA_PREFIX_BYTES = 5;

    private final Supplier<Map<String, Object>> clients;
    private final ExecutorService thread = Threads.pool("freshet-console-send", 1, MOST_WAITING);

    /** @param clients settings with which a Kafka client reaches this cluster now */
    public RecordSender(Supplier<Map<String, Object>> clients) {
        this.clients = clients;
    }

    /**
     * A record as the console sends it.
     *
     * @param partition null leaves it to the key
     */
    record Given(
            @Nullable Integer partition,
            @Nullable Part key,
            @Nullable Part value,
            @Nullable List<GivenHeader> headers) {}

    /** @param value null stands for null */
    record GivenHeader(@Nullable String name, @Nullable Part value) {}

    /**
     * Bytes as text, or in Base64.
     *
     * @param schemaId of a registry, which goes before a text that has a schema; else null
     */
    record Part(
            @Nullable String text,
            @Nullable String base64,
            @Nullable Integer schemaId) {
        byte[] bytes() {
            if (base64 != null) {
                try {
                    return Base64.getDecoder().decode(base64.strip());
                } catch (IllegalArgumentException e) {
                    throw new FreshetException(ErrorKind.INVALID, "Invalid Base64: " + e.getMessage(), e);
                }
            }
            byte[] plain = (text == null ? "" : text).getBytes(StandardCharsets.UTF_8);
            return schemaId == null
                    ? plain
                    : ByteBuffer.allocate(SCHEMA_PREFIX_BYTES + plain.length)
                            .put((byte) 0)
                            .putInt(schemaId)
                            .put(plain)
                            .array();
        }
    }

    /** Where the record is now. */
    record Sent(int partition, long offset) {}

    /** The route has authorized the viewer. Fails with DENIED for an internal topic, INVALID for a malformed record, UNAVAILABLE if it may not have been written. */
    CompletableFuture<Sent> send(String topic, byte[] json, Viewer viewer) {

        if (Topic.isInternal(topic)) {
            throw new FreshetException(ErrorKind.DENIED, topic + " is an internal topic; only brokers can write to it");
        }
        ProducerRecord<byte[], byte[]> record = record(topic, Question.decode(ByteBuffer.wrap(json), Given.class));
        return CompletableFuture.supplyAsync(() -> send(record), thread)
                .thenCompose(answer -> answer)
                .thenApply(sent -> {
                    if (viewer.caller() != null) {
                        Audit.changed(
                                viewer.caller(),
                                "wrote a record to " + topic + "-" + sent.partition + " at offset " + sent.offset);
                    }
                    return sent;
                });
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, Given given) {
        List<Header> headers = new ArrayList<>();
        for (GivenHeader header : given.headers == null ? List.<GivenHeader>of() : given.headers) {
            if (header.name == null) {
                throw new FreshetException(ErrorKind.INVALID, "Every header must have a name");
            }
            headers.add(new RecordHeader(header.name, bytes(header.value)));
        }
        return new ProducerRecord<>(topic, given.partition, bytes(given.key), bytes(given.value), headers);
    }

    private static byte @Nullable [] bytes(@Nullable Part part) {
        return part == null ? null : part.bytes();
    }

    /** A client for each record: people send few, and an idle one would keep threads and connections. Looking for the topic blocks. */
    private CompletableFuture<Sent> send(ProducerRecord<byte[], byte[]> record) {
        Map<String, Object> settings = new HashMap<>(clients.get());
        settings.put("client.id", "freshet-console");
        settings.put("max.block.ms", PATIENCE_MS);
        settings.put("request.timeout.ms", PATIENCE_MS / 2);
        settings.put("delivery.timeout.ms", PATIENCE_MS);
        settings.put("linger.ms", 0);
        CompletableFuture<Sent> sent = new CompletableFuture<>();
        KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        try {
            producer.send(record, (written, error) -> {
                if (error == null) {
                    sent.complete(new Sent(written.partition(), written.offset()));
                } else {
                    sent.completeExceptionally(refusal(error));
                }
            });
        } catch (KafkaException | IllegalArgumentException e) {
            sent.completeExceptionally(refusal(e));
        }
        return sent.whenCompleteAsync((answer, error) -> producer.close(Duration.ofSeconds(1)), thread);
    }

    private static FreshetException refusal(Exception error) {
        return error instanceof RetriableException
                ? new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The record was not acknowledged before the timeout; check whether it was "
                                + "written before you retry (" + error.getMessage()
                                + ")",
                        error)
                : new FreshetException(ErrorKind.INVALID, "The record was rejected: " + error.getMessage(), error);
    }

    @Override
    public void close() {
        Threads.stop(thread, Duration.ofSeconds(5));
    }
}
