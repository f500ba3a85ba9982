// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryService;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.TypeMerge;
import io.freshet.tables.engine.columns.ValueSchema;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.settings.RowSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Tries a schema on a table with the decoders and the column changes of its writer. It commits nothing, and reads no registry. */
public final class SchemaTrial {
    private SchemaTrial() {}

    /** Why the table could not take all keys or values of this schema; empty if it could. */
    public static Optional<String> rejection(
            GrowingTable table, RowSettings settings, boolean isKey, RegisteredSchema schema) {
        Decoders decoders =
                Decoders.of("", table.table(), settings.withBuiltIn(topic -> SchemaTrial::noLookup), () -> true);
        List<Supplier<ValueSchema>> types;
        try {
            types = (isKey ? decoders.keys() : decoders.values()).schemas(schema);
        } catch (FreshetException e) {
            return Optional.of(reason(e));
        }
        Optional<String> first = Optional.empty();
        for (Supplier<ValueSchema> type : types) {
            RowColumns columns = new RowColumns(table, table.timeColumns(), TypeMerge.Mode.TRIAL);
            try {
                DecodedValue empty = DecodedValue.withSchema(null, type.get());
                ExcludedFields excluded = new ExcludedFields(table.table(), columns.layout());
                RowLayout layout = columns.fit(
                        isKey ? excluded.key(empty) : null,
                        isKey ? null : excluded.value(empty, columns::placed),
                        wider -> wider);
                table.arrangement()
                        .requireApplicable(layout.schema(), layout.columns().names());
                return Optional.empty();
            } catch (FreshetException e) {
                String reason = reason(e);
                first = first.or(() -> Optional.of(reason));
            }
        }
        return first;
    }

    private static String reason(FreshetException error) {
        if (error.kind() != ErrorKind.INVALID) {
            throw error;
        }
        return RecordErrors.bounded(String.valueOf(error.getMessage()));
    }

    private static RegistryService.Response noLookup(String target, long timeoutMs) {
        throw new IllegalStateException("A trial decodes no record, but requested " + target);
    }
}
