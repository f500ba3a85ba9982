// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.SchemaId;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.client.Revalidation;
import io.freshet.schemas.formats.client.SchemaRegistry;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.ValueSchema;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** Decodes keys or values that have the ID of their schema in front or in a header, or that all have the latest schema of one subject. */
final class RegistryDecoder implements Decoder {
    /** Bounds the memory of the cache, which starts again when it is full. */
    private static final long MAX_CACHED_CHARACTERS = 16 << 20;

    /** What a cached schema costs beside its text. */
    private static final int ENTRY_CHARACTERS = 1_024;

    /** How long a missing schema counts as missing, so that a run of bad records does not cost a request each. */
    private static final long RECHECK_NS = TimeUnit.SECONDS.toNanos(1);

    private final Clock clock;
    private final Revalidation revalidation;
    private final SchemaRegistry registry;
    private final SchemaReader reader;
    private final Part part;
    private final TypeMapping mapping;
    private final SeenSchemas seen;
    private final Map<SchemaId, Schema> byId = new HashMap<>();
    private long cachedCharacters;
    private @Nullable Schema latest;

    /**
     * The keys or the values of a topic.
     *
     * @param header that may contain the schema ID
     * @param isLatest whether the data has no ID, and uses the latest schema of {@code subject}
     */
    record Part(String subject, String header, boolean isLatest) {
        static Part keys(String topic) {
            return new Part(topic + "-key", SchemaId.KEY_HEADER, false);
        }

        static Part values(String topic, Optional<String> latestOf) {
            return new Part(latestOf.orElse(topic + "-value"), SchemaId.VALUE_HEADER, latestOf.isPresent());
        }

        boolean isKey() {
            return header.equals(SchemaId.KEY_HEADER);
        }
    }

    /**
     * The result of a lookup.
     *
     * @param registered null if the registry did not return it
     * @param decoder null if there is a problem
     */
    private record Schema(
            @Nullable RegisteredSchema registered, @Nullable Decoder decoder, String problem, long fetchedNs) {
        DecodedValue decode(byte[] bytes) {
            if (decoder == null) {
                throw RecordErrors.because(problem);
            }
            return decoder.decode(bytes);
        }
    }

    RegistryDecoder(SchemaRegistry registry, SchemaReader reader, Part part, TypeMapping mapping, SeenSchemas seen) {
        this(registry, reader, part, mapping, seen, Clock.system());
    }

    RegistryDecoder(
            SchemaRegistry registry,
            SchemaReader reader,
            Part part,
            TypeMapping mapping,
            SeenSchemas seen,
            Clock clock) {
        this.clock = clock;
        this.revalidation = new Revalidation(clock);
        this.seen = seen;
        this.registry = registry;
        this.reader = reader;
        this.part = part;
        this.mapping = mapping;
    }

    @Override
    public DecodedValue decode(byte[] bytes, Headers headers) {
        Header header = part.isLatest ? null : headers.lastHeader(part.header);
        return decode(SchemaId.prefixed(header == null ? null : header.value(), bytes));
    }

    @Override
    public DecodedValue decode(byte[] bytes) {
        if (part.isLatest) {
            return decodeWithLatest(bytes);
        }
        SchemaId id = SchemaId.at(ByteBuffer.wrap(bytes));
        if (id == null) {
            throw RecordErrors.because(SchemaId.MISSING);
        }
        Schema schema = cached(id);
        if (schema == null || (schema.registered == null && isDue(schema))) {
            schema = fetch(() -> registry.byId(id, part.subject), null);
            cache(id, schema);
        }
        if (schema.registered != null) { // other IDs may be arbitrary bytes of the record
            seen.add(part.isKey(), id);
        }
        return schema.decode(Arrays.copyOfRange(bytes, id.sizeBytes(), bytes.length));
    }

    @Override
    public List<Supplier<ValueSchema>> schemas(RegisteredSchema schema) {
        if (!schema.type().equals(reader.schemaType())) {
            throw RecordErrors.because(wrongType(schema));
        }
        return reader.schemas(schema, mapping);
    }

    private String wrongType(RegisteredSchema schema) {
        return "The schema has type " + schema.type() + ", not " + reader.schemaType();
    }

    private @Nullable Schema cached(SchemaId id) {
        Schema schema = byId.get(id);
        if (schema != null && schema.registered != null && revalidation.isDue(schema.fetchedNs)) {
            if (!revalidation.isValid(registry, id, part.subject, schema.registered)) {
                byId.remove(id);
                return null;
            }
            byId.put(id, new Schema(schema.registered, schema.decoder, schema.problem, clock.nanoTime()));
        }
        return schema;
    }

    private void cache(SchemaId id, Schema schema) {
        long characters = ENTRY_CHARACTERS + (schema.registered == null ? 0 : schema.registered.length());
        cachedCharacters += characters;
        if (cachedCharacters > MAX_CACHED_CHARACTERS) {
            byId.clear();
            cachedCharacters = characters;
        }
        byId.put(id, schema);
    }

    /** Protobuf and JSON still decode with an outdated schema, so it is refreshed by age as well as after a failure. */
    private DecodedValue decodeWithLatest(byte[] bytes) {
        Schema schema = latest;
        if (schema != null && !isDue(schema)) {
            try {
                return schema.decode(bytes);
            } catch (FreshetException e) {
                if (e.kind() != ErrorKind.INVALID) {
                    throw e;
                }
            }
        }
        Schema previous = schema;
        schema = fetch(() -> registry.latest(part.subject), previous);
        latest = schema;
        return schema.decode(bytes);
    }

    private boolean isDue(Schema schema) {
        return clock.nanoTime() - schema.fetchedNs >= RECHECK_NS;
    }

    /** @param previous its decoder is kept if the schema has not changed */
    private Schema fetch(Supplier<RegisteredSchema> lookup, @Nullable Schema previous) {
        RegisteredSchema registered;
        try {
            registered = lookup.get();
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            return new Schema(null, null, String.valueOf(e.getMessage()), clock.nanoTime());
        }
        if (previous != null && registered.equals(previous.registered)) {
            return new Schema(registered, previous.decoder, previous.problem, clock.nanoTime());
        }
        String problem;
        try {
            if (registered.type().equals(reader.schemaType())) {
                return new Schema(registered, reader.decoder(registered, mapping), "", clock.nanoTime());
            }
            problem = wrongType(registered);
        } catch (FreshetException e) {
            problem = String.valueOf(e.getMessage());
        } catch (RuntimeException | StackOverflowError e) {
            problem = "The schema cannot be mapped to columns: " + e;
        }
        return new Schema(registered, null, problem, clock.nanoTime());
    }
}
