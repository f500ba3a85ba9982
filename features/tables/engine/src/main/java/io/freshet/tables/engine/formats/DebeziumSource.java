// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The field {@code source} of a change event. In Protobuf, 0 and the empty string stand for null. */
record DebeziumSource(DebeziumFields fields) {
    /** A binary log file of MySQL is far smaller than 2^40 bytes, and its number is far below 2^23. */
    private static final int BINLOG_POSITION_BITS = 40;

    private static final List<String> NAME_FIELDS = List.of("name", "db", "schema", "table");

    /** When the database made the change. Older versions of Debezium report only milliseconds. */
    @Nullable
    OffsetDateTime time() {
        if (fields.get("ts_us") instanceof Long micros && micros != 0) {
            return Instant.EPOCH.plus(micros, ChronoUnit.MICROS).atOffset(ZoneOffset.UTC);
        }
        return fields.get("ts_ms") instanceof Long millis && millis != 0
                ? Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC)
                : null;
    }

    /** The qualified name of the table. It starts with the connector's {@code topic.prefix}, which distinguishes servers. */
    String table() {
        StringJoiner name = new StringJoiner(".");
        for (String field : NAME_FIELDS) {
            if (fields.get(field) instanceof String part && !part.isEmpty()) {
                name.add(part);
            }
        }
        return name.toString();
    }

    /** The position in the log of PostgreSQL, MySQL, MariaDB or Oracle, whose connectors report TRUNCATE. */
    long position() {
        if (fields.get("lsn") instanceof Long lsn && lsn > 0) {
            return lsn;
        }
        if (fields.get("file") instanceof String file && fields.get("pos") instanceof Long position) {
            long number = number(file.substring(file.lastIndexOf('.') + 1));
            boolean fits =
                    number >> (Long.SIZE - 1 - BINLOG_POSITION_BITS) == 0 && position >> BINLOG_POSITION_BITS == 0;
            return fits ? number << BINLOG_POSITION_BITS | position : Change.NO_POSITION;
        }
        return fields.get("scn") instanceof String scn ? number(scn) : Change.NO_POSITION;
    }

    private static long number(String text) {
        try {
            return Math.max(Long.parseLong(text), Change.NO_POSITION);
        } catch (NumberFormatException e) {
            return Change.NO_POSITION;
        }
    }
}
