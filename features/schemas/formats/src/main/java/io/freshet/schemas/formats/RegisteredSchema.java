// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats;

import java.util.List;

/**
 * A schema as the registry has it.
 *
 * @param type AVRO, PROTOBUF or JSON
 * @param references what it needs, each with its name as the schema writes it; what they need themselves comes before them
 */
public record RegisteredSchema(String type, String text, List<Reference> references) {
    /** The characters of the schema and its references, as a measure of the memory that it takes in a cache. */
    public long length() {
        return text.length()
                + references.stream()
                        .mapToLong(reference -> reference.text().length())
                        .sum();
    }

    /** One schema that another one uses. */
    public record Reference(String name, String text) {}
}
