// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The optional fields at the end of a record, a row or a command: count int, then per field tag int, length int and value. Readers skip
 * the tags that they do not know. Immutable.
 */
public final class TaggedFields {
    public static final TaggedFields NONE = new TaggedFields(new TreeMap<>());

    private final SortedMap<Integer, ByteBuffer> values;

    private TaggedFields(SortedMap<Integer, ByteBuffer> values) {
        this.values = values;
    }

    public TaggedFields with(int tag, ByteBuffer value) {
        SortedMap<Integer, ByteBuffer> more = new TreeMap<>(values);
        more.put(tag, value.slice());
        return new TaggedFields(more);
    }

    /** A flag is a field with an empty value, which is present only if the flag is set. */
    public TaggedFields withFlag(int tag, boolean isSet) {
        return isSet ? with(tag, ByteBuffer.allocate(0)) : this;
    }

    public Optional<ByteBuffer> get(int tag) {
        return Optional.ofNullable(values.get(tag)).map(ByteBuffer::duplicate);
    }

    public boolean has(int tag) {
        return values.containsKey(tag);
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    public ByteBuffer encode() {
        WireWriter out = new WireWriter();
        write(out);
        return out.written();
    }

    public void write(WireWriter out) {
        out.writeMap(
                values,
                WireWriter::writeInt,
                (to, value) -> to.writeInt(value.remaining()).writeRaw(List.of(value)));
    }

    /** Reads all of {@code bytes}. */
    public static TaggedFields decode(ByteBuffer bytes) {
        WireReader in = new WireReader("the tagged fields of a metadata record", (short) 0, bytes);
        TaggedFields fields = read(in);
        in.requireEnd();
        return fields;
    }

    /** The values are views of the input. */
    public static TaggedFields read(WireReader in) {
        Map<Integer, ByteBuffer> values = in.readMap(WireReader::readInt, from -> from.readRaw(from.readInt()));
        return new TaggedFields(new TreeMap<>(values));
    }
}
