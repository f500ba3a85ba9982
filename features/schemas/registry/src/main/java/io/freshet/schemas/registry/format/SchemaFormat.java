// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.format;

import io.freshet.schemas.formats.RegisteredSchema.Reference;
import java.util.List;

/** Avro, Protobuf or JSON Schema. Thread-safe. No method opens a file or a connection. */
public interface SchemaFormat {
    /**
     * @param references all direct and indirect references, each after those that it needs
     * @throws io.freshet.common.FreshetException INVALID, with the place and the reason, if the schema is invalid or exceeds a limit
     */
    ParsedSchema parse(String text, List<Reference> references);
}
