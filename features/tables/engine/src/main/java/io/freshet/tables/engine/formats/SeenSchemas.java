// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.schemas.api.SchemaId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the schema IDs that the decoders of one table have used. Used by one thread. */
public final class SeenSchemas {
    private final Set<SchemaId> keys = new LinkedHashSet<>();
    private final Set<SchemaId> values = new LinkedHashSet<>();

    void add(boolean isKey, SchemaId id) {
        Set<SchemaId> ids = isKey ? keys : values;
        if (ids.add(id) && ids.size() > SchemaIds.MAX_IDS) {
            ids.remove(ids.iterator().next());
        }
    }

    /** The IDs since the last call. */
    public SchemaIds take() {
        return new SchemaIds(take(keys), take(values));
    }

    private static List<String> take(Set<SchemaId> ids) {
        List<String> texts = ids.stream().map(SchemaId::toString).toList();
        ids.clear();
        return texts;
    }
}
