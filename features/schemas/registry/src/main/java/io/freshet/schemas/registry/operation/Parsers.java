// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.registry.format.ParsedSchema;
import io.freshet.schemas.registry.format.SchemaFormat;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.SchemaType;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Parses schemas, and caches the most recently used ones. Thread-safe. */
public final class Parsers {
    /** Characters of schemas and their references. A parsed schema takes about 20 times as many bytes. */
    private static final long CACHE_LENGTH = 2 << 20;

    private static final int MIN_ENTRY_LENGTH = 512;

    private final Function<SchemaType, SchemaFormat> formats;
    private final Map<String, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);
    private long length;

    private record Cached(ParsedSchema schema, long length) {}

    public Parsers(Function<SchemaType, SchemaFormat> formats) {
        this.formats = formats;
    }

    /**
     * Returns an {@link InvalidSchema} if the format rejects the schema.
     *
     * @param key the fingerprint of the exact text and its references
     */
    ParsedSchema parse(String key, Definition definition, List<Reference> references) {
        Optional<ParsedSchema> cached = cached(key);
        if (cached.isPresent()) {
            return cached.get();
        }
        ParsedSchema schema;
        try {
            schema = formats.apply(definition.type()).parse(definition.text(), references);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            schema = InvalidSchema.of(definition, references, String.valueOf(e.getMessage()));
        }
        long referenced = references.stream()
                .mapToLong(reference -> reference.text().length())
                .sum();
        add(key, new Cached(schema, MIN_ENTRY_LENGTH + definition.text().length() + referenced));
        return schema;
    }

    synchronized Optional<ParsedSchema> cached(String key) {
        return Optional.ofNullable(cache.get(key)).map(Cached::schema);
    }

    private synchronized void add(String key, Cached entry) {
        if (entry.length() > CACHE_LENGTH || cache.putIfAbsent(key, entry) != null) {
            return;
        }
        length += entry.length();
        Iterator<Cached> oldestFirst = cache.values().iterator();
        while (length > CACHE_LENGTH) {
            length -= oldestFirst.next().length();
            oldestFirst.remove();
        }
    }
}
