// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

import io.freshet.common.runtime.OnDemandLibraries;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Says whether what producers write agrees with a schema registry. Found by ServiceLoader; safe for use by many threads. Never blocks: what is
 * not known yet is asked for in the background.
 */
public interface SchemaChecks {
 static SchemaChecks load() { return OnDemandLibraries.load(SchemaChecks.class, "validate records against schemas"); }

    /**
     * Looks at a key or a value.
     *
     * @param bytes from their position on, with the {@link SchemaId} in front; they are not modified
     * @return null if it agrees, else why not
     * @throws io.freshet.common.FreshetException UNAVAILABLE if that cannot be told yet: ask again soon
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
