// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import java.util.HashMap;
import java.util.Map;

/**
 * What a commit of an upsert table does in addition to adding files.
 *
 * @param isTruncating whether it removes all files that the table has when it is committed, including those of a concurrent compaction
 * @param summary properties of its snapshot
 * @param properties of the table; an empty value removes one
 */
public record UpsertEffects(boolean isTruncating, Map<String, String> summary, Map<String, String> properties) {
    public static final UpsertEffects NONE = new UpsertEffects(false, Map.of(), Map.of());

    public UpsertEffects withSummary(String name, String value) {
        Map<String, String> more = new HashMap<>(summary);
        more.put(name, value);
        return new UpsertEffects(isTruncating, more, properties);
    }
}
