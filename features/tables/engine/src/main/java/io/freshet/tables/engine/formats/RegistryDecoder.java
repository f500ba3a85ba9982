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
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** Decodes keys or values that have the ID of their schema in front or in a header. */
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

    /**
     * The keys or the values of a topic.
     *
     * @param header that may contain the schema ID
     */
    record Part(String subject, String header) {
        static Part keys(String topic) {
            return new Part(topic + "-key", SchemaId.KEY_HEADER);
        }

        static Part values(String topic) {
            return new Part(topic + "-value", SchemaId.VALUE_HEADER);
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
        Header header = headers.lastHeader(part.header);
        return decode(SchemaId.prefixed(header == null ? null : header.value(), bytes));
    }

    @Override
    public DecodedValue decode(byte[] bytes) {
        SchemaId id = SchemaId.at(ByteBuffer.wrap(bytes));
        if (id == null) {
            throw RecordErrors.because(SchemaId.MISSING);
        }
        Schema schema = cached(id);
        if (schema == null || (schema.registered == null && isDue(schema))) {
            schema = fetch(id);
            cache(id, schema);
        }
        if (schema.registered != null) { // other IDs may be arbitrary bytes of the record
            seen.add(part.isKey(), id);
        }
        return schema.decode(Arrays.copyOfRange(bytes, id.sizeBytes(), bytes.length));
    }

    @Override
    public List<Supplier<ValueSchema>> schemas(RegisteredSchema schema) {
        return reader.schemas(reader.requireType(schema), mapping);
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

    private boolean isDue(Schema schema) {
        return clock.nanoTime() - schema.fetchedNs >= RECHECK_NS;
    }

    private Schema fetch(SchemaId id) {
        RegisteredSchema registered;
        try {
            registered = registry.byId(id, part.subject);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            return new Schema(null, null, String.valueOf(e.getMessage()), clock.nanoTime());
        }
        try {
            Decoder decoder = reader.decoder(reader.requireType(registered), mapping);
            return new Schema(registered, decoder, "", clock.nanoTime());
        } catch (RuntimeException | StackOverflowError e) {
            return new Schema(registered, null, problem(e), clock.nanoTime());
        }
    }

    /** Why a schema cannot be used, given the failure of its reader. */
    static String problem(Throwable error) {
        return error instanceof FreshetException
                ? String.valueOf(error.getMessage())
                : "The schema cannot be mapped to columns: " + error;
    }
}
