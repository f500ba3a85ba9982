// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.Arrangement;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.formats.Change;
import io.freshet.tables.engine.formats.ConvertedRecord;
import io.freshet.tables.engine.formats.DecodedValue;
import io.freshet.tables.engine.formats.Decoder;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.RowConverter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No single record stops the conversion of others, or exhausts memory. */
class RowConverterTest {
    @TempDir
    Path directory;

    private static Iterable<ConvertedRecord> convert(
            Warehouse warehouse, int count, IntFunction<Object> field, Consumer<List<ConvertedRecord>> onSlice) {
        Decoder decoder = bytes -> new DecodedValue(Map.of("v", field.apply(bytes[0])), null, true, Change.WRITE);
        GrowingTable table = new GrowingTable(new PublishedTopic("raw", "json").table(warehouse), Arrangement.NONE);
        List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            records.add(new ConsumerRecord<>("orders", 0, i, null, new byte[] {(byte) i}));
        }
        return new RowConverter(table, new Decoders(decoder, decoder), false).convert(records, onSlice);
    }

    @Test
    void anUnexpectedErrorRejectsOnlyItsRecord() {
        IntFunction<Object> field = n -> switch (n) {
            case 0 -> throw new IllegalStateException("a bug");
            case 1 -> throw new StackOverflowError();
            case 2 -> "fits";
            default -> throw new FreshetException(ErrorKind.UNAVAILABLE, "The registry is down");
        };
        try (Warehouse warehouse = Warehouse.create(directory)) {
            assertThat(convert(warehouse, 3, field, slice -> {}).iterator())
                    .toIterable()
                    .extracting(ConvertedRecord::reason)
                    .containsExactly(
                            "The record cannot be converted because of an unexpected error: java.lang.IllegalStateException: a bug",
                            "The record or its schema is nested too deeply to be converted",
                            "");
            assertThatThrownBy(convert(warehouse, 4, field, slice -> {}).iterator()::next)
                    .hasMessage("The registry is down");
        }
    }

    @Test
    void smallRecordsWithLargeValuesAreConvertedInSlices() {
        String large = "x".repeat(4 << 20);
        List<Integer> sizes = new ArrayList<>();
        try (Warehouse warehouse = Warehouse.create(directory)) {
            convert(warehouse, 10, n -> large, slice -> sizes.add(slice.size()))
                    .forEach(one -> assertThat(one.reason()).isEmpty());
        }
        assertThat(sizes).containsExactly(4, 4, 2);
    }
}
