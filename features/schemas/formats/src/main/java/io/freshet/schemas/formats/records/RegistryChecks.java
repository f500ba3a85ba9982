// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.KeyedLimit;
import io.freshet.common.runtime.Threads;
import io.freshet.schemas.api.SchemaChecks;
import io.freshet.schemas.api.SchemaChecks.Rule;
import io.freshet.schemas.api.SchemaId;
import io.freshet.schemas.api.SchemaSource;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.TextBudget;
import io.freshet.schemas.formats.client.SchemaRegistry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates records with cached lookups. A version can be deleted, so a successful lookup is repeated in the background, and
 * applies until the registry contradicts it. A failed one is repeated after a while.
 */
public final class RegistryChecks implements SchemaChecks {
    private static final int THREADS = 2;
    private static final int MAX_WAITING = 1_000;
    /** Keeps an unresponsive registry from filling the queue that all topics share. */
    private static final int MAX_WAITING_PER_REGISTRY = 8;

    private static final int REMEMBERED = 10_000;
    private static final long REMEMBERED_CHARACTERS = 16 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long REFUSED_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long ACCEPTED_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long SILENT_NS = TimeUnit.SECONDS.toNanos(1);

    private final Clock clock;
    private final RegistryClients clients = new RegistryClients(TIMEOUT);
    private final ExecutorService questions = Threads.pool("freshet-schema-checks", THREADS, MAX_WAITING);
    private final Map<Question, Answer> answers = new ConcurrentHashMap<>();
    private final KeyedLimit<SchemaSource> lookups = new KeyedLimit<>(MAX_WAITING_PER_REGISTRY);
    private final AtomicLong schemaCharacters = new AtomicLong();

    private record Question(SchemaSource registry, String subject, SchemaId id) {}

    /**
     * @param problem null if the schema is one of the subject's
     * @param reader of what follows the id; null if there is a problem
     * @param isSilent whether the registry has said nothing, and {@code problem} why
     * @param untilNs when it is to be asked again; null while it is being asked
     */
    private record Answer(
            @Nullable String problem,
            @Nullable Function<byte[], JsonNode> reader,
            boolean isSilent,
            @Nullable Long untilNs) {}

    /** While the registry is asked. */
    private static final Answer ASKED = new Answer("the schema registry lookup is in progress", null, true, null);

    public RegistryChecks() {
        this(Clock.system());
    }

    RegistryChecks(Clock clock) {
        this.clock = clock;
    }

    @Override
    public @Nullable String problem(Rule rule, ByteBuffer bytes) {
        SchemaId id = SchemaId.at(bytes);
        if (id == null) {
            return SchemaId.MISSING;
        }
        Question question = new Question(rule.registry(), rule.subject(), id);
        Answer answer = answers.get(question);
        if (answer == null || (answer.untilNs != null && clock.nanoTime() - answer.untilNs >= 0)) {
            ask(question, answer);
            answer = meanwhile(answer);
        }
        if (answer.isSilent) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot yet verify that schema " + question.id + " belongs to subject " + rule.subject() + " ("
                            + answer.problem + "). Nothing was appended; retry the request");
        }
        return answer.reader == null || !rule.isDecoded() ? answer.problem : unreadable(answer.reader, question, bytes);
    }

    private static @Nullable String unreadable(Function<byte[], JsonNode> reader, Question question, ByteBuffer bytes) {
        byte[] rest = new byte[bytes.remaining() - question.id.sizeBytes()];
        bytes.duplicate().position(bytes.position() + question.id.sizeBytes()).get(rest);
        try {
            JsonNode read = reader.apply(rest);
            return read.isMissingNode() ? "The data is empty after the schema ID" : null;
        } catch (RuntimeException e) {
            return "The data cannot be decoded with schema " + question.id + ": " + e.getMessage();
        }
    }

    /** What applies during a lookup. */
    private static Answer meanwhile(@Nullable Answer before) {
        return before == null || before.reader == null ? ASKED : new Answer(null, before.reader, false, null);
    }

    /** Lets a later record start the lookup again. */
    private void abandon(Question question, Answer pending, @Nullable Answer before) {
        if (before == null) {
            answers.remove(question, pending);
        } else {
            answers.replace(question, pending, before);
        }
    }

    private void ask(Question question, @Nullable Answer before) {
        if (answers.size() >= REMEMBERED) {
            schemaCharacters.set(0);
            answers.clear();
        }
        Answer pending = meanwhile(before);
        boolean isFirst = before == null
                ? answers.putIfAbsent(question, pending) == null
                : answers.replace(question, before, pending);
        if (!isFirst) {
            return;
        }
        if (!lookups.tryAcquire(question.registry)) {
            abandon(question, pending, before);
            return;
        }
        try {
            questions.execute(() -> {
                try {
                    answers.put(question, answer(question, pending.reader));
                } finally {
                    lookups.release(question.registry);
                }
            });
        } catch (RejectedExecutionException e) {
            lookups.release(question.registry);
            abandon(question, pending, before);
        }
    }

    /** @param known the reader of a schema that was accepted before */
    private Answer answer(Question question, @Nullable Function<byte[], JsonNode> known) {
        try {
            SchemaRegistry registry = clients.of(question.registry);
            if (!registry.isRegisteredUnder(question.id, question.subject)) {
                return refused("Schema " + question.id + " is not registered under subject " + question.subject);
            }
            if (known != null) {
                return accepted(known);
            }
            RegisteredSchema schema = registry.byId(question.id, question.subject);
            if (schemaCharacters.addAndGet(schema.length()) > REMEMBERED_CHARACTERS) {
                answers.values().removeIf(old -> old.reader != null);
                schemaCharacters.set(schema.length());
            }
            return accepted(
                    SchemaTexts.reader(schema, TextBudget::forValidation).reader());
        } catch (FreshetException e) {
            if (known != null && e.kind() != ErrorKind.INVALID) {
                return accepted(known);
            }
            return e.kind() == ErrorKind.INVALID
                    ? refused(String.valueOf(e.getMessage()))
                    : new Answer(String.valueOf(e.getMessage()), null, true, clock.nanoTime() + SILENT_NS);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            return refused("The schema cannot be parsed: " + e.getMessage());
        }
    }

    private Answer accepted(Function<byte[], JsonNode> reader) {
        return new Answer(null, reader, false, clock.nanoTime() + ACCEPTED_NS);
    }

    private Answer refused(String why) {
        return new Answer(why, null, false, clock.nanoTime() + REFUSED_NS);
    }
}
