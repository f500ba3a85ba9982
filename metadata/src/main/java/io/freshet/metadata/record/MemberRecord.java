// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.record;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.TaggedFields;
import io.freshet.metadata.WalLanes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/**
 * What is kept of a broker, as a whole: brokerId int, brokerEpoch long, flags byte (1 lapsed, 2 drained, 4 revoked), count int, then
 * per entry of its {@link WalLanes} length int and text in UTF-8. The tagged fields are those of the lanes.
 */
public final class MemberRecord extends FreshetRecord {
    static final short API_KEY = FIRST_API_KEY + 12;
    private static final int LAPSED = 1;
    private static final int DRAINED = 2;
    private static final int REVOKED = 4;

    private MemberState member = new MemberState(0, 0, false, false, WalLanes.NONE);

    MemberRecord() {
        super(API_KEY);
    }

    public MemberRecord(MemberState member) {
        this();
        this.member = member;
    }

    public MemberState member() {
        return member;
    }

    @Override
    public short since() {
        return member.isRevoked() ? FreshetVersion.REVOCATION : FreshetVersion.CLUSTER;
    }

    @Override
    int sizeBytes() {
        int size = Integer.BYTES + Long.BYTES + 1 + Integer.BYTES;
        for (String lane : member.lanes().entries()) {
            size += Integer.BYTES + lane.getBytes(StandardCharsets.UTF_8).length;
        }
        return size;
    }

    @Override
    void encode(Writable out) {
        out.writeInt(member.brokerId());
        out.writeLong(member.brokerEpoch());
        out.writeByte((byte) ((member.isLapsed() ? LAPSED : 0)
                | (member.isDrained() ? DRAINED : 0)
                | (member.isRevoked() ? REVOKED : 0)));
        List<String> lanes = member.lanes().entries();
        out.writeInt(lanes.size());
        for (String lane : lanes) {
            byte[] name = lane.getBytes(StandardCharsets.UTF_8);
            out.writeInt(name.length);
            out.writeByteArray(name);
        }
    }

    @Override
    void decode(Readable in) {
        int brokerId = in.readInt();
        long brokerEpoch = in.readLong();
        int flags = in.readByte();
        int count = in.readInt();
        List<String> lanes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            lanes.add(new String(in.readArray(in.readInt()), StandardCharsets.UTF_8));
        }
        member = new MemberState(
                brokerId,
                brokerEpoch,
                (flags & LAPSED) != 0,
                (flags & REVOKED) != 0,
                (flags & DRAINED) != 0,
                WalLanes.ofEntries(lanes));
    }

    @Override
    TaggedFields tags() {
        return member.lanes().tags();
    }

    @Override
    void decodeTags(TaggedFields tags) {
        member = member.holding(member.lanes().withTags(tags));
    }

    @Override
    public String toString() {
        return "MemberRecord(" + member + ")";
    }
}
