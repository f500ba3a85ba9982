// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SortOrder;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;

/** What a table was like when rows were made for it. It may change before they are written, and they still fit this. */
public record FileShape(Schema schema, PartitionSpec spec, SortOrder order) {
    public static FileShape of(Table table) {
        return new FileShape(table.schema(), table.spec(), table.sortOrder());
    }

    /** Whether files of this shape can hold the rows of {@code other}, in the same partitions and order. */
    boolean covers(FileShape other) {
        return spec.equals(other.spec)
                && spec.partitionType().equals(other.spec.partitionType())
                && order.sameOrder(other.order)
                && covers(schema.asStruct(), other.schema.asStruct());
    }

    private static boolean covers(Type wide, Type narrow) {
        if (wide.isPrimitiveType() && narrow.isPrimitiveType()) {
            return TypeUtil.isPromotionAllowed(narrow, wide.asPrimitiveType());
        }
        if (!wide.isNestedType() || wide.typeId() != narrow.typeId()) {
            return wide.equals(narrow);
        }
        int shared = 0;
        for (NestedField field : wide.asNestedType().fields()) {
            NestedField before = narrow.asNestedType().field(field.fieldId());
            if (field.isRequired() && (before == null || before.isOptional())) {
                return false;
            }
            if (before != null) {
                if (!covers(field.type(), before.type())) {
                    return false;
                }
                shared++;
            }
        }
        return shared == narrow.asNestedType().fields().size();
    }

    /** Whether {@code table} has not changed since. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isOf(Table table) {
        return table.schema() == schema && table.spec().specId() == spec.specId();
    }
}
