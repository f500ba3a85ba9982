// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.engines;

import io.freshet.tables.engine.catalog.TableName;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The topics of {@link TableEnginesST}. */
enum Topic {
    EVENTS(true, false),
    ACCOUNTS(true, true),
    DEVICES(false, true);

    static final int PARTITIONS = 6;

    /** Otherwise JSON. */
    final boolean isAvro;

    final boolean isUpsert;

    Topic(boolean isAvro, boolean isUpsert) {
        this.isAvro = isAvro;
        this.isUpsert = isUpsert;
    }

    String topic() {
        return name().toLowerCase(Locale.ROOT);
    }

    TableName table() {
        return TableName.ofTopic(topic());
    }

    Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(Map.of(
                "table.enable",
                "true",
                "table.lag.ms",
                "1500",
                "table.writers.min",
                "3",
                "table.key.format",
                "string",
                "table.value.format",
                isAvro ? "avro" : "json",
                "table.mode",
                isUpsert ? "upsert" : "append"));
        settings.putAll(
                switch (this) {
                    case EVENTS -> Map.of();
                    case ACCOUNTS -> Map.of("table.partition.by", "region");
                    case DEVICES -> Map.of("table.format.version", "3", "table.brokers", "1,2,3");
                });
        return settings;
    }
}
