// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** What a record's key or value is in its column. */
public enum ColumnFormat {
    /** The bytes as they are. */
    raw,
    /** Text in UTF-8. */
    string,
    /** JSON without a schema. */
    json,
    avro,
    protobuf,
    /** JSON whose schema is in a registry. */
    jsonschema;

    /** Whether values become columns of their own, not one column. */
    public boolean hasColumns() {
        return this != raw && this != string;
    }

    public boolean needsRegistry() {
        return hasColumns() && this != json;
    }

    /** What the column holds for {@code bytes}. INVALID if they are no text: they would come back as other ones. */
    public Object convert(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        if (this == raw) {
            return buffer;
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(buffer).toString();
        } catch (CharacterCodingException e) {
            throw new FreshetException(ErrorKind.INVALID, "The data is not valid UTF-8", e);
        }
    }
}
