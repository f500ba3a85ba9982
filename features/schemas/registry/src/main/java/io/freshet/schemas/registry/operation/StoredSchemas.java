// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.operation;

import io.freshet.schemas.registry.format.ParsedSchema;
import io.freshet.schemas.registry.model.Definition;
import io.freshet.schemas.registry.model.SchemaId;

/** Parses schemas that are already registered. */
public final class StoredSchemas {
    private StoredSchemas() {}

    /** @param format the query parameter, or empty for the stored text */
    public static Definition inFormat(Attempt attempt, SchemaId id, String format) {
        Definition schema = attempt.state().schemas().definition(id);
        if (format.isEmpty()) {
            return schema;
        }
        ParsedSchema parsed = parse(attempt, id, schema);
        return schema.withText(attempt.checks().timed(() -> parsed.text(format)));
    }

    static ParsedSchema parse(Attempt attempt, SchemaId id, Definition schema) {
        Checks checks = attempt.checks();
        String key = attempt.state().schemas().meaning(id).fingerprints().text();
        return checks.parsers()
                .cached(key)
                .orElseGet(() -> checks.timed(() -> {
                    References references = new References(attempt.state(), id.context(), schema);
                    return checks.parsers().parse(key, schema, references.texts());
                }));
    }
}
