// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.StreamSegment;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.TaggedFields;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.record.PlaceWalRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** The rows' bytes, as {@link Table} lays them out. */
final class Rows {
    private static final byte VERSION = 0;
    private static final int LAPSED = 1;
    private static final int DRAINED = 2;
    private static final int REVOKED = 4;

    /** The sizes of values without their derived part. */
    private static final int STREAM_BYTES = 1 + 16 + 4 + 16;

    private static final int SEGMENT_BYTES = 1 + 5 * 8;

    private Rows() {}

    /** The stored fields of a stream that are not in Kafka's partition record. */
    record Stream(Uuid topicId, int partition, long startOffset, long endOffset, StreamCounters counters) {
        Stream with(StreamCounters others) {
            return new Stream(topicId, partition, startOffset, endOffset, others);
        }

        byte[] encode() {
            return counters.writeTo(ByteBuffer.allocate(STREAM_BYTES + StreamCounters.BYTES)
                            .put(VERSION)
                            .putLong(topicId.getMostSignificantBits())
                            .putLong(topicId.getLeastSignificantBits())
                            .putInt(partition)
                            .putLong(startOffset)
                            .putLong(endOffset))
                    .array();
        }

        static Stream decode(byte[] value) {
            ByteBuffer in = open(value);
            Uuid topicId = new Uuid(in.getLong(), in.getLong());
            return new Stream(topicId, in.getInt(), in.getLong(), in.getLong(), StreamCounters.readFrom(in));
        }
    }

    /** A value as it is in snapshots. */
    static byte[] withoutDerived(Table table, byte[] value) {
        int length = switch (table) {
            case STREAMS -> STREAM_BYTES;
            case MANIFESTS -> SEGMENT_BYTES;
            default -> value.length;
        };
        return length == value.length ? value : Arrays.copyOf(value, length);
    }

    /** An object as stored; {@code retiredAtMs} is −1 while a live segment names it. */
    record StoredObject(long sizeBytes, int liveSegments, long retiredAtMs) {
        byte[] encode() {
            return ByteBuffer.allocate(1 + 8 + 4 + 8)
                    .put(VERSION)
                    .putLong(sizeBytes)
                    .putInt(liveSegments)
                    .putLong(retiredAtMs)
                    .array();
        }

        static StoredObject decode(byte[] value) {
            ByteBuffer in = open(value);
            return new StoredObject(in.getLong(), in.getInt(), in.getLong());
        }
    }

    /** A WAL as stored. The placement is omitted for a WAL in the cluster's object store. */
    static byte[] encodeWal(WalState wal) {
        byte[] placement = wal.placement().isMain() ? new byte[0] : PlaceWalRecord.encode(wal.placement());
        return ByteBuffer.allocate(1 + 2 * 8 + placement.length)
                .put(VERSION)
                .putLong(wal.startSlot())
                .putLong(wal.sealedEndSlot())
                .put(placement)
                .array();
    }

    static WalState decodeWal(byte[] key, byte[] value) {
        ByteBuffer keyIn = ByteBuffer.wrap(key);
        ByteBuffer in = open(value);
        return new WalState(
                keyIn.getInt(),
                keyIn.getLong(),
                in.getLong(),
                in.getLong(),
                in.hasRemaining() ? PlaceWalRecord.decodePlacement(in) : WalPlacement.MAIN);
    }

    /** The bound is omitted if it equals the segment's maximum timestamp, as it usually does. */
    static byte[] encodeSegment(StreamSegment segment, long timestampBoundMs) {
        boolean hasBound = timestampBoundMs > segment.maxTimestampMs();
        ByteBuffer out = ByteBuffer.allocate(SEGMENT_BYTES + (hasBound ? Long.BYTES : 0))
                .put(VERSION)
                .putLong(segment.endOffset())
                .putLong(segment.objectId())
                .putLong(segment.sizeBytes())
                .putLong(segment.minTimestampMs())
                .putLong(segment.maxTimestampMs());
        return (hasBound ? out.putLong(timestampBoundMs) : out).array();
    }

    /** See {@link ManifestRows}. */
    static long timestampBoundMs(byte[] segment) {
        return ByteBuffer.wrap(segment).getLong(segment.length - Long.BYTES);
    }

    static StreamSegment decodeSegment(byte[] key, byte[] value) {
        ByteBuffer keyIn = ByteBuffer.wrap(key);
        ByteBuffer in = open(value);
        return new StreamSegment(
                keyIn.getLong(), keyIn.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    /** The tagged fields are omitted if there are none. */
    static byte[] encodeMember(MemberState member) {
        List<byte[]> names = member.lanes().entries().stream()
                .map(lane -> lane.getBytes(StandardCharsets.UTF_8))
                .toList();
        int namesBytes = names.stream().mapToInt(name -> 4 + name.length).sum();
        TaggedFields tags = member.lanes().tags();
        ByteBuffer tail = tags.isEmpty() ? ByteBuffer.allocate(0) : tags.encode();
        ByteBuffer out = ByteBuffer.allocate(1 + 8 + 1 + 4 + namesBytes + tail.remaining())
                .put(VERSION)
                .putLong(member.brokerEpoch())
                .put((byte) ((member.isLapsed() ? LAPSED : 0)
                        | (member.isDrained() ? DRAINED : 0)
                        | (member.isRevoked() ? REVOKED : 0)))
                .putInt(names.size());
        names.forEach(name -> out.putInt(name.length).put(name));
        return out.put(tail).array();
    }

    static MemberState decodeMember(byte[] key, byte[] value) {
        ByteBuffer in = open(value);
        long brokerEpoch = in.getLong();
        int flags = in.get();
        int count = in.getInt();
        List<String> lanes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] name = new byte[in.getInt()];
            in.get(name);
            lanes.add(new String(name, StandardCharsets.UTF_8));
        }
        int brokerId = ByteBuffer.wrap(key).getInt();
        return new MemberState(
                brokerId,
                brokerEpoch,
                (flags & LAPSED) != 0,
                (flags & REVOKED) != 0,
                (flags & DRAINED) != 0,
                WalLanes.ofEntries(lanes).withTags(in.hasRemaining() ? TaggedFields.decode(in) : TaggedFields.NONE));
    }

    static PendingReassignment decodeReassignment(byte[] key, byte[] value) {
        ByteBuffer keyIn = ByteBuffer.wrap(key);
        return new PendingReassignment(
                new Uuid(keyIn.getLong(), keyIn.getLong()),
                keyIn.getInt(),
                open(value).getInt());
    }

    static byte[] encodeReassignmentTarget(int brokerId) {
        return ByteBuffer.allocate(5).put(VERSION).putInt(brokerId).array();
    }

    static byte[] key(Uuid topicId) {
        return key(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits());
    }

    static byte[] key(long id) {
        return ByteBuffer.allocate(8).putLong(id).array();
    }

    static byte[] key(long first, long second) {
        return ByteBuffer.allocate(16).putLong(first).putLong(second).array();
    }

    static byte[] key(Uuid topicId, int partition) {
        return ByteBuffer.allocate(20)
                .putLong(topicId.getMostSignificantBits())
                .putLong(topicId.getLeastSignificantBits())
                .putInt(partition)
                .array();
    }

    static byte[] key(int brokerId) {
        return ByteBuffer.allocate(4).putInt(brokerId).array();
    }

    static byte[] key(int brokerId, long brokerEpoch) {
        return ByteBuffer.allocate(12).putInt(brokerId).putLong(brokerEpoch).array();
    }

    static byte[] key(int brokerId, long brokerEpoch, long streamId) {
        return ByteBuffer.allocate(20)
                .putInt(brokerId)
                .putLong(brokerEpoch)
                .putLong(streamId)
                .array();
    }

    static byte[] encodeId(long id) {
        return ByteBuffer.allocate(9).put(VERSION).putLong(id).array();
    }

    static long decodeId(byte[] value) {
        return open(value).getLong();
    }

    static ByteBuffer open(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        byte version = in.get();
        if (version != VERSION) {
            throw new FreshetException(
                    ErrorKind.CORRUPT,
                    "A metadata row has version " + version + ", but this node supports version " + VERSION
                            + ": it was written by a newer version; upgrade this node");
        }
        return in;
    }
}
