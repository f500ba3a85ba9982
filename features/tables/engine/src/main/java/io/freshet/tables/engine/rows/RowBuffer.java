// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import io.freshet.common.runtime.Turns;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.avro.AvroSchemaUtil;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.avro.DataWriter;
import org.apache.iceberg.data.avro.PlannedDataReader;
import org.jspecify.annotations.Nullable;

/**
 * Rows that wait for their files, by partition. They are held in Iceberg's Avro encoding, which is several times smaller than their
 * objects, has a known size, and can be read with a later schema. Used by one thread.
 */
final class RowBuffer {
    private static final long ROW_BYTES = 28;
    private static final long PARTITION_BYTES = 200;

    /** The Avro schema takes this much for each column. */
    private static final long SCHEMA_COLUMN_BYTES = 600;

    private final Map<StructLike, Rows> partitions = new HashMap<>();
    private final Turns turns = new Turns();

    /** Each row starts with the index of its schema in this list. */
    private final List<org.apache.avro.Schema> schemas = new ArrayList<>();

    private final Map<Integer, PlannedDataReader<Record>> readers = new HashMap<>();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final BinaryEncoder encoder = EncoderFactory.get().binaryEncoder(bytes, null);
    private @Nullable Encoding encoding;
    private @Nullable Schema readSchema;
    private long sizeBytes;

    private record Encoding(Schema schema, DataWriter<Record> writer) {}

    private static final class Rows {
        final Queue<byte[]> encoded = new ArrayDeque<>(1);
        long sizeBytes;
    }

    /** Returns the size of the partition's rows. Does not retain {@code partition}. */
    long add(PartitionKey partition, Schema schema, Record row) {
        byte[] encoded = encode(schema, row);
        long added = ROW_BYTES + encoded.length;
        Rows rows = partitions.get(partition);
        if (rows == null) {
            rows = new Rows();
            partitions.put(partition.copy(), rows);
            added += PARTITION_BYTES + HeapSize.of(partition);
        }
        rows.encoded.add(encoded);
        rows.sizeBytes += added;
        sizeBytes += added;
        turns.step();
        return rows.sizeBytes;
    }

    @SuppressWarnings("ReferenceEquality") // Schema has no equals
    private byte[] encode(Schema schema, Record row) {
        Encoding current = encoding;
        if (current == null || current.schema != schema) {
            org.apache.avro.Schema avro = AvroSchemaUtil.convert(schema, "row");
            current = new Encoding(schema, DataWriter.create(avro));
            schemas.add(avro);
            encoding = current;
            sizeBytes += SCHEMA_COLUMN_BYTES * schema.idToName().size();
        }
        try {
            bytes.reset();
            encoder.writeInt(schemas.size() - 1);
            current.writer.write(row, encoder);
            encoder.flush();
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new IllegalStateException("Cannot encode a row in memory", e);
        }
    }

    /** Removes the rows of a partition and passes them on in their order, with {@code schema}, which must cover their own. */
    @SuppressWarnings("ReferenceEquality")
    void drain(StructLike partition, Schema schema, Consumer<Record> consumer) {
        Rows rows = partitions.remove(partition);
        if (rows == null) {
            return;
        }
        sizeBytes -= rows.sizeBytes;
        if (readSchema != schema) {
            readSchema = schema;
            readers.clear();
        }
        BinaryDecoder decoder = null;
        for (byte[] encoded = rows.encoded.poll(); encoded != null; encoded = rows.encoded.poll()) {
            decoder = DecoderFactory.get().binaryDecoder(encoded, decoder);
            consumer.accept(decode(decoder, schema));
        }
        if (partitions.isEmpty()) {
            clear();
        }
    }

    private Record decode(BinaryDecoder decoder, Schema schema) {
        try {
            return readers.computeIfAbsent(decoder.readInt(), index -> {
                        PlannedDataReader<Record> reader = PlannedDataReader.create(schema);
                        reader.setSchema(schemas.get(index));
                        return reader;
                    })
                    .read(null, decoder);
        } catch (IOException e) {
            throw new IllegalStateException("Cannot decode a buffered row", e);
        }
    }

    List<StructLike> largestFirst() {
        return partitions.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().sizeBytes))
                .map(Map.Entry::getKey)
                .toList();
    }

    int partitionCount() {
        return partitions.size();
    }

    long sizeBytes() {
        return sizeBytes;
    }

    void clear() {
        partitions.clear();
        schemas.clear();
        readers.clear();
        encoding = null;
        sizeBytes = 0;
    }
}
