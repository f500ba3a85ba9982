// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import io.freshet.metadata.command.BrokerCommandTypes;
import io.freshet.metadata.command.MemberCommandTypes;
import io.freshet.metadata.record.MemberRecord;
import io.freshet.metadata.record.MetadataLogSerde;
import io.freshet.rpc.WireWriter;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.api.Test;

/** The bytes of records and commands with and without tagged fields. */
class TaggedFieldsTest {
    private static final WalLanes LANES = WalLanes.of(List.of("s3"));
    private static final String PROCESS = "00000001" + "0000000000000002";
    private static final String NAMES = "00000001" + "00000002" + "7333";
    private static final String REPLICA = "00000001" + "00000000" + "00000000";

    /** The frame version and the record type. */
    private static final String FRAME = "01" + "ad9c01";

    @Test
    void recordWithoutFieldsKeepsVersion0() {
        MemberRecord record = record(LANES);
        assertThat(hex(MetadataLogSerde.encode(record.versioned()))).isEqualTo(FRAME + "00" + PROCESS + "00" + NAMES);
        assertThat(record.requiredLevel()).isEqualTo(FreshetVersion.CLUSTER);
    }

    @Test
    void recordWithFieldsHasVersion1AndRequiresTheLevel() {
        MemberRecord record = record(LANES.withReplica(true));
        String bytes = FRAME + "01" + PROCESS + "00" + NAMES + REPLICA;
        assertThat(hex(MetadataLogSerde.encode(record.versioned()))).isEqualTo(bytes);
        assertThat(read(bytes)).isEqualTo(record.member());
        assertThat(record.requiredLevel()).isEqualTo(FreshetVersion.TAGGED_FIELDS);
    }

    @Test
    void unknownTagsAreSkipped() {
        String fields = "00000002" + "00000063" + "00000002" + "abcd" + "00000000" + "00000000";
        assertThat(read(FRAME + "01" + PROCESS + "00" + NAMES + fields).lanes()).isEqualTo(LANES.withReplica(true));
    }

    @Test
    void valuesAreKeptAndTruncatedOnesAreRejected() {
        ByteBuffer bytes = TaggedFields.NONE.with(5, bytes("abcd")).encode();
        assertThat(TaggedFields.decode(bytes).get(5)).contains(bytes("abcd"));
        assertThat(TaggedFields.decode(bytes).get(6)).isEmpty();
        assertThatThrownBy(() -> TaggedFields.decode(bytes.slice(0, bytes.limit() - 1)))
                .isInstanceOf(FreshetException.class);
    }

    @Test
    void commandOfVersion0OmitsTheFields() {
        assertThat(noteLanes(0)).isEqualTo(PROCESS + NAMES);
        assertThat(noteLanes(1)).isEqualTo(PROCESS + NAMES + REPLICA);
    }

    private static String noteLanes(int version) {
        WireWriter out = new WireWriter((short) version);
        MemberCommandTypes.NOTE_LANES
                .request()
                .write(
                        out,
                        new MemberCommandTypes.Lanes(new BrokerCommandTypes.Process(1, 2), LANES.withReplica(true)));
        return hex(out.written());
    }

    private static MemberRecord record(WalLanes lanes) {
        return new MemberRecord(new MemberState(1, 2, false, false, lanes));
    }

    private static MemberState read(String hex) {
        ByteBuffer value = bytes(hex);
        return ((MemberRecord) new MetadataLogSerde()
                        .read(new ByteBufferAccessor(value), value.remaining())
                        .message())
                .member();
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    private static String hex(ByteBuffer bytes) {
        return HexFormat.of().formatHex(bytes.array(), bytes.position(), bytes.limit());
    }
}
