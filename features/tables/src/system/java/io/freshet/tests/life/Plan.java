// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The topic and the table that a life begins with.
 *
 * @param hasKeyColumn whether an upsert table's key is the field {@code user} instead of the record key
 * @param declared the declared types, by path
 * @param mismatchPercent how many JSON values have another kind than their field
 * @param oldRecords the number of records at the beginning that row retention would expire; the first two batches contain them
 */
record Plan(
        long seed,
        Format format,
        int partitions,
        boolean isUpsert,
        boolean hasKeyColumn,
        int formatVersion,
        Map<String, String> declared,
        int mismatchPercent,
        int oldRecords) {
    static final long LAG_MS = 500;

    static Plan draw(long seed, RandomGenerator random) {
        Format format = random.nextInt(100) < 55 ? Format.json : Format.values()[1 + random.nextInt(8) % 5];
        boolean isUpsert = random.nextInt(100) < 40;
        return new Plan(
                seed,
                format,
                1 + random.nextInt(2),
                isUpsert,
                isUpsert && format.hasFields() && random.nextInt(3) == 0,
                random.nextInt(4) == 0 ? 3 : 2,
                format.hasFields() && random.nextBoolean()
                        ? Map.of("at", "timestamptz(s)", "payload", "json")
                        : Map.of(),
                format == Format.json ? 6 * random.nextInt(3) : 0,
                random.nextInt(7));
    }

    String topic() {
        return "life_" + seed;
    }

    String keyColumn() {
        return format.hasFields() ? "_key" : "key";
    }

    Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>(Map.of(
                "retention.ms",
                "-1",
                "table.enable",
                "true",
                "table.lag.ms",
                "" + LAG_MS,
                "table.key.format",
                "string",
                "table.value.format",
                format.name(),
                "table.mode",
                isUpsert ? "upsert" : "append",
                "table.format.version",
                "" + formatVersion));
        if (hasKeyColumn) {
            settings.put("table.key.columns", "user");
        }
        if (!declared.isEmpty()) {
            settings.put(
                    "table.column.types",
                    new TreeMap<>(declared)
                            .entrySet().stream()
                                    .map(type -> type.getKey() + ":" + type.getValue())
                                    .collect(Collectors.joining(",")));
        }
        return settings;
    }
}
