// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** The producers of one life, whose records drift. Not thread-safe. */
final class Traffic {
    static final Duration OLD_AGE = Duration.ofDays(10);
    private static final int KEYS = 9;

    private final Plan plan;
    private final RandomGenerator random;
    private final Lake lake;
    private final Model model;
    private final Values values;
    private final List<Encoder> versions = new ArrayList<>();

    Traffic(Plan plan, RandomGenerator random, Lake lake, Model model) {
        this.plan = plan;
        this.random = random;
        this.lake = lake;
        this.model = model;
        values = new Values(plan, random);
    }

    /** Sends a few records, mostly of a new shape. */
    void send() throws Exception {
        send(true);
    }

    /** @param isPublished false if the table will skip the records */
    void send(boolean isPublished) throws Exception {
        boolean isFirst = versions.isEmpty();
        Shape shape =
                isFirst ? Shape.first(plan, random) : versions.getLast().shape().drift(plan, random);
        int schemaId = plan.format().hasSchema()
                ? lake.register(plan.topic(), new Schemas(shape).registration(plan.format()))
                : 0;
        versions.add(new Encoder(plan.format(), shape, schemaId));
        List<Future<?>> acknowledgements = new ArrayList<>();
        for (int left = random.nextInt(3, 9); left > 0; left--) {
            acknowledgements.add(sendOne(isFirst, isPublished));
        }
        for (Future<?> acknowledgement : acknowledgements) {
            acknowledgement.get();
        }
    }

    private Future<?> sendOne(boolean isFirst, boolean isPublished) throws IOException {
        int kind = isFirst ? 100 : random.nextInt(100);
        String key = "user" + random.nextInt(KEYS);
        if (kind < 5 && plan.format() != Format.raw) {
            return produceBytes(uniqueKey(), MissingNode.getInstance(), Encoder.invalid());
        }
        if (kind < (plan.isUpsert() ? 22 : 8)) {
            return produceBytes(key, NullNode.getInstance(), null);
        }
        Encoder version = random.nextInt(5) == 0 ? versions.get(random.nextInt(versions.size())) : versions.getLast();
        return produce(key, values.draw(version.shape(), partitionOf(key), isPublished), version);
    }

    /** Sends a JSON record with more fields than a table can have columns. */
    void sendWide() throws Exception {
        String key = uniqueKey();
        produce(
                        key,
                        values.draw(versions.getLast().shape().with(Field.WIDE), partitionOf(key), true),
                        versions.getLast())
                .get();
    }

    /** Sends a JSON record whose only flaw is a string in the column {@code at}, which has numbers or times. */
    Sent sendMismatch() throws Exception {
        produce(uniqueKey(), JsonNodeFactory.instance.objectNode().put("at", "never"), versions.getLast())
                .get();
        return model.records().getLast();
    }

    private Future<?> produce(String key, JsonNode value, Encoder encoder) throws IOException {
        if (value instanceof ObjectNode object) {
            int id = model.records().size();
            object.put("id", id).put("user", key).put("shard", 1 + random.nextInt(2));
            if (!object.path("at").isTextual()) {
                object.put("at", 1_767_348_000L + id);
            }
        }
        return produceBytes(key, value, encoder.encode(value));
    }

    private Future<?> produceBytes(String key, JsonNode value, byte @Nullable [] bytes) {
        long timestampMs =
                System.currentTimeMillis() - (model.records().size() < plan.oldRecords() ? OLD_AGE.toMillis() : 0);
        model.add(partitionOf(key), timestampMs, key, value);
        return lake.send(new ProducerRecord<>(
                plan.topic(), partitionOf(key), timestampMs, key.getBytes(StandardCharsets.UTF_8), bytes));
    }

    private String uniqueKey() {
        return "guest" + model.records().size();
    }

    private int partitionOf(String key) {
        return Math.floorMod(key.hashCode(), plan.partitions());
    }
}
