// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.catalog.CatalogDialect;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.settings.PartitionField;
import io.freshet.tables.engine.settings.RowSettings;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.types.Type.TypeID;

/** A table setting that a catalog is known to reject, in some cases with a status that looks transient. */
public enum CatalogRestriction {
    NESTED_PARTITIONS(
            CatalogDialect.GLUE,
            "Glue cannot partition a table by a nested field, such as _kafka.timestamp; use top-level columns in table.partition.by"),
    VERSION_3(CatalogDialect.NESSIE, "Nessie does not support format version 3; remove table.format.version"),
    EQUALITY_DELETES(
            CatalogDialect.DATABRICKS, "Databricks does not support equality deletes; use table.deletes=positions"),
    PARTITION_TRANSFORMS(
            CatalogDialect.DATABRICKS,
            "Databricks does not support partition transforms, such as day or bucket; use plain columns in table.partition.by"),
    UUID_COLUMNS(
            CatalogDialect.DATABRICKS,
            "Databricks does not support the type uuid; declare string in table.column.types");

    private final CatalogDialect dialect;
    private final String message;

    CatalogRestriction(CatalogDialect dialect, String message) {
        this.dialect = dialect;
        this.message = message;
    }

    public static List<CatalogRestriction> violatedBy(RowSettings rows, CatalogDialect dialect) {
        return Arrays.stream(values())
                .filter(restriction -> restriction.dialect == dialect && restriction.isViolatedBy(rows))
                .toList();
    }

    private boolean isViolatedBy(RowSettings rows) {
        return switch (this) {
            case NESTED_PARTITIONS -> nestedPartitions(rows).findAny().isPresent();
            case PARTITION_TRANSFORMS -> transformed(rows).findAny().isPresent();
            case VERSION_3 -> rows.formatVersion() >= 3;
            case EQUALITY_DELETES -> rows.deletes().equals(Optional.of(DeleteMode.keys));
            case UUID_COLUMNS ->
                rows.columnTypes().filter(types -> types.contains(TypeID.UUID)).isPresent();
        };
    }

    /** Whether the catalog has already accepted the setting for this table, or the setting has no effect yet. */
    boolean exempts(Table table, RowSettings rows) {
        return switch (this) {
            case NESTED_PARTITIONS ->
                table.spec().fields().stream()
                                .anyMatch(field -> table.schema().asStruct().field(field.sourceId()) == null)
                        || nestedPartitions(rows)
                                .allMatch(column -> table.schema().caseInsensitiveFindField(column) == null);
            case PARTITION_TRANSFORMS ->
                table.spec().fields().stream()
                                .anyMatch(field -> !field.transform().isIdentity())
                        || transformed(rows)
                                .allMatch(column -> table.schema().caseInsensitiveFindField(column) == null);
            case VERSION_3 -> TableUtil.formatVersion(table) >= 3;
            case EQUALITY_DELETES -> DeleteMode.of(table) == DeleteMode.keys;
            case UUID_COLUMNS -> rows.declarations(table).equals(DeclaredTypes.of(table));
        };
    }

    private static Stream<String> nestedPartitions(RowSettings rows) {
        return rows.partitionBy().stream().map(PartitionField::column).filter(column -> column.contains("."));
    }

    private static Stream<String> transformed(RowSettings rows) {
        return rows.partitionBy().stream()
                .filter(field -> field.transform() != PartitionField.Transform.identity)
                .map(PartitionField::column);
    }

    public String message() {
        return message;
    }

    FreshetException error() {
        return new FreshetException(ErrorKind.INVALID, message);
    }
}
