// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.deadletters;

import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.rows.RowLayout;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;

/** The columns of dead letters: those of a table of raw records, and why each is here. */
public final class DeadLetterLayout {
    /** The column with what was wrong, for people. */
    public static final String REASON = "reason";

    private DeadLetterLayout() {}

    public static Schema schema() {
        Schema raw = RowLayout.schema(ColumnFormat.raw, ColumnFormat.raw);
        List<NestedField> columns = new ArrayList<>(raw.columns());
        columns.add(NestedField.optional(raw.highestFieldId() + 1, REASON, Types.StringType.get()));
        return new Schema(columns);
    }
}
