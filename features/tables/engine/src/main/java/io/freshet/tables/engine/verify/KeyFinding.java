// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.verify;

import io.freshet.tables.engine.rows.Origin;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** One kind of problem in an upsert table: how many keys have it, and the earliest of them. */
final class KeyFinding {
    private static final int EXAMPLES = 5;

    private final String problem;
    private final TreeSet<Example> examples = new TreeSet<>(Comparator.comparingInt(Example::partition)
            .thenComparingLong(Example::offset)
            .thenComparing(Example::key));
    private final Map<Integer, Long> firstOffsets = new TreeMap<>();
    private long count;

    private record Example(String key, int partition, long offset) {
        String text() {
            return key.replaceAll("[\\p{Cc}\\p{Cf}]", "?") + " (partition " + partition + ", offset " + offset + ")";
        }
    }

    /** @param problem continues a sentence that starts with the count */
    KeyFinding(String problem) {
        this.problem = problem;
    }

    void add(String key, Origin origin) {
        count++;
        firstOffsets.merge(origin.partition(), origin.offset(), Math::min);
        examples.add(new Example(key, origin.partition(), origin.offset()));
        if (examples.size() > EXAMPLES) {
            examples.pollLast();
        }
    }

    /** The minimum offset of each partition that has the problem. */
    Map<Integer, Long> firstOffsets() {
        return firstOffsets;
    }

    void reportTo(List<String> findings) {
        if (count > 0) {
            findings.add(count + " " + problem + ": "
                    + examples.stream().map(Example::text).collect(Collectors.joining(", "))
                    + (count > EXAMPLES ? " and " + (count - EXAMPLES) + " more" : ""));
        }
    }
}
