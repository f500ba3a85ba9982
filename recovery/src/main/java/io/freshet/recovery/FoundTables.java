// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.tables.engine.catalog.EntryNames;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.Uuid;

/**
 * Finds the tables of a lost cluster. The newest metadata file in a table's directory contains its name and its topic. A table that was
 * dropped without deleting its files is recovered too. Used by one thread.
 */
final class FoundTables {
    private static final String DIRECTORY = "tables/";
    private static final Pattern METADATA = Pattern.compile("(.+)/metadata/(\\d+)-[^/]+\\.metadata\\.json");
    private static final Pattern UNIQUE_END = Pattern.compile("-[0-9a-f]{8}$");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, FoundTable> tables = new TreeMap<>();

    private record Newest(long version, ObjectStat file) {}

    private FoundTables() {}

    /** @param address of {@code store}, as other engines have it */
    static FoundTables read(OpenStore store, String address) {
        Map<String, Newest> newest = new TreeMap<>();
        store.forEachPage(
                DIRECTORY,
                page -> page.forEach(file -> {
                    Matcher name = METADATA.matcher(file.key());
                    if (name.matches()) {
                        newest.merge(
                                name.group(1), new Newest(Long.parseLong(name.group(2)), file), FoundTables::newer);
                    }
                }));
        FoundTables found = new FoundTables();
        newest.forEach((directory, one) -> {
            FoundTable table = parse(directory, address, one.file().key(), content(store, one.file()));
            found.tables.merge(
                    table.name(), table, (some, other) -> some.updatedAtMs() > other.updatedAtMs() ? some : other);
        });
        return found;
    }

    /** Two of one version are there if a process was killed during its commit; each is whole. */
    private static Newest newer(Newest one, Newest other) {
        boolean isOther = other.version() == one.version()
                ? other.file().modifiedAtMs() > one.file().modifiedAtMs()
                : other.version() > one.version();
        return isOther ? other : one;
    }

    private static JsonNode content(OpenStore store, ObjectStat file) {
        byte[] bytes = new byte[Math.toIntExact(file.sizeBytes())];
        store.bytes(file.key(), bytes.length).read(0, bytes.length).get(bytes);
        try (InputStream plain = new java.io.ByteArrayInputStream(bytes);
                InputStream text = file.key().endsWith(".gz.metadata.json") ? new GZIPInputStream(plain) : plain) {
            return JSON.readTree(text);
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    file.key() + " does not contain valid table metadata: " + e.getMessage()
                            + "; move it elsewhere so that the previous metadata file is used",
                    e);
        }
    }

    private static FoundTable parse(String directory, String address, String key, JsonNode metadata) {
        JsonNode newest = null;
        for (JsonNode snapshot : metadata.path("snapshots")) {
            boolean isOfTopic = snapshot.path("summary").has("freshet.topic-id");
            if (isOfTopic
                    && (newest == null
                            || newest.path("timestamp-ms").asLong()
                                    <= snapshot.path("timestamp-ms").asLong())) {
                newest = snapshot;
            }
        }
        // A table without snapshots has its topic only in its properties, and one of an earlier release only in its
        // snapshots.
        JsonNode properties = metadata.path("properties");
        JsonNode summary = newest == null || properties.has("freshet.topic-id") ? properties : newest.path("summary");
        return new FoundTable(
                parts(
                        directory,
                        metadata.path("properties")
                                .path(EntryNames.TABLE_PROPERTY)
                                .asText()),
                address + "/" + key,
                metadata.path("last-updated-ms").asLong(),
                summary.path("freshet.topic").asText(),
                summary.path("freshet.topic-id").asText());
    }

    /** Without the property, which older versions did not write, the table's name is derived from its directory. */
    private static List<String> parts(String directory, String property) {
        if (property.isEmpty()) {
            String path =
                    UNIQUE_END.matcher(directory.substring(DIRECTORY.length())).replaceFirst("");
            return Arrays.asList(path.split("/", -1));
        }
        try {
            return Arrays.asList(JSON.readValue(property, String[].class));
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT, "The table in " + directory + " has an unreadable name: " + property, e);
        }
    }

    List<FoundTable> all() {
        return List.copyOf(tables.values());
    }

    /** Entries of the cluster's catalog. */
    Map<String, String> entries() {
        Map<String, String> entries = new TreeMap<>();
        for (FoundTable table : tables.values()) {
            List<String> levels = new ArrayList<>();
            for (String level : table.parts().subList(0, table.parts().size() - 1)) {
                levels.add(level);
                entries.put(EntryNames.namespace(levels), "{}");
            }
            entries.put(EntryNames.table(table.parts()), table.metadata());
        }
        return entries;
    }

    /** The id that a topic had when its newest table was written: with another one publishing would not go on. */
    Optional<Uuid> topicId(String topic) {
        return tables.values().stream()
                .filter(table -> table.topic().equals(topic))
                .max(Comparator.comparingLong(FoundTable::updatedAtMs))
                .map(table -> Uuid.fromString(table.topicId()));
    }
}
