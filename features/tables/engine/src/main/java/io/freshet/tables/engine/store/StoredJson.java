// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Optional;
import org.apache.iceberg.Table;

/** A table property whose value is JSON. Fields of later releases are ignored. */
public record StoredJson<T>(String name, TypeReference<T> type) {
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /** Empty if the table does not have it; CORRUPT if it cannot be read. */
    public Optional<T> of(Table table) {
        String text = table.properties().get(name);
        try {
            return text == null ? Optional.empty() : Optional.ofNullable(JSON.readValue(text, type));
        } catch (JsonProcessingException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "The property " + name + " of the table " + table.name()
                            + " is not valid; restore its previous value",
                    e);
        }
    }

    public String text(T value) {
        try {
            return JSON.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot write " + name + " as JSON: " + e.getMessage(), e);
        }
    }
}
