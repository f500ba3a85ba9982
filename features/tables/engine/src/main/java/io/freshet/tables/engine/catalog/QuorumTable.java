// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.CatalogStore;
import io.freshet.tables.api.CatalogStore.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.BaseMetastoreTableOperations;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadata.MetadataLogEntry;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.FileIO;
import org.jspecify.annotations.Nullable;

/** One table of {@link QuorumCatalog}: a commit writes new metadata, then moves the pointer from the ones that it knew. */
final class QuorumTable extends BaseMetastoreTableOperations {
    private static final int READ_RETRIES = 20;

    private final CatalogStore store;
    private final FileIO files;
    private final TableIdentifier table;
    private final String name;
    private final TableLocations locations;
    private final ParsedMetadata parsed;

    QuorumTable(
            CatalogStore store, FileIO files, TableIdentifier table, TableLocations locations, ParsedMetadata parsed) {
        this.parsed = parsed;
        this.locations = locations;
        this.store = store;
        this.files = files;
        this.table = table;
        this.name = CatalogNames.of(table);
    }

    @Override
    protected String tableName() {
        return table.toString();
    }

    @Override
    public FileIO io() {
        return files;
    }

    @Override
    protected void doRefresh() {
        String pointer = store.entries(name).get(name);
        if (pointer != null) {
            refreshFromMetadataLocation(
                    pointer, QuorumTable::mayBeTransient, READ_RETRIES, location -> parsed.read(name, files, location));
        } else if (currentMetadataLocation() != null) {
            throw new NoSuchTableException("Table does not exist: %s", table);
        } else {
            disableRefresh();
        }
    }

    /** Retries take more than a minute, on a thread that other tables need, so a missing or damaged file gets none. */
    private static boolean mayBeTransient(Exception error) {
        return !(error instanceof NotFoundException
                || error instanceof IllegalArgumentException
                || error.getCause() instanceof JsonProcessingException);
    }

    @Override
    protected void doCommit(@Nullable TableMetadata base, TableMetadata metadata) {
        if (base == null) {
            QuorumCatalog.requireEntry(store, table.namespace());
        }
        String next = writeNewMetadataIfRequired(base == null, named(metadata));
        String expected = base == null ? null : base.metadataFileLocation();
        boolean isMoved;
        try {
            isMoved = store.swap(List.of(new Change(name, expected, next)));
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.INVALID || e.kind() == ErrorKind.THROTTLED) {
                discard(next, metadata);
                throw e;
            }
            throw new CommitStateUnknownException(e);
        }
        if (!isMoved && !isInHistory(next, base)) {
            discard(next, metadata);
            if (base == null) {
                throw new AlreadyExistsException("Table already exists: %s", table);
            }
            throw new CommitFailedException("Table %s was modified concurrently", table);
        }
        if (base == null) {
            withdrawIfOverlapping(next, metadata);
        }
    }

    /** Simultaneous requests can all pass the check of their locations. Each checks again after its own change, so the later one notices. */
    private void withdrawIfOverlapping(String pointer, TableMetadata metadata) {
        boolean isWithdrawn;
        try {
            isWithdrawn = !locations.isUnused(table, metadata.location())
                    && store.swap(List.of(new Change(name, pointer, null)));
        } catch (FreshetException e) {
            throw new CommitStateUnknownException(e);
        }
        if (isWithdrawn) {
            discard(pointer, metadata);
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The location '" + metadata.location()
                            + "' overlaps the directory of a table that was created at the same time; retry with another location");
        }
    }

    /** The file of a table that is being registered belongs to the caller. */
    private void discard(String file, TableMetadata metadata) {
        if (!file.equals(metadata.metadataFileLocation())) {
            files.deleteFile(file);
        }
    }

    /** Ignores {@code write.metadata.path}: the catalog, and a rebuild, find a table's directory by the location of this file. */
    @Override
    protected String metadataFileLocation(TableMetadata metadata, String fileName) {
        return metadata.location().replaceFirst("/$", "") + "/metadata/" + fileName;
    }

    /**
     * A change is retried if its response is lost. The retry is rejected if the change was applied and another one has followed it. This
     * must not be reported as a failure, because Iceberg deletes the files of a failed commit.
     */
    private boolean isInHistory(String metadataLocation, @Nullable TableMetadata base) {
        TableMetadata now;
        try {
            String pointer = store.entries(name).get(name);
            if (pointer == null) {
                return false;
            }
            now = TableMetadataParser.read(files, pointer);
        } catch (RuntimeException e) {
            throw new CommitStateUnknownException(e);
        }
        List<String> log =
                now.previousFiles().stream().map(MetadataLogEntry::file).toList();
        if (log.contains(metadataLocation)) {
            return true;
        }
        if (base != null
                && !log.isEmpty()
                && Objects.equals(base.uuid(), now.uuid())
                && !log.contains(base.metadataFileLocation())) {
            throw new CommitStateUnknownException(
                    new CommitFailedException("Table %s has had more commits than its metadata log lists", table));
        }
        return false;
    }

    /** Stores the table's name in its metadata, so that a lost catalog can be rebuilt from the files. Registered files are not changed. */
    private TableMetadata named(TableMetadata metadata) {
        List<String> parts = new ArrayList<>(Arrays.asList(table.namespace().levels()));
        parts.add(table.name());
        String own = EntryNames.property(parts);
        if (metadata.metadataFileLocation() != null || own.equals(metadata.property(EntryNames.TABLE_PROPERTY, ""))) {
            return metadata;
        }
        return TableMetadata.buildFrom(metadata)
                .setProperties(Map.of(EntryNames.TABLE_PROPERTY, own))
                .build();
    }
}
