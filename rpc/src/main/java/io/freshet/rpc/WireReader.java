// SPDX-License-Identifier: Apache-2.0
package io.freshet.rpc;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of {@link WireWriter}. Every read is bounds-checked; corrupt input causes a FreshetException INVALID that states what
 * was being read and where. Not thread-safe.
 */
public final class WireReader {
    private final UnaryOperator<String> describe;
    private final short version;
    private final ByteBuffer buffer;

    /** @param what names the bytes in errors */
    public WireReader(String what, short version, ByteBuffer buffer) {
        this(how -> "The encoding of " + what + " is corrupt: it " + how, version, buffer);
    }

    /** For a message whose fields do not depend on a version. */
    public WireReader(String what, ByteBuffer buffer) {
        this(
                how -> "Received a malformed " + what + ": it " + how
                        + "; make sure that all nodes run the same version",
                (short) 0,
                buffer);
    }

    private WireReader(UnaryOperator<String> describe, short version, ByteBuffer buffer) {
        this.describe = describe;
        this.version = version;
        this.buffer = buffer.slice();
    }

    /** The version that is being read. */
    public short version() {
        return version;
    }

    public byte readByte() {
        return need(Byte.BYTES).get();
    }

    public boolean readBoolean() {
        byte value = readByte();
        if (value != 0 && value != 1) {
            throw damaged("has " + value + " where 0 or 1 is expected");
        }
        return value == 1;
    }

    public short readShort() {
        return need(Short.BYTES).getShort();
    }

    public int readInt() {
        return need(Integer.BYTES).getInt();
    }

    public long readLong() {
        return need(Long.BYTES).getLong();
    }

    public Uuid readUuid() {
        return new Uuid(readLong(), readLong());
    }

    @Nullable
    public String readNullableString() {
        int length = readInt();
        if (length == -1) {
            return null;
        }
        need(length);
        byte[] utf8 = new byte[length];
        buffer.get(utf8);
        return new String(utf8, StandardCharsets.UTF_8);
    }

    public String readString() {
        String value = readNullableString();
        if (value == null) {
            throw damaged("is missing a required string");
        }
        return value;
    }

    /** An element has at least one byte, so that a damaged count cannot take much memory. */
    public <T> List<T> readList(Function<WireReader, T> element) {
        int count = requireCount(readInt());
        List<T> values = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            values.add(element.apply(this));
        }
        return values;
    }

    public <T> Set<T> readSet(Function<WireReader, T> element) {
        return new LinkedHashSet<>(readList(element));
    }

    /** In the order of the bytes. */
    public <K, V> Map<K, V> readMap(Function<WireReader, K> key, Function<WireReader, V> value) {
        int count = requireCount(readInt());
        Map<K, V> values = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            values.put(key.apply(this), value.apply(this));
        }
        return values;
    }

    /** Reads {@code empty} from Kafka's own encoding at {@code messageVersion}. */
    public <M extends Message> M readMessage(M empty, int messageVersion) {
        ByteBufferAccessor bytes = new ByteBufferAccessor(readRaw(readInt()));
        empty.read(bytes, (short) messageVersion);
        if (bytes.remaining() > 0) {
            throw damaged("has " + bytes.remaining() + " trailing bytes after a Kafka message");
        }
        return empty;
    }

    public long readVarlong() {
        long value = readUnsigned();
        return (value >>> 1) ^ -(value & 1);
    }

    public int readVarint() {
        return requireInt(readVarlong(), Integer.MIN_VALUE);
    }

    public boolean readVarBoolean() {
        return readVarlong() != 0;
    }

    /** Returns a view. */
    public @Nullable ByteBuffer readVarBytes() {
        int length = readVarint();
        return length < 0 ? null : readRaw(length);
    }

    public @Nullable String readNullableVarString() {
        ByteBuffer bytes = readVarBytes();
        return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes).toString();
    }

    /** Reads null as the empty string. */
    public String readVarString() {
        return Objects.requireNonNullElse(readNullableVarString(), "");
    }

    public long readUnsigned() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = readByte();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw damaged("has a varint of more than 64 bits");
    }

    public int readUnsignedInt() {
        return requireInt(readUnsigned(), 0);
    }

    /** Returns a view. */
    public ByteBuffer readUnsignedBytes() {
        return readRaw(readUnsignedInt());
    }

    public <T> List<T> readUnsignedList(Supplier<T> element) {
        List<T> values = new ArrayList<>();
        for (int left = requireCount(readUnsignedInt()); left > 0; left--) {
            values.add(element.get());
        }
        return values;
    }

    /** Returns a view. */
    public ByteBuffer readRaw(int length) {
        ByteBuffer bytes = need(length).slice(buffer.position(), length);
        buffer.position(buffer.position() + length);
        return bytes;
    }

    public int remaining() {
        return buffer.remaining();
    }

    /** Everything must have been read. */
    public void requireEnd() {
        if (buffer.hasRemaining()) {
            throw damaged("has " + buffer.remaining() + " more bytes than version " + version + " defines");
        }
    }

    public FreshetException damaged(String how) {
        return new FreshetException(
                ErrorKind.INVALID, describe.apply(how + ", at byte " + buffer.position() + " of " + buffer.limit()));
    }

    private int requireCount(int count) {
        if (count < 0 || count > buffer.remaining()) {
            throw damaged("declares " + count + " elements");
        }
        return count;
    }

    private int requireInt(long value, int min) {
        if (value < min || value > Integer.MAX_VALUE) {
            throw damaged("has the number " + value + ", which is out of range");
        }
        return (int) value;
    }

    private ByteBuffer need(int bytes) {
        if (bytes < 0 || buffer.remaining() < bytes) {
            throw damaged("should have " + bytes + " more bytes");
        }
        return buffer;
    }
}
