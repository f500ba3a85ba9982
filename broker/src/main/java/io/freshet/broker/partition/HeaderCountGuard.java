// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import io.freshet.storage.format.BatchHeader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.common.utils.internals.Crc32C;

/**
 * Protects Kafka's record parser from batches with very many headers. The parser needs up to 150 bytes of heap for a header that takes
 * two bytes before compression, so a batch of a few kilobytes can exhaust the heap. Thread-safe.
 */
public final class HeaderCountGuard {
    /** The number of headers in one batch that may be parsed. */
    static final int MAX_HEADERS = 1 << 20;

    /** The most that {@link #pack} adds to the size of a record: a header count, a key length and a value length. */
    public static final int PACKING_BYTES = 7;

    private static final int MIN_HEADER_BYTES = 2;
    private static final int LENGTH_POSITION = 8;
    private static final int CRC_POSITION = 17;
    private static final int CHECKED_POSITION = 21;

    private HeaderCountGuard() {}

    /** Whether the parser would load more than {@link #MAX_HEADERS} headers of the batch. Loads none. */
    public static boolean in(RecordBatch batch) {
        if (!(batch instanceof DefaultRecordBatch v2)
                || (!batch.isCompressed() && batch.sizeInBytes() <= MAX_HEADERS * MIN_HEADER_BYTES)) {
            return false;
        }
        long headers = 0;
        try (RecordInput in = new RecordInput(v2.recordInputStream(BufferSupplier.NO_CACHING))) {
            for (int left = v2.countOrNull(); left > 0 && headers <= MAX_HEADERS; left--) {
                headers += in.skipRecord();
            }
        } catch (IOException | RuntimeException e) {
            return false; // The parser fails at the same record, and reports why.
        }
        return headers > MAX_HEADERS;
    }

    /** For readers that ignore headers: the batch itself, or a copy without headers if it has too many. */
    public static MutableRecordBatch withoutExcess(MutableRecordBatch batch) {
        return in(batch)
                ? rewrite(batch, headers -> ByteBuffer.allocate(1))
                        .batches()
                        .iterator()
                        .next()
                : batch;
    }

    /** A copy of all batches, each as by {@link #withoutExcess(MutableRecordBatch)}. */
    public static MemoryRecords withoutExcess(MemoryRecords records) {
        ByteBufferOutputStream out = new ByteBufferOutputStream(records.sizeInBytes());
        records.batches().forEach(batch -> withoutExcess(batch).writeTo(out));
        return MemoryRecords.readableRecords(out.buffer().flip());
    }

    /** A copy in which each record has one header, whose value is the encoding of the original headers. */
    public static MemoryRecords pack(MutableRecordBatch batch) {
        return rewrite(batch, headers -> {
            ByteBuffer packed = ByteBuffer.allocate(PACKING_BYTES + headers.remaining());
            ByteUtils.writeVarint(1, packed);
            ByteUtils.writeVarint(0, packed);
            ByteUtils.writeVarint(headers.remaining(), packed);
            return packed.put(headers).flip();
        });
    }

    /** Reverses {@link #pack}. */
    public static MemoryRecords unpack(MutableRecordBatch batch) {
        return rewrite(batch, packed -> {
            ByteUtils.readVarint(packed);
            ByteUtils.readVarint(packed);
            ByteUtils.readVarint(packed);
            return packed;
        });
    }

    /** @param change replaces the end of each record, starting at its header count */
    private static MemoryRecords rewrite(MutableRecordBatch batch, UnaryOperator<ByteBuffer> change) {
        DefaultRecordBatch v2 = (DefaultRecordBatch) batch;
        ByteBufferOutputStream target = new ByteBufferOutputStream(batch.sizeInBytes());
        batch.writeTo(target);
        target.position(BatchHeader.HEADER_BYTES);
        CompressionType codec = batch.compressionType();
        try (InputStream in = v2.recordInputStream(BufferSupplier.NO_CACHING);
                OutputStream out = Compression.of(codec).build().wrapForOutput(target, RecordBatch.MAGIC_VALUE_V2)) {
            for (int left = v2.countOrNull(); left > 0; left--) {
                rewriteRecord(in.readNBytes(ByteUtils.readVarint(in)), change, out);
            }
        } catch (IOException | RuntimeException e) {
            throw new InvalidRecordException("The batch at offset " + batch.baseOffset() + " is malformed", e);
        }
        ByteBuffer bytes = target.buffer().flip();
        bytes.putInt(LENGTH_POSITION, bytes.limit() - LENGTH_POSITION - Integer.BYTES);
        bytes.putInt(CRC_POSITION, (int) Crc32C.compute(bytes, CHECKED_POSITION, bytes.limit() - CHECKED_POSITION));
        return MemoryRecords.readableRecords(bytes);
    }

    private static void rewriteRecord(byte[] record, UnaryOperator<ByteBuffer> change, OutputStream out)
            throws IOException {
        ByteBuffer fields = ByteBuffer.wrap(record);
        fields.get();
        ByteUtils.readVarlong(fields);
        ByteUtils.readVarint(fields);
        Utils.readBytes(fields, ByteUtils.readVarint(fields));
        Utils.readBytes(fields, ByteUtils.readVarint(fields));
        int keptBytes = fields.position();
        ByteBuffer headers = change.apply(fields);
        ByteBuffer size = ByteBuffer.allocate(Long.BYTES);
        ByteUtils.writeVarint(keptBytes + headers.remaining(), size);
        out.write(size.array(), 0, size.position());
        out.write(record, 0, keptBytes);
        out.write(headers.array(), headers.position(), headers.remaining());
    }

    /** Tracks the position in a record, because the parser finds the next record by the declared size. */
    private static final class RecordInput extends FilterInputStream {
        private long leftBytes;

        RecordInput(InputStream records) {
            super(records);
        }

        /** Returns the record's number of headers. */
        int skipRecord() throws IOException {
            leftBytes = ByteUtils.readVarint(in);
            discard(1);
            ByteUtils.readVarlong(this);
            ByteUtils.readVarint(this);
            discard(Math.max(0, ByteUtils.readVarint(this)));
            discard(Math.max(0, ByteUtils.readVarint(this)));
            int headers = ByteUtils.readVarint(this);
            if (headers < 0 || headers > leftBytes) {
                throw new IOException("The header count does not fit the record");
            }
            discard(leftBytes);
            return headers;
        }

        private void discard(long bytes) throws IOException {
            if (bytes > leftBytes) {
                throw new IOException("A field exceeds the record");
            }
            in.skipNBytes(bytes);
            leftBytes -= bytes;
        }

        @Override
        public int read() throws IOException {
            leftBytes--;
            return in.read();
        }
    }
}
