// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.backup;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileConstants;
import org.apache.avro.file.DataFileReader;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.file.SeekableByteArrayInput;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.jspecify.annotations.Nullable;

/** A manifest or manifest list as plain Avro records. Iceberg's own writers would assign sequence numbers and row IDs again. */
record AvroFile(Schema schema, Map<String, byte[]> header, List<GenericRecord> rows) {
    private static final int DELETED = 2;

    static AvroFile read(InputFile file) throws IOException {
        byte[] bytes;
        try (InputStream stored = file.newStream()) {
            bytes = stored.readAllBytes();
        }
        try (DataFileReader<GenericRecord> in =
                new DataFileReader<>(new SeekableByteArrayInput(bytes), new GenericDatumReader<>())) {
            // Avro ignores an incomplete block. Each complete one ends with the marker that also ends the header.
            int headerEnd = (int) in.previousSync();
            if (!Arrays.equals(
                    bytes,
                    headerEnd - DataFileConstants.SYNC_SIZE,
                    headerEnd,
                    bytes,
                    bytes.length - DataFileConstants.SYNC_SIZE,
                    bytes.length)) {
                throw new EOFException(file.location() + " is truncated");
            }
            Map<String, byte[]> header = new TreeMap<>();
            in.getMetaKeys().stream()
                    .filter(key -> !DataFileWriter.isReservedMeta(key))
                    .forEach(key -> header.put(key, in.getMeta(key)));
            List<GenericRecord> rows = new ArrayList<>();
            in.forEach(rows::add);
            return new AvroFile(in.getSchema(), header, rows);
        }
    }

    /** Returns the size in bytes, which is the same each time. */
    long write(OutputFile file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataFileWriter<GenericRecord> writer = new DataFileWriter<>(new GenericDatumWriter<>())) {
            header.forEach(writer::setMeta);
            writer.setCodec(CodecFactory.deflateCodec(6)).create(schema, bytes);
            for (GenericRecord row : rows) {
                writer.append(row);
            }
        }
        try (OutputStream out = file.createOrOverwrite()) {
            bytes.writeTo(out);
        }
        return bytes.size();
    }

    /** Whether the file of a manifest entry is a part of the snapshot. */
    static boolean isLive(GenericRecord entry) {
        return (int) entry.get("status") != DELETED;
    }

    static GenericRecord file(GenericRecord entry) {
        return (GenericRecord) entry.get("data_file");
    }

    /** Null also if the format version does not have the field. */
    static @Nullable Object optional(GenericRecord row, String field) {
        return row.hasField(field) ? row.get(field) : null;
    }
}
