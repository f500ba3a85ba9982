// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.api.SchemaId;
import io.freshet.schemas.formats.client.SchemaRegistry;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.formats.RegistryDecoder.Part;
import io.freshet.tables.engine.rows.ColumnFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RegistryDecoderTest implements Clock {
    private static final String TWO_MESSAGES =
            "syntax = \"proto3\"; message A { int32 a = 1; } message B { string b = 7; }";

    private TestRegistry registry;
    private long nanos;

    @BeforeEach
    void open() throws IOException {
        registry = new TestRegistry();
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private Decoder decoder(ColumnFormat format, Part part) {
        return new RegistryDecoder(
                new SchemaRegistry(RegistryAddress.parse(registry.url()), () -> true),
                SchemaReaders.of(format, true, part.isKey()),
                part,
                TypeMapping.V2,
                new SeenSchemas());
    }

    private static byte[] guid(UUID guid, byte... rest) {
        return ByteBuffer.allocate(17 + rest.length)
                .put((byte) 1)
                .putLong(guid.getMostSignificantBits())
                .putLong(guid.getLeastSignificantBits())
                .put(rest)
                .array();
    }

    @Test
    void theIdOrGuidMayBeInAHeaderOrInFront() {
        int id = registry.register("t-key", "AVRO", "\"long\"");
        UUID guid = registry.guid(id);
        Decoder keys = decoder(ColumnFormat.avro, Part.keys("t"));
        byte[] three = {6};

        Headers withId = new RecordHeaders().add(SchemaId.KEY_HEADER, new byte[] {0, 0, 0, 0, (byte) id});
        assertThat(keys.decode(three, withId).value()).isEqualTo(3L);
        assertThat(keys.decode(three, new RecordHeaders().add(SchemaId.KEY_HEADER, guid(guid)))
                        .value())
                .isEqualTo(3L);
        Headers ofValue = new RecordHeaders().add(SchemaId.VALUE_HEADER, new byte[] {0, 0, 0, 0, 99});
        assertThat(keys.decode(guid(guid, three), ofValue).value()).isEqualTo(3L);
        assertThatThrownBy(() -> keys.decode(three, ofValue)).hasMessage(SchemaId.MISSING);
    }

    @Test
    void aHeaderSelectsTheProtobufMessage() {
        UUID guid = registry.guid(registry.register("t-value", "PROTOBUF", TWO_MESSAGES));
        Headers secondMessage = new RecordHeaders().add(SchemaId.VALUE_HEADER, guid(guid, (byte) 2, (byte) 2));
        byte[] fieldSeven = {(7 << 3) | 2, 1, 'x'};

        DecodedValue decoded = decoder(ColumnFormat.protobuf, Part.values("t")).decode(fieldSeven, secondMessage);

        assertThat(decoded.value())
                .isInstanceOfSatisfying(
                        Map.class,
                        fields -> assertThat(fields.containsValue("x")).isTrue());
    }

    @Test
    void aMissingSchemaIsFoundOnceItIsRegistered() {
        Decoder values = decoder(ColumnFormat.avro, Part.values("t"));
        byte[] value = {0, 0, 0, 0, 1, 6};
        assertThatThrownBy(() -> values.decode(value)).hasMessageContaining("no schema with ID 1");

        registry.register("t-value", "AVRO", "\"long\"");

        await().ignoreExceptions()
                .until(() -> Long.valueOf(3).equals(values.decode(value).value()));
    }

    @Test
    void aCachedSchemaOutlivesAnOutageButNotASecondMeaning() {
        int id = registry.register("t-key", "AVRO", "\"long\"");
        Decoder keys = new RegistryDecoder(
                new SchemaRegistry(RegistryAddress.parse(registry.url()), () -> true),
                SchemaReaders.of(ColumnFormat.avro, true, true),
                Part.keys("t"),
                TypeMapping.V2,
                new SeenSchemas(),
                this);
        byte[] key = {0, 0, 0, 0, 1, 6};
        assertThat(keys.decode(key).value()).isEqualTo(3L);

        registry.fail(1);
        nanos += TimeUnit.MINUTES.toNanos(1);
        assertThat(keys.decode(key).value()).isEqualTo(3L);

        registry.reuseInOtherContext(id, "t-key", "\"int\"");
        nanos += TimeUnit.MINUTES.toNanos(1);
        assertThatThrownBy(() -> keys.decode(key)).hasMessageContaining("ambiguous");
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long nanoTime() {
        return nanos;
    }
}
