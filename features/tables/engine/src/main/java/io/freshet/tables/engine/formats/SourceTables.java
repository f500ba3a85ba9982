// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.ValueSchema;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** The source tables that Debezium has written to an upsert table, which a table property stores. Used by one thread, for one commit. */
public final class SourceTables {
    public static final String PROPERTY = "freshet.source-tables";

    /** The key field that Debezium adds when it routes several tables to one topic. */
    private static final String IDENTIFIER = "__dbz__physicalTableIdentifier";

    /** Further tables share the entry with the empty name, because producers must not inflate the table's metadata. */
    private static final int MAX_TABLES = 500;

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, Source> sources;
    private final boolean isOff;
    private boolean hasChanged;

    /**
     * @param key the sorted names of the key's fields; empty if they do not identify the rows
     * @param sinceMs the timestamp of its first record
     * @param truncatedMs the timestamp of its latest TRUNCATE; -1 if there was none
     */
    record Source(String key, long sinceMs, long truncatedMs) {
        /** Whether a new table with this key looks like a successor, such as a partition, which has the same rows. */
        boolean overlaps(String other) {
            return !key.equals(other)
                    && !other.contains(IDENTIFIER)
                    && !Collections.disjoint(List.of(key.split(", ")), List.of(other.split(", ")));
        }
    }

    public SourceTables(Table table) {
        String text = table.properties().getOrDefault(PROPERTY, "{}");
        isOff = text.strip().equalsIgnoreCase("false");
        try {
            sources = JSON.readValue(isOff ? "{}" : text, new TypeReference<>() {});
        } catch (JsonProcessingException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "The property " + PROPERTY + " of table " + table.name()
                            + " is not valid JSON; restore its previous value",
                    e);
        }
    }

    /** Whether the rows rightly have keys with different fields. */
    public boolean haveDifferentKeys() {
        return isOff || sources.values().stream().map(Source::key).distinct().count() > 1;
    }

    /**
     * Notes the source of a change to one row, and throws {@link IdentityChange} if its earlier keys had other fields.
     *
     * @param key null unless the record's key is the key of the row
     */
    void add(ConsumerRecord<?, ?> record, Change change, @Nullable DecodedValue key) {
        String name = change.source();
        if (isOff || (name == null && sources.isEmpty())) {
            return;
        }
        DebeziumFields fields = key != null && key.value() instanceof Map<?, ?> values
                ? new DebeziumFields(values, key.schema())
                : null;
        if (name == null || name.isEmpty()) {
            name = fields != null && fields.get(IDENTIFIER) instanceof String identifier ? identifier : "";
        }
        name = shortened(name);
        name = sources.size() < MAX_TABLES || sources.containsKey(name) ? name : "";
        String names = fields == null ? "" : names(fields);
        Source known = sources.get(name);
        if (known != null && !known.key().equals(names)) {
            throw keyChanged(known, names, record);
        }
        if (change.source() == null || (known != null && known.sinceMs() <= record.timestamp())) {
            return;
        }
        for (Map.Entry<String, Source> other : sources.entrySet()) {
            if (other.getValue().overlaps(names)) {
                throw keyChanged(other.getValue(), names, record);
            }
            if (!other.getKey().equals(name)
                    && record.timestamp() < other.getValue().truncatedMs()) {
                throw conflict(
                        "It belongs to " + name + ", whose rows a TRUNCATE of " + other.getKey() + " has deleted",
                        record);
            }
        }
        if (known == null) {
            sources.put(name, new Source(names, record.timestamp(), -1));
            hasChanged = true;
        }
    }

    private static IdentityChange keyChanged(Source known, String key, ConsumerRecord<?, ?> record) {
        return conflict(
                "The key of the source table has changed from (" + known.key() + ") to (" + key
                        + "), so it no longer finds the earlier rows",
                record);
    }

    private static IdentityChange conflict(String reason, ConsumerRecord<?, ?> record) {
        return new IdentityChange(reason + ". To " + IdentityChange.startOver(record.topic())
                + ". To apply such records anyway, set the table property " + PROPERTY + "=false");
    }

    private static String names(DebeziumFields key) {
        ValueSchema schema = key.schema();
        Type type = schema == null ? null : schema.type();
        List<String> names = new ArrayList<>();
        if (type != null && type.isStructType()) {
            type.asStructType().fields().forEach(field -> names.add(field.name()));
        } else {
            key.values().keySet().forEach(name -> names.add(name.toString()));
        }
        Collections.sort(names);
        return shortened(String.join(", ", names));
    }

    private static String shortened(String text) {
        return text.length() <= 200 ? text : text.substring(0, 190) + "#" + Integer.toHexString(text.hashCode());
    }

    /** Throws {@link IdentityChange} if a TRUNCATE would also delete the rows of another source table. */
    void truncate(ConsumerRecord<?, ?> truncate, Change change) {
        String name = shortened(Objects.requireNonNullElse(change.source(), ""));
        sources.forEach((other, source) -> {
            if (!other.equals(name) && source.sinceMs() <= truncate.timestamp()) {
                throw conflict(
                        "It truncates " + name + ", but the table also has the rows of " + other
                                + ". To keep all rows, skip it with freshet table seek --topic " + truncate.topic()
                                + " --to "
                                + truncate.partition() + ":" + (truncate.offset() + 1) + " and resume",
                        truncate);
            }
        });
        Source own = sources.get(name);
        if (own != null && own.truncatedMs() < truncate.timestamp()) {
            sources.put(name, new Source(own.key(), own.sinceMs(), truncate.timestamp()));
            hasChanged = true;
        }
    }

    /** The table properties that the commit must set. */
    Map<String, String> changes() {
        return hasChanged ? Map.of(PROPERTY, JSON.valueToTree(sources).toString()) : Map.of();
    }
}
