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
    private static final long REJECTED_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long ACCEPTED_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long SILENT_NS = TimeUnit.SECONDS.toNanos(1);

    private final Clock clock;
    private final RegistryClients clients = new RegistryClients(TIMEOUT);
    private final ExecutorService lookupExecutor = Threads.pool("freshet-schema-checks", THREADS, MAX_WAITING);
    private final Map<LookupKey, LookupResult> results = new ConcurrentHashMap<>();
    private final KeyedLimit<SchemaSource> lookups = new KeyedLimit<>(MAX_WAITING_PER_REGISTRY);
    private final AtomicLong schemaCharacters = new AtomicLong();

    private record LookupKey(SchemaSource registry, String subject, SchemaId id) {}

    /**
     * @param problem null if the schema belongs to the subject
     * @param reader decodes the bytes after the ID; null if there is a problem
     * @param isSilent whether the registry did not respond, in which case {@code problem} is the cause
     * @param untilNs when the result expires; null while a lookup is in progress
     */
    private record LookupResult(
            @Nullable String problem,
            @Nullable Function<byte[], JsonNode> reader,
            boolean isSilent,
            @Nullable Long untilNs) {}

    /** While the registry is asked. */
    private static final LookupResult PENDING =
            new LookupResult("the schema registry lookup is in progress", null, true, null);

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
        LookupKey key = new LookupKey(rule.registry(), rule.subject(), id);
        LookupResult result = results.get(key);
        if (result == null || (result.untilNs != null && clock.nanoTime() - result.untilNs >= 0)) {
            query(key, result);
            result = meanwhile(result);
        }
        if (result.isSilent) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Cannot yet verify that schema " + key.id + " belongs to subject " + rule.subject() + " ("
                            + result.problem + "). Nothing was appended; retry the request");
        }
        return result.reader == null || !rule.isDecoded() ? result.problem : unreadable(result.reader, key, bytes);
    }

    private static @Nullable String unreadable(Function<byte[], JsonNode> reader, LookupKey key, ByteBuffer bytes) {
        byte[] rest = new byte[bytes.remaining() - key.id.sizeBytes()];
        bytes.duplicate().position(bytes.position() + key.id.sizeBytes()).get(rest);
        try {
            JsonNode read = reader.apply(rest);
            return read.isMissingNode() ? "The data is empty after the schema ID" : null;
        } catch (RuntimeException e) {
            return "The data cannot be decoded with schema " + key.id + ": " + e.getMessage();
        }
    }

    /** What applies during a lookup. */
    private static LookupResult meanwhile(@Nullable LookupResult before) {
        return before == null || before.reader == null ? PENDING : new LookupResult(null, before.reader, false, null);
    }

    /** Lets a later record start the lookup again. */
    private void abandon(LookupKey key, LookupResult pending, @Nullable LookupResult before) {
        if (before == null) {
            results.remove(key, pending);
        } else {
            results.replace(key, pending, before);
        }
    }

    private void query(LookupKey key, @Nullable LookupResult before) {
        if (results.size() >= REMEMBERED) {
            schemaCharacters.set(0);
            results.clear();
        }
        LookupResult pending = meanwhile(before);
        boolean isFirst =
                before == null ? results.putIfAbsent(key, pending) == null : results.replace(key, before, pending);
        if (!isFirst) {
            return;
        }
        if (!lookups.tryAcquire(key.registry)) {
            abandon(key, pending, before);
            return;
        }
        try {
            lookupExecutor.execute(() -> {
                try {
                    results.put(key, lookUp(key, pending.reader));
                } finally {
                    lookups.release(key.registry);
                }
            });
        } catch (RejectedExecutionException e) {
            lookups.release(key.registry);
            abandon(key, pending, before);
        }
    }

    /** @param known the reader of a schema that was accepted before */
    private LookupResult lookUp(LookupKey key, @Nullable Function<byte[], JsonNode> known) {
        try {
            SchemaRegistry registry = clients.of(key.registry);
            if (!registry.isRegisteredUnder(key.id, key.subject)) {
                return rejected("Schema " + key.id + " is not registered under subject " + key.subject);
            }
            if (known != null) {
                return accepted(known);
            }
            RegisteredSchema schema = registry.byId(key.id, key.subject);
            if (schemaCharacters.addAndGet(schema.length()) > REMEMBERED_CHARACTERS) {
                results.values().removeIf(old -> old.reader != null);
                schemaCharacters.set(schema.length());
            }
            return accepted(
                    SchemaTexts.reader(schema, TextBudget::forValidation).reader());
        } catch (FreshetException e) {
            if (known != null && e.kind() != ErrorKind.INVALID) {
                return accepted(known);
            }
            return e.kind() == ErrorKind.INVALID
                    ? rejected(String.valueOf(e.getMessage()))
                    : new LookupResult(String.valueOf(e.getMessage()), null, true, clock.nanoTime() + SILENT_NS);
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            return rejected("The schema cannot be parsed: " + e.getMessage());
        }
    }

    private LookupResult accepted(Function<byte[], JsonNode> reader) {
        return new LookupResult(null, reader, false, clock.nanoTime() + ACCEPTED_NS);
    }

    private LookupResult rejected(String why) {
        return new LookupResult(why, null, false, clock.nanoTime() + REJECTED_NS);
    }
}
