// SPDX-License-Identifier: Apache-2.0
package io.freshet.rpc;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one message into a growing buffer. Not thread-safe. There are three families of fields: big-endian with a fixed width,
 * zigzag varints ({@code writeVar*}), and unsigned varints ({@code writeUnsigned*}). A length is encoded like the numbers of its family.
 */
public final class WireWriter {
    private static final int MAX_VARLONG_BYTES = 10;
    /** Keeps the small fields that follow a large one from causing another copy. */
    private static final int SPARE_BYTES = 64;

    private final short version;
    private ByteBuffer buffer = ByteBuffer.allocate(64);

    /** For a message whose fields do not depend on a version. */
    public WireWriter() {
        this((short) 0);
    }

    public WireWriter(short version) {
        this.version = version;
    }

    /** The version that is to be written. */
    public short version() {
        return version;
    }

    public WireWriter writeByte(int value) {
        room(Byte.BYTES).put((byte) value);
        return this;
    }

    public WireWriter writeBoolean(boolean value) {
        writeByte(value ? 1 : 0);
        return this;
    }

    public WireWriter writeShort(int value) {
        room(Short.BYTES).putShort((short) value);
        return this;
    }

    public WireWriter writeInt(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    public WireWriter writeLong(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    public WireWriter writeUuid(Uuid value) {
        writeLong(value.getMostSignificantBits());
        writeLong(value.getLeastSignificantBits());
        return this;
    }

    /** Length int (−1 for null), then UTF-8. */
    public WireWriter writeString(@Nullable String value) {
        if (value == null) {
            return writeInt(-1);
        }
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        writeInt(utf8.length);
        room(utf8.length).put(utf8);
        return this;
    }

    /** Count int, then the elements. */
    public <T> WireWriter writeList(Collection<T> values, BiConsumer<WireWriter, T> element) {
        writeInt(values.size());
        values.forEach(value -> element.accept(this, value));
        return this;
    }

    /** Count int, then key and value of each entry, in the map's order. */
    public <K, V> WireWriter writeMap(
            Map<K, V> values, BiConsumer<WireWriter, K> key, BiConsumer<WireWriter, V> value) {
        writeList(values.entrySet(), (out, entry) -> {
            key.accept(out, entry.getKey());
            value.accept(out, entry.getValue());
        });
        return this;
    }

    /** Length int, then Kafka's own encoding of {@code message} at {@code messageVersion}. */
    public WireWriter writeMessage(Message message, int messageVersion) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        message.addSize(size, cache, (short) messageVersion);
        writeInt(size.totalSize());
        message.write(new ByteBufferAccessor(room(size.totalSize())), cache, (short) messageVersion);
        return this;
    }

    public WireWriter writeVarlong(long value) {
        return writeUnsigned((value << 1) ^ (value >> 63));
    }

    public WireWriter writeVarBoolean(boolean value) {
        return writeVarlong(value ? 1 : 0);
    }

    /** The length of null is -1. */
    public WireWriter writeVarBytes(@Nullable ByteBuffer value) {
        return value == null
                ? writeVarlong(-1)
                : writeVarlong(value.remaining()).writeRaw(List.of(value));
    }

    public WireWriter writeVarString(@Nullable String value) {
        return writeVarBytes(value == null ? null : StandardCharsets.UTF_8.encode(value));
    }

    public WireWriter writeUnsigned(long value) {
        ByteUtils.writeUnsignedVarlong(value, room(MAX_VARLONG_BYTES));
        return this;
    }

    public WireWriter writeUnsignedBytes(ByteBuffer value) {
        return writeUnsigned(value.remaining()).writeRaw(List.of(value));
    }

    public <T> WireWriter writeUnsignedList(Collection<T> values, Consumer<T> element) {
        writeUnsigned(values.size());
        values.forEach(element);
        return this;
    }

    /** Writes the buffers without a length, and leaves their positions unchanged. */
    public WireWriter writeRaw(List<ByteBuffer> parts) {
        ByteBuffer target = room(parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> target.put(part.duplicate()));
        return this;
    }

    public int position() {
        return buffer.position();
    }

    public void patchInt(int position, int value) {
        buffer.putInt(position, value);
    }

    /** What was written, as a view. */
    public ByteBuffer written() {
        return buffer.duplicate().flip();
    }

    private ByteBuffer room(int bytes) {
        if (buffer.remaining() < bytes) {
            int needed = Math.addExact(buffer.position() + SPARE_BYTES, bytes);
            int doubled = (int) Math.min(Integer.MAX_VALUE - 8L, 2L * buffer.capacity());
            buffer = ByteBuffer.allocate(Math.max(needed, doubled)).put(buffer.flip());
        }
        return buffer;
    }
}
