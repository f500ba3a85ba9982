// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.tables.engine.columns.ValueSchema;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Headers;

/** Reads one format. Used by one thread. */
public interface Decoder {
    /** Fails with INVALID if {@code bytes} have another format, and with UNAVAILABLE if that cannot currently be determined. */
    DecodedValue decode(byte[] bytes);

    /** The same for a key or value of a record whose headers may contain its schema ID. */
    default DecodedValue decode(byte[] bytes, Headers headers) {
        return decode(bytes);
    }

    /**
     * What {@link #decode} would return as the schema of data that is written with {@code schema}, for each type that such data can have.
     * INVALID, here or from a supplier, if that data cannot be decoded. Empty if the format has no registered schemas.
     */
    default List<Supplier<ValueSchema>> schemas(RegisteredSchema schema) {
        return List.of();
    }
}
