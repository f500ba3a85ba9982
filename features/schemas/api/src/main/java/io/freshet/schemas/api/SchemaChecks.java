// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

import io.freshet.common.runtime.OnDemandLibraries;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Validates produced records against a schema registry. It never blocks: unknown schemas are fetched in the background. Loaded by
 * ServiceLoader. Thread-safe.
 */
public interface SchemaChecks {
    static SchemaChecks load() {
        return OnDemandLibraries.load(SchemaChecks.class, "validate records against schemas");
    }

    /**
     * Validates a key or value.
     *
     * @param bytes read from their position, starting with the {@link SchemaId}; not modified
     * @return null if it is valid, otherwise the reason
     * @throws io.freshet.common.FreshetException UNAVAILABLE if the result is not known yet; the caller should retry shortly
     */
    @Nullable
    String problem(Rule rule, ByteBuffer bytes);

    /**
     * What is wanted.
     *
     * @param subject that the schema must belong to
     * @param isDecoded whether the bytes must be readable by it, too
     */
    record Rule(SchemaSource registry, String subject, boolean isDecoded) {}
}
