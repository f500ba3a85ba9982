// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.query;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.iceberg.mapping.MappedFields;
import org.jspecify.annotations.Nullable;

/**
 * A column of a Parquet file, or a part of one.
 *
 * @param name in the file, which may differ from the table's
 * @param id by which the table knows it; {@link #NO_ID} if the file was not written for a table
 * @param type as DuckDB calls it
 */
record FileColumn(String name, int id, String type, List<FileColumn> children) {
    static final int NO_ID = -1;

    /** The columns of a file, from rows of {@code parquet_schema}, the first of which stands for the whole file. */
    static List<FileColumn> read(ResultSet rows) throws SQLException {
        return rows.next() ? children(rows) : List.of();
    }

    private static List<FileColumn> children(ResultSet rows) throws SQLException {
        long count = rows.getLong("num_children");
        List<FileColumn> children = new ArrayList<>();
        while (children.size() < count && rows.next()) {
            String name = rows.getString("name");
            int id = rows.getInt("field_id");
            id = rows.wasNull() ? NO_ID : id;
            String type = String.valueOf(rows.getString("duckdb_type"));
            children.add(new FileColumn(name, id, type, children(rows)));
        }
        return List.copyOf(children);
    }

    /** The one that holds a field of the table; by its name if the file has no ids. */
    static Optional<FileColumn> find(List<FileColumn> columns, int id, String name) {
        return columns.stream()
                .filter(column -> column.id == NO_ID ? column.name.equals(name) : column.id == id)
                .findFirst();
    }

    /** Gives columns without an ID that of the name mapping. */
    static List<FileColumn> mapped(List<FileColumn> columns, @Nullable MappedFields mapping) {
        return mapping == null
                ? columns
                : columns.stream().map(column -> column.mappedBy(mapping)).toList();
    }

    private FileColumn mappedBy(MappedFields mapping) {
        if (id != NO_ID) {
            return this;
        }
        Integer mappedId = mapping.id(name);
        // A mapping omits the repeated level of lists and maps.
        return mappedId == null
                ? new FileColumn(name, NO_ID, type, mapped(children, mapping))
                : new FileColumn(
                        name,
                        mappedId,
                        type,
                        mapped(children, mapping.field(mappedId).nestedMapping()));
    }
}
