// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import java.util.Objects;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.PartitionData;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type.TypeID;

/** The table partition of a file. */
public record FilePartition(PartitionSpec spec, StructLike values) {
    /** With the types of {@code schema}, which may be wider than those of the file. */
    public static FilePartition of(Table table, Schema schema, ContentFile<?> file) {
        PartitionSpec spec = Objects.requireNonNull(table.specs().get(file.specId()));
        if (!spec.schema().sameSchema(schema)) {
            spec = spec.toUnbound().bind(schema, true);
        }
        PartitionData values = new PartitionData(spec.partitionType());
        for (int i = 0; i < values.size(); i++) {
            Object value = file.partition().get(i, Object.class);
            TypeID type = values.getType(i).typeId();
            values.set(i, type == TypeID.LONG || type == TypeID.DOUBLE ? KeyValues.comparable(value) : value);
        }
        return new FilePartition(spec, values);
    }

    /** A text that is equal for the files of one partition of one spec, and stays the same when a column is widened. */
    public static String idOf(ContentFile<?> file) {
        StringBuilder id = new StringBuilder().append(file.specId());
        for (int i = 0; i < file.partition().size(); i++) {
            Object value = file.partition().get(i, Object.class);
            id.append(',')
                    .append(KeyValues.text(
                            value instanceof CharSequence text ? text.toString() : KeyValues.comparable(value)));
        }
        return id.toString();
    }
}
