// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Turns;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.columns.RecordErrors;
import io.freshet.tables.engine.columns.ValueKind;
import io.freshet.tables.engine.rows.HeapSize;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.NarrowColumns;
import io.freshet.tables.engine.rows.RowChange;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.rows.WriterMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.iceberg.data.Record;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts records to rows, and adds the columns that they need. It looks at a slice of records at a time, so that new columns get types
 * that hold all of their values. A rejected record adds no column. Used by one thread, for one commit.
 */
public final class RowConverter {
    private static final Logger LOG = LoggerFactory.getLogger(RowConverter.class);

    /** The heap that the decoded records of one slice may take. A small record can decode to a large value. */
    private static final long MAX_SLICE_BYTES = 32L << 20;

    private static final long SLOT_BYTES = 8;

    private final long maxSliceBytes = Math.min(MAX_SLICE_BYTES, WriterMemory.slotBytes() / 8);
    private final GrowingTable table;
    private final Decoders decoders;
    private final Turns turns = new Turns();
    private final ExcludedFields excluded;
    private RowColumns columns;
    private boolean hasLogged;
    private @Nullable NarrowColumns narrow;
    private Map<String, ValueKind> widerNumbers = Map.of();

    /** Null for an append-only table. */
    private final @Nullable KeyedRecords keyed;

    /** @param isDebezium whether an event that deletes the row precedes each tombstone */
    public RowConverter(GrowingTable table, Decoders decoders, boolean isDebezium) {
        this(table, decoders, isDebezium, false);
    }

    /** @param keepsPositions whether the rows of an upsert table store their positions in the source database */
    public RowConverter(GrowingTable table, Decoders decoders, boolean isDebezium, boolean keepsPositions) {
        this.table = table;
        this.decoders = decoders;
        columns = new RowColumns(table);
        excluded = new ExcludedFields(table.table(), columns.layout());
        keyed = KeyColumns.of(table.table()).isPresent() ? new KeyedRecords(table, isDebezium, keepsPositions) : null;
    }

    /** @param reason why the record cannot be decoded; empty if it can */
    private record Draft(
            ConsumerRecord<byte @Nullable [], byte @Nullable []> record,
            @Nullable DecodedValue key,
            @Nullable DecodedValue value,
            String reason) {}

    /** The table properties that the records so far have changed. */
    public Map<String, String> properties() {
        Map<String, String> found = excluded.properties();
        Map<String, String> ofKeys = keyed == null ? Map.of() : keyed.properties();
        if (found.isEmpty()) {
            return ofKeys;
        }
        Map<String, String> all = new HashMap<>(ofKeys);
        all.putAll(found);
        return all;
    }

    public ExcludedFields excluded() {
        return excluded;
    }

    /** Blocks the first record that needs one of these columns replaced, and all later ones. With null, no record is blocked for that. */
    public void stopFor(@Nullable NarrowColumns narrow) {
        this.narrow = narrow;
    }

    /** The numbers of that record, by field path; empty if there is none. */
    public Map<String, ValueKind> widerNumbers() {
        return widerNumbers;
    }

    /** The layout of the rows of the latest slice. */
    public RowLayout layout() {
        return columns.layout();
    }

    /** Converts {@code records} in their order, one slice at a time as the iteration reaches it. It can be iterated once. */
    public Iterable<ConvertedRecord> convert(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        return convert(records, slice -> {});
    }

    /** @param onSlice sees each slice before its first element is returned. The table's columns may have changed for it */
    public Iterable<ConvertedRecord> convert(
            List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records,
            Consumer<List<ConvertedRecord>> onSlice) {
        Iterator<ConsumerRecord<byte @Nullable [], byte @Nullable []>> remaining = records.iterator();
        return () -> new Iterator<>() {
            private Iterator<ConvertedRecord> slice = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                return slice.hasNext() || remaining.hasNext();
            }

            @Override
            public ConvertedRecord next() {
                if (!slice.hasNext() && remaining.hasNext()) {
                    List<ConvertedRecord> converted = convertSlice(decodeSlice(remaining));
                    onSlice.accept(converted);
                    slice = converted.iterator();
                }
                return slice.next();
            }
        };
    }

    private List<Draft> decodeSlice(Iterator<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        List<Draft> drafts = new ArrayList<>();
        long rowBytes = SLOT_BYTES * layout().schema().columns().size();
        long sizeBytes = 0;
        while (sizeBytes < maxSliceBytes && records.hasNext()) {
            ConsumerRecord<byte @Nullable [], byte @Nullable []> record = records.next();
            turns.step();
            try {
                DecodedValue key = decode(decoders.keys(), record.key(), record.headers());
                DecodedValue value = decode(decoders.values(), record.value(), record.headers());
                sizeBytes += rowBytes + sizeBytes(key) + sizeBytes(value);
                drafts.add(new Draft(record, key, value, ""));
            } catch (RuntimeException | StackOverflowError e) {
                drafts.add(new Draft(record, null, null, reasonOf(e)));
            }
        }
        return drafts;
    }

    private static long sizeBytes(@Nullable DecodedValue decoded) {
        return decoded == null
                ? 0
                : HeapSize.of(decoded.value()) + HeapSize.of(decoded.change().before());
    }

    /** Only a fault of the record is a reason. Errors of the registry, for example, are thrown again. */
    private String reasonOf(Throwable error) {
        if (error instanceof FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            return RecordErrors.bounded(String.valueOf(e.getMessage()));
        }
        if (error instanceof StackOverflowError) {
            return "The record or its schema is nested too deeply to be converted";
        }
        if (!hasLogged) {
            hasLogged = true;
            LOG.warn(
                    "Unexpected error while converting a record for {}",
                    table.table().name(),
                    error);
        }
        return RecordErrors.bounded("The record cannot be converted because of an unexpected error: " + error);
    }

    /** Rows are converted again after the table has assigned IDs to their new columns. */
    private List<ConvertedRecord> convertSlice(List<Draft> drafts) {
        RowChange.Delete lastMove = keyed == null ? null : keyed.lastMove();
        Map<String, ValueKind> ofEarlierSlice = widerNumbers;
        while (true) {
            widerNumbers = ofEarlierSlice;
            columns.stopFor(narrow);
            if (keyed != null) {
                keyed.rewindTo(lastMove);
            }
            List<ConvertedRecord> converted = drafts.stream().map(this::fill).toList();
            boolean hasGrown = columns.grow();
            if (keyed != null && keyed.addOwnColumns(layout(), converted)) {
                columns = new RowColumns(table);
            } else if (!hasGrown) {
                return converted;
            }
            excluded.use(layout());
        }
    }

    private static @Nullable DecodedValue decode(Decoder decoder, byte @Nullable [] bytes, Headers headers) {
        return bytes == null ? null : decoder.decode(bytes, headers);
    }

    private ConvertedRecord fill(Draft draft) {
        turns.step();
        if (!widerNumbers.isEmpty()) {
            return blocked(draft);
        }
        if (!draft.reason().isEmpty()) {
            return new ConvertedRecord(draft.record(), null, null, draft.reason());
        }
        try {
            DecodedValue key = excluded.key(draft.key());
            DecodedValue value = excluded.value(draft.value(), columns::placed);
            ConvertedRecord converted = columns.fit(key, value, layout -> fit(layout, draft, key, value));
            excluded.removeHeaders(converted.row());
            return converted;
        } catch (RowColumns.TooNarrow e) {
            widerNumbers = e.numbers;
            return blocked(draft);
        } catch (IdentityChange e) {
            return new ConvertedRecord(draft.record(), null, null, String.valueOf(e.getMessage()), true);
        } catch (RuntimeException | StackOverflowError e) {
            return new ConvertedRecord(draft.record(), null, null, reasonOf(e));
        }
    }

    private static ConvertedRecord blocked(Draft draft) {
        return new ConvertedRecord(draft.record(), null, null, "A column needs a wider type first", true);
    }

    private ConvertedRecord fit(
            RowLayout layout, Draft draft, @Nullable DecodedValue key, @Nullable DecodedValue value) {
        if (keyed != null) {
            return keyed.convert(layout, draft.record(), key, draft.key(), value);
        }
        Record row = layout.row(draft.record(), key == null ? null : key.value(), value == null ? null : value.value());
        return new ConvertedRecord(draft.record(), row, null, "");
    }
}
