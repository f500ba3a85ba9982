// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.record;

import io.freshet.metadata.FreshetVersion;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/**
 * The end offsets of streams, for broker-only nodes that did not receive their commits: count int, then per stream streamId and
 * endOffset, each long. It does not change the state of a voter.
 */
public final class StreamEndsRecord extends FreshetRecord {
    static final short API_KEY = FIRST_API_KEY + 21;

    private List<StreamEnd> ends = List.of();

    /** The end of the committed records of a stream, exclusive. */
    public record StreamEnd(long streamId, long endOffset) {}

    StreamEndsRecord() {
        super(API_KEY);
    }

    public StreamEndsRecord(List<StreamEnd> ends) {
        this();
        this.ends = List.copyOf(ends);
    }

    public List<StreamEnd> ends() {
        return ends;
    }

    @Override
    public short since() {
        return FreshetVersion.SCALE;
    }

    @Override
    int sizeBytes() {
        return Integer.BYTES + ends.size() * 2 * Long.BYTES;
    }

    @Override
    void encode(Writable out) {
        out.writeInt(ends.size());
        for (StreamEnd end : ends) {
            out.writeLong(end.streamId());
            out.writeLong(end.endOffset());
        }
    }

    @Override
    void decode(Readable in) {
        List<StreamEnd> read = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            read.add(new StreamEnd(in.readLong(), in.readLong()));
        }
        ends = List.copyOf(read);
    }

    @Override
    public String toString() {
        return "StreamEndsRecord(ends=" + ends + ")";
    }
}
