// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.console;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/** Records as the console shows them. */
final class RecordRows {
    private RecordRows() {}

    /**
     * What a broker found in one partition, rows in offset order: all that match between the two offsets.
     *
     * @param skipped offsets before them that were left out, since a live view had no room for them
     */
    record Found(
            int partition,
            long startOffset,
            long endOffset,
            long fromOffset,
            long toOffset,
            long bytes,
            long skipped,
            List<Row> rows) {}

    /** The same of several partitions. */
    record Page(List<Found> partitions) {}

    /** One record. */
    record Row(int partition, long offset, long timestampMs, Bytes key, Bytes value, List<Named> headers) {}

    /** A header. */
    record Named(String name, Bytes value) {}

    /**
     * Bytes of users.
     *
     * @param text as it was written if it is UTF-8, else in Base64; null for a record's null
     * @param size of the whole, in bytes
     * @param schemaId the schema registry's id at the beginning, −1 if there seems to be none; the text is what follows it
     * @param format by which a schema made JSON of it; null if none did
     * @param problem why none did, although there is a registry; else null
     */
    record Bytes(
            @Nullable String text,
            boolean isText,
            boolean isCut,
            int size,
            int schemaId,
            @Nullable String format,
            @Nullable String problem) {}

    static Row row(int partition, Record record, Payloads payloads, int maxBytes) {
        List<Named> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            byte[] value = header.value();
            headers.add(
                    new Named(header.key(), payloads.read(value == null ? null : ByteBuffer.wrap(value), maxBytes)));
        }
        return new Row(
                partition,
                record.offset(),
                record.timestamp(),
                payloads.read(record.key(), maxBytes),
                payloads.read(record.value(), maxBytes),
                headers);
    }
}
