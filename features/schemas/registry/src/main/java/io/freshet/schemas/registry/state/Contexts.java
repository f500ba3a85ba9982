// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.state;

import io.freshet.schemas.registry.model.ErrorCode;
import io.freshet.schemas.registry.model.Limits;
import io.freshet.schemas.registry.model.SchemaId;
import io.freshet.schemas.registry.model.Subject;
import java.util.List;
import java.util.stream.Stream;

/** The contexts, and the maximum ID that each has used or reserved. That ID never decreases, and outlives its context. */
public final class Contexts {
    private final Transaction store;

    Contexts(Transaction store) {
        this.store = store;
    }

    /** The default context always exists, and is the first. */
    public List<String> all() {
        return Stream.concat(
                        Stream.of(Subject.DEFAULT_CONTEXT),
                        store.stream(Keys.of(Keys.CONTEXT)).map(entry -> Keys.fromEnd(entry, 1)))
                .toList();
    }

    void add(String context) {
        String key = Keys.of(Keys.CONTEXT, context);
        if (context.equals(Subject.DEFAULT_CONTEXT) || store.get(key) != null) {
            return;
        }
        if (all().size() >= Limits.CONTEXTS) {
            throw ErrorCode.TOO_LARGE.because(
                    "The registry has " + Limits.CONTEXTS + " contexts, which is the limit. Delete an unused one");
        }
        store.set(key, "");
    }

    public void remove(String context) {
        store.set(Keys.of(Keys.CONTEXT, context), null);
    }

    public int maxId(String context) {
        String value = store.get(Keys.of(Keys.MAX_ID, context));
        return value == null ? 0 : Integer.parseInt(value);
    }

    /** New schemas get greater IDs than this one. */
    public void reserve(SchemaId id) {
        if (id.number() > maxId(id.context())) {
            store.set(Keys.of(Keys.MAX_ID, id.context()), Integer.toString(id.number()));
        }
    }

    /** Above the IDs of all contexts that are not exhausted, because a record carries its ID without the context. */
    public SchemaId nextId(String context) {
        int max = maxId(context);
        if (max == Integer.MAX_VALUE) {
            throw ErrorCode.NOT_PERMITTED.because(
                    "All schema IDs of context '" + context + "' are used or reserved. Use another context");
        }
        int maxOfAll = store.stream(Keys.of(Keys.MAX_ID))
                .mapToInt(entry -> Integer.parseInt(entry.value()))
                .filter(other -> other < Integer.MAX_VALUE)
                .reduce(max, Math::max);
        return new SchemaId(context, maxOfAll + 1);
    }
}
