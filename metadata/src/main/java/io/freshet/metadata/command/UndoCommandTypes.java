// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.command;

import io.freshet.metadata.command.CommandType.Done;
import io.freshet.metadata.undo.RetentionLimits;
import io.freshet.metadata.undo.UndoCodec;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/** The commands that keep deleted topics and records, and restore them: their numbers and encodings. From {@code freshet.version} 5. */
public final class UndoCommandTypes {
    private static final Codec<RetentionLimits> LIMITS = Codec.of(UndoCodec::writeLimits, UndoCodec::readLimits);
    private static final Codec<Long> BYTES = Codec.of(WireWriter::writeLong, WireReader::readLong);

    /** The leaders of these partitions of closing topics have uploaded all records. */
    public static final CommandType<List<Uploaded>, Done> CONFIRM_UPLOADED = CommandType.doing(
                    100,
                    "confirmUploaded",
                    MirrorWait.NONE,
                    Codec.<List<Uploaded>>of(
                            (out, all) -> out.writeList(
                                    all,
                                    (to, one) -> to.writeUuid(one.topicId)
                                            .writeInt(one.partition)
                                            .writeInt(one.leaderEpoch)
                                            .writeBoolean(one.hasOpenTransaction)),
                            in -> in.readList(from ->
                                    new Uploaded(from.readUuid(), from.readInt(), from.readInt(), from.readBoolean()))))
            .repeatable();

    public static final CommandType<Undelete, Done> UNDELETE_TOPIC = CommandType.doing(
            101,
            "undeleteTopic",
            MirrorWait.BEST_EFFORT,
            Codec.of(
                    (WireWriter out, Undelete wanted) -> out.writeUuid(wanted.topicId)
                            .writeString(wanted.name)
                            .writeUuid(wanted.replacedId)
                            .writeMap(new TreeMap<>(wanted.configs), WireWriter::writeString, WireWriter::writeString),
                    in -> new Undelete(
                            in.readUuid(),
                            in.readString(),
                            in.readUuid(),
                            in.readMap(WireReader::readString, WireReader::readString))));

    /** Responds with false, and changes nothing, if the records are not to be kept. The handler of DeleteRecords waits for the mirror. */
    public static final CommandType<Keep, Boolean> KEEP_RECORDS = CommandType.of(
                    102,
                    "keepRecords",
                    MirrorWait.NONE,
                    Codec.of(
                            (WireWriter out, Keep keep) -> LIMITS.write(
                                    out.writeLong(keep.streamId)
                                            .writeInt(keep.leaderEpoch)
                                            .writeLong(keep.endOffset)
                                            .writeLong(keep.sizeBytes)
                                            .writeBoolean(keep.isExpiry),
                                    keep.removedBy),
                            in -> new Keep(
                                    in.readLong(),
                                    in.readInt(),
                                    in.readLong(),
                                    in.readLong(),
                                    in.readBoolean(),
                                    LIMITS.read(in))),
                    Codec.of(WireWriter::writeBoolean, WireReader::readBoolean))
            .repeatable();

    public static final CommandType<Restore, List<Restored>> RESTORE_RECORDS = CommandType.of(
            103,
            "restoreRecords",
            MirrorWait.BEST_EFFORT,
            Codec.of(
                    (WireWriter out, Restore wanted) -> LIMITS.write(out.writeUuid(wanted.topicId), wanted.limits),
                    in -> new Restore(in.readUuid(), LIMITS.read(in))),
            Codec.<List<Restored>>of(
                    (out, all) -> out.writeList(
                            all,
                            (to, one) -> to.writeInt(one.partition)
                                    .writeLong(one.startOffset)
                                    .writeLong(one.endOffset)),
                    in -> in.readList(from -> new Restored(from.readInt(), from.readLong(), from.readLong()))));

    /** Deletes these deleted or closing topics permanently, and the kept records of the others. */
    public static final CommandType<List<Uuid>, Done> PURGE = CommandType.doing(
            104,
            "purge",
            MirrorWait.BEST_EFFORT,
            Codec.<List<Uuid>>of(
                    (out, ids) -> out.writeList(ids, WireWriter::writeUuid), in -> in.readList(WireReader::readUuid)));

    /** A broker's default retention. */
    public static final CommandType<RetentionLimits, Done> REPORT_RETENTION =
            CommandType.doing(105, "reportRetention", MirrorWait.NONE, LIMITS).repeatable();

    /** From {@code freshet.version} 6. */
    public static final CommandType<MoveStart, Done> MOVE_START = CommandType.doing(
                    106,
                    "moveStart",
                    MirrorWait.NONE,
                    Codec.of(
                            (WireWriter out, MoveStart move) -> out.writeLong(move.streamId)
                                    .writeInt(move.leaderEpoch)
                                    .writeLong(move.offset)
                                    .writeLong(move.lostOffset),
                            in -> new MoveStart(in.readLong(), in.readInt(), in.readLong(), in.readLong())))
            .repeatable();

    /** Adds the sizes of a leader's partitions to these marks. From {@code freshet.version} 6. */
    public static final CommandType<List<Lowered>, Done> REPORT_HELD = CommandType.doing(
                    107,
                    "reportHeld",
                    MirrorWait.NONE,
                    Codec.<List<Lowered>>of(
                            (out, all) -> out.writeList(
                                    all,
                                    (to, one) -> UndoCodec.writeSizes(
                                            to.writeString(one.subject()).writeLong(one.untilMs()), one.heldBytes())),
                            in -> in.readList(from ->
                                    new Lowered(from.readString(), from.readLong(), UndoCodec.readSizes(from)))))
            .repeatable();

    /** Releases about this many bytes of the oldest kept data, and responds with their actual number. From {@code freshet.version} 6. */
    public static final CommandType<Long, Long> RELEASE_OLDEST =
            CommandType.of(108, "releaseOldest", MirrorWait.NONE, BYTES, BYTES);

    public static final List<CommandType<?, ?>> ALL = List.of(
            CONFIRM_UPLOADED,
            UNDELETE_TOPIC,
            KEEP_RECORDS,
            RESTORE_RECORDS,
            PURGE,
            REPORT_RETENTION,
            MOVE_START,
            REPORT_HELD,
            RELEASE_OLDEST);

    private UndoCommandTypes() {}

    public record Uploaded(Uuid topicId, int partition, int leaderEpoch, boolean hasOpenTransaction) {}

    /**
     * @param replacedId the topic that has the name and is deleted first, or the zero ID
     * @param configs override those of the deleted topic, unless it replaces another one
     */
    public record Undelete(Uuid topicId, String name, Uuid replacedId, Map<String, String> configs) {
        public Undelete(Uuid topicId, String name, Uuid replacedId) {
            this(topicId, name, replacedId, Map.of());
        }
    }

    /**
     * Moves a partition's log start offset to {@code endOffset} without a trim.
     *
     * @param isExpiry whether ordinary retention removes the records, which are then kept only as long as earlier ones; only 0.4.0 sets it
     * @param removedBy {@link RetentionLimits#NONE} for DeleteRecords
     */
    public record Keep(
            long streamId,
            int leaderEpoch,
            long endOffset,
            long sizeBytes,
            boolean isExpiry,
            RetentionLimits removedBy) {}

    /**
     * Raises a partition's log start offset irreversibly, and leaves the trim to its leader.
     *
     * @param lostOffset if positive, the log start offset is lowered from this value instead, because the log now ends below it
     */
    public record MoveStart(long streamId, int leaderEpoch, long offset, long lostOffset) {}

    /** @param limits the topic's present retention */
    public record Restore(Uuid topicId, RetentionLimits limits) {}

    public record Restored(int partition, long startOffset, long endOffset) {}
}
