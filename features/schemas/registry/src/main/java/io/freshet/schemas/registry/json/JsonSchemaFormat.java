// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.registry.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.SchemaErrors;
import io.freshet.schemas.formats.SchemaJson;
import io.freshet.schemas.formats.json.JsonSchemas;
import io.freshet.schemas.registry.format.JsonTrees;
import io.freshet.schemas.registry.format.ParsedSchema;
import io.freshet.schemas.registry.format.SchemaFormat;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/** JSON Schema of draft 4 to 2020-12. Text and identity are the schema without white space; normalization sorts its keys. */
public final class JsonSchemaFormat implements SchemaFormat {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    @Override
    public ParsedSchema parse(String text, List<Reference> references) {
        return read(new RegisteredSchema("JSON", text, List.copyOf(references)));
    }

    private static Parsed read(RegisteredSchema source) {
        SchemaJson.requireWithinLimits(source);
        JsonNode tree = tree(source.text());
        Syntax.requireModerateNumbers(tree);
        Node root = Nodes.of(JsonSchemas.parse(source), digest(tree, source.references()));
        return new Parsed(root, tree.toString(), source.references());
    }

    private static JsonNode tree(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw SchemaJson.notJson(e);
        } catch (NumberFormatException e) {
            throw SchemaErrors.because("The schema contains a number that is out of range");
        }
    }

    private static String digest(JsonNode tree, List<Reference> references) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(Node.key(tree).getBytes(StandardCharsets.UTF_8));
            for (Reference reference : references) {
                digest.update(('\0' + reference.name() + '\0' + reference.text()).getBytes(StandardCharsets.UTF_8));
            }
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every JDK has SHA-256", e);
        }
    }

    private record Parsed(Node root, String text, List<Reference> references) implements ParsedSchema {
        @Override
        public String identity() {
            return text;
        }

        @Override
        public ParsedSchema normalized() {
            return read(
                    new RegisteredSchema("JSON", JsonTrees.sorted(tree(text)).toString(), references));
        }

        @Override
        public String text(String format) {
            return text;
        }

        @Override
        public List<String> problemsReading(ParsedSchema writer) {
            return Inclusion.problems(root, ((Parsed) writer).root);
        }
    }
}
