// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.store.FileOwnership;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.LocationProvider;
import org.apache.iceberg.io.OutputFile;

/**
 * A table whose metadata is only in memory, so that no reader sees its commits. Its files are stored in the directory of a real table, which
 * can adopt them. Used by one thread.
 */
public final class DraftTable implements TableOperations {
    /** Properties that describe the real table's commits and catalog. A draft deletes by keys, which needs no index. */
    static final Set<String> NOT_COPIED = Set.of(
            CommitPriority.PROPERTY,
            SavedHead.PROPERTY,
            ForeignChange.PROPERTY,
            ForeignDeletes.PROPERTY.name(),
            Erasures.PROPERTY.name(),
            Erasures.WITHHELD.name(),
            Claim.ID,
            Correction.LAST,
            DeleteMode.PROPERTY);

    private final TableOperations real;
    private final String prefix;

    /** Iceberg writes manifests on several threads. */
    private final Set<String> files = ConcurrentHashMap.newKeySet();

    private final Table table;
    private TableMetadata current;

    private DraftTable(Table real, TableMetadata metadata, String prefix) {
        this.real = operations(real);
        this.prefix = prefix;
        current = metadata;
        table = new BaseTable(this, real.name());
    }

    /**
     * A new table without partitions.
     *
     * @param id is in the names of all its files
     */
    public static DraftTable create(Table real, Schema schema, Map<String, String> properties, String id) {
        TableMetadata metadata =
                TableMetadata.newTableMetadata(schema, PartitionSpec.unpartitioned(), real.location(), properties);
        return new DraftTable(real, metadata, id + "-" + FileOwnership.marked(real, ""));
    }

    /** A table with the columns, partition specs and properties of {@code real}, and no snapshots. */
    public static DraftTable emptyCopy(Table real, String id) {
        TableMetadata base = operations(real).current();
        TableMetadata.Builder empty = TableMetadata.buildFrom(base);
        base.refs().keySet().forEach(empty::removeRef);
        empty.removeSnapshots(base.snapshots()).removeProperties(NOT_COPIED);
        return new DraftTable(real, empty.discardChanges().build(), id + "-");
    }

    /** A table with the definition and the snapshots of {@code real}. */
    public static DraftTable copy(Table real) {
        return of(real, operations(real).current());
    }

    /** A table that starts as {@code metadata}, whose changes the real table's catalog can apply later. */
    static DraftTable of(Table real, TableMetadata metadata) {
        return new DraftTable(real, metadata, "");
    }

    static boolean isOne(Table table) {
        return operations(table) instanceof DraftTable;
    }

    static TableOperations operations(Table table) {
        return ((HasTableOperations) table).operations();
    }

    public Table table() {
        return table;
    }

    /** Deletes the files that this table has written, except those at the locations {@code adopted}. */
    public void deleteFilesExcept(Set<String> adopted) {
        files.removeAll(adopted);
        files.forEach(real.io()::deleteFile);
        files.clear();
    }

    @Override
    public TableMetadata current() {
        return current;
    }

    @Override
    public TableMetadata refresh() {
        return current;
    }

    @Override
    public void commit(TableMetadata base, TableMetadata metadata) {
        current = metadata;
    }

    /** Deletes only the draft's own files: snapshots that expire in the draft still exist in the real table. */
    @Override
    public FileIO io() {
        FileIO io = real.io();
        return new FileIO() {
            @Override
            public InputFile newInputFile(String path) {
                return io.newInputFile(path);
            }

            @Override
            public InputFile newInputFile(String path, long length) {
                return io.newInputFile(path, length);
            }

            @Override
            public OutputFile newOutputFile(String path) {
                return io.newOutputFile(path);
            }

            @Override
            public void deleteFile(String path) {
                if (files.remove(path)) {
                    io.deleteFile(path);
                }
            }
        };
    }

    @Override
    public String metadataFileLocation(String fileName) {
        return remember(real.metadataFileLocation(prefix + fileName));
    }

    @Override
    public LocationProvider locationProvider() {
        LocationProvider locations = real.locationProvider();
        return new LocationProvider() {
            @Override
            public String newDataLocation(String fileName) {
                return remember(locations.newDataLocation(prefix + fileName));
            }

            @Override
            public String newDataLocation(PartitionSpec spec, StructLike partition, String fileName) {
                return remember(locations.newDataLocation(spec, partition, prefix + fileName));
            }
        };
    }

    private String remember(String location) {
        files.add(location);
        return location;
    }
}
