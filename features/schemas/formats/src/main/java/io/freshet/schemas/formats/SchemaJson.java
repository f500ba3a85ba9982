// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Checks the size of a schema that is written in JSON, before a parser builds a tree of it. */
public final class SchemaJson {
    /** Of a schema and its references together. */
    public static final int MAX_TOKENS = 250_000;

    public static final int MAX_DEPTH = 500;

    /** Avro's parser accepts comments. */
    private static final JsonFactory JSON =
            JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

    private SchemaJson() {}

    /** Returns the number of tokens. Fails with INVALID if the schema or a reference is not JSON, or if they exceed a limit. */
    public static int requireWithinLimits(RegisteredSchema schema) {
        int tokens = count(schema.text(), 0);
        for (RegisteredSchema.Reference reference : schema.references()) {
            tokens = count(reference.text(), tokens);
        }
        return tokens;
    }

    /** An INVALID error with the position and the reason, without the parser's description of its own settings. */
    public static FreshetException notJson(JsonProcessingException error) {
        JsonLocation at = error.getLocation();
        return SchemaErrors.because("The schema is not valid JSON"
                + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()) + ": "
                + error.getOriginalMessage()
                        .replaceFirst("(?s) \\((start marker at|for \\w+ starting at|bound as) .*", ""));
    }

    private static int count(String text, int before) {
        int tokens = before;
        try (JsonParser parser = JSON.createParser(text)) {
            while (parser.nextToken() != null) {
                tokens++;
                if (tokens > MAX_TOKENS || parser.getParsingContext().getNestingDepth() > MAX_DEPTH) {
                    throw SchemaErrors.because("The schema is too large: it has more than " + MAX_TOKENS
                            + " JSON tokens or " + MAX_DEPTH + " levels of nesting");
                }
            }
            return tokens;
        } catch (JsonProcessingException e) {
            throw notJson(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
