// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.schemas.formats.RegisteredSchema;
import io.freshet.schemas.formats.RegisteredSchema.Reference;
import io.freshet.schemas.formats.TextBudget;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class AvroTextTest {
    private static AvroText text(String schema, String... references) {
        List<Reference> named = Arrays.stream(references)
                .map(reference -> new Reference("r", reference.replace('\'', '"')))
                .toList();
        RegisteredSchema registered = new RegisteredSchema("AVRO", schema.replace('\'', '"'), named);
        return new AvroText(AvroSchemas.parse(registered), TextBudget::forValidation);
    }

    @Test
    void topLevelBytesHaveNoLength() {
        assertThat(text("'bytes'").read(new byte[] {'A'})).hasToString("\"QQ==\"");
    }

    @Test
    void namesAreNotValidatedAndAReferenceCanOccurTwice() {
        String kind = "{'type': 'enum', 'name': 'my-db.Kind', 'symbols': ['in-stock']}";
        String item = "{'type': 'record', 'name': 'my-db.Item', 'fields': [{'name': 'a-b', 'type': 'Kind'}]}";

        assertThat(text("['null', 'my-db.Item']", kind, item, kind, item).read(new byte[] {2, 0}))
                .hasToString("{\"a-b\":\"in-stock\"}");
    }

    @Test
    void elementsWithoutBytesAreReadUpToALimit() {
        AvroText nulls = text("{'type': 'array', 'items': 'null'}");

        assertThat(nulls.read(new byte[] {6, 0})).hasToString("[null,null,null]");
        assertThatThrownBy(() -> nulls.read(new byte[] {(byte) 0x80, (byte) 0x80, 1, 0}))
                .hasMessageContaining("more than 2064 values");
    }

    /** Avro's second pass takes minutes for this schema. */
    @Test
    @Timeout(30)
    void aLongChainOfTypesIsParsedInLinearTime() {
        String chain = IntStream.range(1, 12_000)
                .mapToObj(i -> "{'type': 'record', 'name': 'C" + i + "', 'fields': [{'name': 'a', 'type': 'C" + (i - 1)
                        + "'}]}")
                .collect(Collectors.joining(", "));

        assertThat(text("[{'type': 'fixed', 'name': 'C0', 'size': 0}, " + chain + "]")
                        .read(new byte[] {2}))
                .hasToString("{\"a\":\"\"}");
        assertThatThrownBy(() -> text("[" + chain + "]")).hasMessageContaining("C0 is not defined");
    }

    @Test
    void aSmallSchemaCanUseANameBeforeItsDefinition() {
        String schema = """
                {'type': 'record', 'name': 'R', 'fields': [
                  {'name': 'a', 'type': 'E'}, {'name': 'b', 'type': {'type': 'enum', 'name': 'E', 'symbols': ['X']}}]}""";

        assertThat(text(schema).read(new byte[] {0, 0})).hasToString("{\"a\":\"X\",\"b\":\"X\"}");
        assertThatThrownBy(() -> text("'Unknown'")).hasMessageContaining("Unknown");
    }

    @Test
    void aSchemaWithTooManyTokensIsNotParsed() {
        assertThatThrownBy(() -> text("{'type': 'int', 'x': [" + "{},".repeat(200_000) + "{}]}"))
                .hasMessageContaining("more than 250000 JSON tokens");
    }
}
