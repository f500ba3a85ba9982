// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.command.CommandType.Done;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The commands that restore a topic from a backup. A restore is identified by its topic and the ID of its first stream. */
public final class TopicRestoreCommandTypes {
    /** Responds with the ID of the first stream. The other partitions have the next IDs. */
    public static final CommandType<Begin, Long> BEGIN = CommandType.of(
                    110,
                    "beginTopicRestore",
                    MirrorWait.NONE,
                    Codec.of(
                            (WireWriter out, Begin begin) -> out.writeString(begin.topic)
                                    .writeList(begin.startOffsets, WireWriter::writeLong)
                                    .writeInt(begin.replicationFactor)
                                    .writeInt(begin.leaderEpoch)
                                    .writeLong(begin.sizeBytes)
                                    .writeMap(
                                            new TreeMap<>(begin.configs),
                                            WireWriter::writeString,
                                            WireWriter::writeString),
                            in -> new Begin(
                                    in.readString(),
                                    in.readList(WireReader::readLong),
                                    in.readInt(),
                                    in.readInt(),
                                    in.readLong(),
                                    in.readMap(WireReader::readString, WireReader::readString))),
                    Codec.of(WireWriter::writeLong, WireReader::readLong))
            .repeatable();

    public static final CommandType<Append, Done> APPEND = CommandType.doing(
                    111,
                    "appendRestoredObject",
                    MirrorWait.NONE,
                    Codec.of(
                            (WireWriter out, Append append) -> out.writeString(append.topic)
                                    .writeLong(append.firstStreamId)
                                    .writeLong(append.objectId)
                                    .writeLong(append.sizeBytes)
                                    .writeList(append.segments, StreamCommandTypes::writeSegment),
                            in -> new Append(
                                    in.readString(),
                                    in.readLong(),
                                    in.readLong(),
                                    in.readLong(),
                                    in.readList(StreamCommandTypes::readSegment))))
            .repeatable();

    public static final CommandType<Finish, Done> FINISH = CommandType.doing(
            112,
            "finishTopicRestore",
            MirrorWait.BEST_EFFORT,
            Codec.of(
                    (WireWriter out, Finish finish) -> out.writeString(finish.topic)
                            .writeLong(finish.firstStreamId)
                            .writeList(finish.endOffsets, WireWriter::writeLong),
                    in -> new Finish(in.readString(), in.readLong(), in.readList(WireReader::readLong))));

    public static final List<CommandType<?, ?>> ALL = List.of(BEGIN, APPEND, FINISH);

    private TopicRestoreCommandTypes() {}

    /**
     * @param startOffsets by partition
     * @param leaderEpoch the maximum in the backup
     */
    public record Begin(
            String topic,
            List<Long> startOffsets,
            int replicationFactor,
            int leaderEpoch,
            long sizeBytes,
            Map<String, String> configs) {
        public Begin {
            Objects.requireNonNull(topic);
            startOffsets = List.copyOf(startOffsets);
            configs = Map.copyOf(configs);
        }
    }

    public record Append(
            String topic, long firstStreamId, long objectId, long sizeBytes, List<StreamSegment> segments) {}

    /** @param endOffsets by partition */
    public record Finish(String topic, long firstStreamId, List<Long> endOffsets) {
        public Finish {
            Objects.requireNonNull(topic);
            endOffsets = List.copyOf(endOffsets);
        }
    }
}
