// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.maintenance;

import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;

/**
 * The columns of rows that are being rewritten: those of the table, then row lineage in format version 3, then the row's number for
 * {@link RowMoves}. Rows are accessed by position, so the three schemas describe the same objects.
 *
 * @param read for the old files, which do not have the number
 * @param buffered has ordinary field IDs for lineage, because Iceberg's Avro reader would compute the reserved ones instead of reading them
 * @param written for the new files, without the number
 */
record CarriedColumns(Schema read, Schema buffered, Schema written) {
    /** Just below the IDs that Iceberg reserves. */
    private static final int LAST_ORDINARY_ID = Integer.MAX_VALUE - 201;

    static CarriedColumns of(Table table) {
        Schema schema = table.schema();
        List<NestedField> written = new ArrayList<>(schema.columns());
        List<NestedField> buffered = new ArrayList<>(schema.columns());
        int id = LAST_ORDINARY_ID;
        if (TableUtil.formatVersion(table) >= 3) {
            for (NestedField lineage : List.of(MetadataColumns.ROW_ID, MetadataColumns.LAST_UPDATED_SEQUENCE_NUMBER)) {
                written.add(column(schema, lineage.fieldId(), lineage.name()));
                buffered.add(column(schema, id--, lineage.name()));
            }
        }
        NestedField number = column(schema, id, "_row_number");
        buffered.add(number);
        List<NestedField> read = new ArrayList<>(written);
        read.add(number);
        return new CarriedColumns(
                new Schema(read),
                new Schema(buffered),
                new Schema(schema.schemaId(), written, schema.identifierFieldIds()));
    }

    /** Readers match columns by ID, so the name can give way to a column of the table. */
    private static NestedField column(Schema table, int id, String name) {
        return table.findField(name) == null
                ? NestedField.optional(id, name, Types.LongType.get())
                : column(table, id, name + "_");
    }

    void setNumber(Record row, int number) {
        row.set(written.columns().size(), (long) number);
    }

    int numberOf(Record row) {
        return Math.toIntExact((long) row.get(written.columns().size()));
    }
}
