// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.settings;

import java.util.Locale;

/** What wraps a record's fields. With any envelope, JSON may have the {@code schema} and {@code payload} of Kafka Connect. */
public enum Envelope {
    none,
    /** The rows of any Kafka Connect source connector. */
    connect,
    /** Debezium's change events, with {@code before}, {@code after} and {@code op}. */
    debezium,
    /** The rows that Debezium's transformation ExtractNewRecordState extracts from change events. */
    debezium_unwrapped;

    static Envelope parse(SettingText setting) {
        return switch (setting.text().toLowerCase(Locale.ROOT).replaceAll("[\"'\\s_.-]", "")) {
            case "none" -> none;
            case "connect", "kafkaconnect" -> connect;
            case "debezium" -> debezium;
            case "debeziumunwrapped", "unwrapped" -> debezium_unwrapped;
            default -> throw setting.rejected("it must be one of none, connect, debezium, debezium-unwrapped");
        };
    }
}
