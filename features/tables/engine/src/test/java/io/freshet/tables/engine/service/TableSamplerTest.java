// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.variants.ShreddedObject;
import org.apache.iceberg.variants.Variant;
import org.apache.iceberg.variants.VariantMetadata;
import org.apache.iceberg.variants.Variants;
import org.junit.jupiter.api.Test;

class TableSamplerTest {
    @Test
    void bytesThatAreNotTextAreShownInHex() {
        assertThat(TableSampler.text(List.of(
                        ByteBuffer.wrap(new byte[] {9, 65, (byte) 0xc3}, 1, 2), UTF_8.encode("ä"))))
                .isEqualTo("[(hex) 41 c3, ä]");
    }

    @Test
    void longTextIsTruncatedBetweenCharacters() {
        assertThat(TableSampler.text(UTF_8.encode("a" + "😀".repeat(1_000)))).isEqualTo("a" + "😀".repeat(149) + "…");
        assertThat(TableSampler.text("a".repeat(301))).isEqualTo("a".repeat(300) + "…");
    }

    @Test
    void numbersKeepAllDigits() {
        assertThat(TableSampler.text(List.of(Long.MAX_VALUE, new BigDecimal("0.00000000"))))
                .isEqualTo("[9223372036854775807, 0.00000000]");
    }

    @Test
    void aVariantIsShownAsJson() {
        VariantMetadata keys = Variants.metadata("a");
        ShreddedObject object = Variants.object(keys);
        object.put("a", Variants.of("b"));
        assertThat(TableSampler.text(List.of(Variant.of(keys, object)))).isEqualTo("[{\"a\":\"b\"}]");
    }

    @Test
    void fieldNamesKeepTheirDigits() {
        assertThat(TableSampler.withoutFieldIds(Types.StructType.of(
                        Types.NestedField.optional(11, "line1", Types.StringType.get()),
                        Types.NestedField.optional(12, "2", Types.LongType.get()))))
                .isEqualTo("struct<line1: optional string, 2: optional long>");
    }
}
