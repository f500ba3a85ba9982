// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.TextFiles;
import io.freshet.schemas.api.RegistryService;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A schema as an editor saved it. The text has no byte-order mark, and its lines end with LF. */
record SchemaFile(Type type, String text) {
    /** A larger file cannot fit into a request in any encoding. */
    private static final long MAX_FILE_BYTES = 4L * RegistryService.MAX_BODY_BYTES;

    /** The values of {@code --type}. */
    enum Type {
        avro,
        protobuf,
        json;

        String apiName() {
            return name().toUpperCase(Locale.ROOT);
        }
    }

    /** @param type null to derive it from the file */
    static SchemaFile read(Path file, @Nullable Type type) {
        if (file.toFile().length() > MAX_FILE_BYTES) {
            throw new FreshetException(ErrorKind.INVALID, file + " is too large to be a schema");
        }
        String text = TextFiles.read(file).replace("\r\n", "\n").replace('\r', '\n');
        if (text.isBlank()) {
            throw new FreshetException(ErrorKind.INVALID, file + " is empty");
        }
        return new SchemaFile(type == null ? typeOf(file, text) : type, text);
    }

    private static Type typeOf(Path file, String text) {
        String name = file.toString().toLowerCase(Locale.ROOT);
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "avsc" -> Type.avro;
            case "proto" -> Type.protobuf;
            case "json" -> isAvro(text) ? Type.avro : Type.json;
            default ->
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "Cannot determine the type of " + file
                                + ", because its extension is not .avsc, .proto or .json;"
                                + " add --type avro, protobuf or json");
        };
    }

    /** Avro schemas are often saved as .json. A union or a named type is never a JSON Schema. */
    private static boolean isAvro(String text) {
        try {
            JsonNode root = new ObjectMapper().readTree(text);
            return root.isArray()
                    || Set.of("record", "enum", "fixed")
                            .contains(root.path("type").asText());
        } catch (JsonProcessingException e) {
            return false; // the registry reports the position of the error
        }
    }
}
