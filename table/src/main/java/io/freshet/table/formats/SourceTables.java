// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.formats;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.table.columns.ValueSchema;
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
    private boolean hasChanged;

    /**
     * @param key the sorted names of the key's fields; empty if they do not identify the rows
     * @param sinceMs the timestamp of its first record
     */
    record Source(String key, long sinceMs) {}

    public SourceTables(Table table) {
        try {
            sources = JSON.readValue(table.properties().getOrDefault(PROPERTY, "{}"), new TypeReference<>() {});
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
        return sources.values().stream().map(Source::key).distinct().count() > 1;
    }

    /**
     * Notes the source of a change to one row, and throws {@link IdentityChange} if its earlier keys had other fields.
     *
     * @param key null unless the record's key is the key of the row
     */
    void add(ConsumerRecord<?, ?> record, Change change, @Nullable Decoded key) {
        String name = change.source();
        if (name == null && sources.isEmpty()) {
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
        if (known == null && change.source() != null) {
            sources.put(name, new Source(names, record.timestamp()));
            hasChanged = true;
        } else if (known != null && !known.key().equals(names)) {
            throw new IdentityChange("The key of the source table has changed from (" + known.key() + ") to (" + names
                    + "), so it no longer finds the earlier rows. To " + IdentityChange.startOver(record.topic()));
        }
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
    void requireOnly(ConsumerRecord<?, ?> truncate, Change change) {
        String name = shortened(Objects.requireNonNullElse(change.source(), ""));
        sources.forEach((other, source) -> {
            if (!other.equals(name) && source.sinceMs() <= truncate.timestamp()) {
                throw new IdentityChange("It truncates " + name + ", but the table also has the rows of " + other
                        + ". To keep all rows, skip it with freshet table seek --topic " + truncate.topic() + " --to "
                        + truncate.partition() + ":" + (truncate.offset() + 1) + " and resume. To "
                        + IdentityChange.startOver(truncate.topic()));
            }
        });
    }

    /** The table properties that the commit must set. */
    Map<String, String> changes() {
        return hasChanged ? Map.of(PROPERTY, JSON.valueToTree(sources).toString()) : Map.of();
    }
}
