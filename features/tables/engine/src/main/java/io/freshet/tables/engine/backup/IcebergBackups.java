// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.TableBackups;
import io.freshet.tables.api.TableBackups.Point;
import io.freshet.tables.api.TableBackups.Relocated;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.store.StoreFiles;
import io.freshet.tables.engine.store.TableDirectory;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.avro.generic.GenericRecord;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.InputFile;

/** Named in {@code META-INF/services}. Table files never change, so a point reads only those that the previous point did not have. */
public final class IcebergBackups implements TableBackups {
    /** By the location of the metadata file, as of the previous point. */
    private Map<String, Known> tables = Map.of();

    /** The topic and the offsets of a table in the backup. */
    private record Position(String topicId, Optional<StreamHead> head) {}

    /** @param keys by the location of their manifest; the empty string for those in no manifest */
    private record Known(Position position, boolean isCurrent, Map<String, Map<String, Long>> keys) {
        Map<String, Long> sizes() {
            Map<String, Long> all = new HashMap<>();
            keys.values().forEach(all::putAll);
            return all;
        }
    }

    @Override
    public synchronized Map<String, Map<String, Long>> keys(Point point, BiConsumer<String, String> onUnreadable) {
        return withLibraries(() -> findKeys(point, onUnreadable));
    }

    @Override
    public Map<String, Outcome> restore(Point point, String location) {
        return withLibraries(() -> relocate(point, location));
    }

    @Override
    public Optional<Map<String, Long>> currentKeys(Point point, String metadata, Consumer<String> beforeRead) {
        StoreFiles files = new StoreFiles(point.store(), point.location());
        return withLibraries(() -> {
            try {
                return Optional.of(read(
                                files,
                                metadata,
                                head -> true,
                                Map.of(),
                                file -> key(files, file).ifPresent(beforeRead))
                        .sizes());
            } catch (IOException | RuntimeException e) {
                damage(e);
                return Optional.empty();
            }
        });
    }

    @Override
    public boolean isIntact(Point point, String key) {
        try {
            return !key.endsWith(".parquet")
                    || ParquetPages.areIntact(
                            new StoreFiles(point.store(), point.location()).newInputFile(point.location() + "/" + key));
        } catch (IOException | RuntimeException e) {
            damage(e);
            return false;
        }
    }

    /** Iceberg and Hadoop find some of their classes through the context class loader. */
    private static <T> T withLibraries(Supplier<T> work) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(IcebergBackups.class.getClassLoader());
        try {
            return work.get();
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private Map<String, Map<String, Long>> findKeys(Point point, BiConsumer<String, String> onUnreadable) {
        StoreFiles files = new StoreFiles(point.store(), point.location());
        Map<String, Map<String, Long>> manifests = new HashMap<>();
        tables.values().forEach(table -> manifests.putAll(table.keys));
        Map<String, Known> found = new HashMap<>();
        Map<String, Position> positions = new HashMap<>();
        Map<String, Map<String, Long>> keys = new TreeMap<>();
        point.tables().forEach((name, metadata) -> {
            Predicate<StreamHead> fits = fits(point, name, positions);
            Known table = tables.get(metadata);
            if (table == null
                    || !table.isCurrent
                    || !table.position.head.map(fits::test).orElse(true)) {
                try {
                    table = read(files, metadata, fits, manifests, file -> {});
                } catch (IOException | RuntimeException e) {
                    onUnreadable.accept(name, damage(e));
                    return;
                }
            }
            found.put(metadata, table);
            positions.put(name, table.position);
            keys.put(name, table.sizes());
        });
        tables = found;
        return keys;
    }

    private static Known read(
            StoreFiles files,
            String metadata,
            Predicate<StreamHead> fits,
            Map<String, Map<String, Long>> manifests,
            Consumer<String> beforeRead)
            throws IOException {
        beforeRead.accept(metadata);
        KeptSnapshots kept = KeptSnapshots.read(files, metadata, fits);
        Map<String, Map<String, Long>> keys = new HashMap<>();
        List<String> others = new ArrayList<>(List.of(metadata));
        for (ObjectNode snapshot : kept.snapshots()) {
            String list = snapshot.path("manifest-list").asText();
            others.add(list);
            beforeRead.accept(list);
            for (GenericRecord manifest :
                    AvroFile.read(files.newInputFile(list)).rows()) {
                String path = manifest.get("manifest_path").toString();
                beforeRead.accept(path);
                Map<String, Long> known = manifests.get(path);
                keys.put(
                        path,
                        known == null ? keysInManifest(files, path, (long) manifest.get("manifest_length")) : known);
            }
            // Orphan removal deletes these when they are no longer needed.
            KeptSnapshots.SUMMARY_FILES.stream()
                    .map(property -> snapshot.path("summary").path(property).asText())
                    .filter(file -> key(files, file).isPresent()
                            && files.newInputFile(file).exists())
                    .forEach(others::add);
        }
        keys.put(
                "",
                others.stream()
                        .flatMap(file -> key(files, file).stream())
                        .distinct()
                        .collect(Collectors.toMap(key -> key, key -> UNKNOWN_SIZE)));
        return new Known(new Position(kept.topicId(), kept.head()), !kept.isRolledBack(), keys);
    }

    /** The manifest itself, and its live files. */
    private static Map<String, Long> keysInManifest(StoreFiles files, String manifest, long sizeBytes)
            throws IOException {
        InputFile input = files.newInputFile(manifest);
        if (input.getLength() < sizeBytes) {
            throw new EOFException(manifest + " is truncated");
        }
        Map<String, Long> sizes = new HashMap<>();
        key(files, manifest).ifPresent(key -> sizes.put(key, input.getLength()));
        AvroFile.read(input).rows().stream()
                .filter(AvroFile::isLive)
                .map(AvroFile::file)
                .forEach(file -> key(files, file.get("file_path").toString())
                        .ifPresent(key -> sizes.put(key, (Long) file.get("file_size_in_bytes"))));
        return sizes;
    }

    /** Empty for a file that is not among the tables of the store. */
    static Optional<String> key(StoreFiles files, String location) {
        return files.findKey(location).filter(key -> key.startsWith(PREFIX) && !TableDirectory.hasDotSegment(key));
    }

    /** A table follows its topic, and a dead-letter table follows its main table, whose name sorts first. */
    private static Predicate<StreamHead> fits(Point point, String name, Map<String, Position> earlier) {
        Position main = name.endsWith(TableName.DEAD_LETTERS)
                ? earlier.get(name.substring(0, name.length() - TableName.DEAD_LETTERS.length()))
                : null;
        return head -> (main != null && main.topicId.equals(head.topicId()))
                ? DeadLetters.isWithin(
                        head.partitions(),
                        main.head.map(StreamHead::deadLetterProgress).orElse(Map.of()))
                : head.partitions().entrySet().stream()
                        .allMatch(partition -> partition.getValue().next()
                                <= point.endOffsets()
                                        .of(head.topicId(), partition.getKey())
                                        .orElse(Long.MAX_VALUE));
    }

    private static Map<String, Outcome> relocate(Point point, String location) {
        StoreFiles original = new StoreFiles(point.store(), point.location());
        StoreFiles target = new StoreFiles(point.store(), location);
        Map<String, Position> positions = new HashMap<>();
        Map<String, Outcome> outcomes = new TreeMap<>();
        point.tables().forEach((name, metadata) -> {
            try {
                KeptSnapshots kept = KeptSnapshots.read(original, metadata, fits(point, name, positions));
                positions.put(name, new Position(kept.topicId(), kept.head()));
                String moved = new Relocation(original, target, location, metadata).run(kept);
                outcomes.put(name, new Relocated(moved, kept.topicId(), kept.isRolledBack(), kept.isAhead()));
            } catch (IOException | RuntimeException e) {
                outcomes.put(name, new Unreadable(damage(e)));
            }
        });
        return outcomes;
    }

    /** Describes a missing or damaged file, and throws any other error of the store. Iceberg and Avro wrap those. */
    private static String damage(Exception error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof FreshetException known
                    && !Set.of(ErrorKind.MISSING, ErrorKind.CORRUPT, ErrorKind.INVALID)
                            .contains(known.kind())) {
                throw known;
            } else if (cause instanceof NotFoundException || cause instanceof FreshetException) {
                return String.valueOf(cause.getMessage());
            }
        }
        return error.toString();
    }
}
