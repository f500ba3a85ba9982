// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.tables.engine.columns.ValueSchema;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.util.Map;
import org.apache.iceberg.types.Types;

/** Bytes as they are, or as text. */
final class PlainDecoder implements Decoder {
    private final ColumnFormat format;
    private final ValueSchema schema;

    PlainDecoder(ColumnFormat format) {
        this.format = format;
        schema =
                new ValueSchema(format == ColumnFormat.raw ? Types.BinaryType.get() : Types.StringType.get(), Map.of());
    }

    @Override
    public DecodedValue decode(byte[] bytes) {
        return DecodedValue.withSchema(format.convert(bytes), schema);
    }
}
