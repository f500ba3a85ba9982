// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.undo;

import io.freshet.metadata.TaggedFields;
import io.freshet.metadata.record.UndoRecord;
import io.freshet.metadata.undo.UndoEntry.Closing;
import io.freshet.metadata.undo.UndoEntry.Defaults;
import io.freshet.metadata.undo.UndoEntry.InitialRetention;
import io.freshet.metadata.undo.UndoEntry.Lineage;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import io.freshet.rpc.WireReader;
import io.freshet.rpc.WireWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/** Converts entries to records and back. The name is {@code kind/subject}, and the value has the fields in order, in Base64. */
public final class UndoCodec {
    private static final Map<Class<?>, String> KINDS = Map.of(
            Closing.class, "closing",
            DeletedTopic.class, "deleted",
            Lineage.class, "lineage",
            KeptRecords.class, "records",
            Lowered.class, "lowered",
            Defaults.class, "defaults",
            UndoEntry.Purged.class, "purged",
            InitialRetention.class, "initial");

    private UndoCodec() {}

    static String kind(Class<?> type) {
        return Objects.requireNonNull(KINDS.get(type));
    }

    /** The record that adds or replaces the entry. */
    public static ApiMessageAndVersion put(UndoEntry entry) {
        WireWriter out = new WireWriter();
        write(out, entry);
        return record(
                entry,
                StandardCharsets.US_ASCII
                        .decode(Base64.getEncoder().encode(out.written()))
                        .toString());
    }

    public static ApiMessageAndVersion remove(UndoEntry entry) {
        return record(entry, null);
    }

    private static ApiMessageAndVersion record(UndoEntry entry, @Nullable String value) {
        return new UndoRecord(kind(entry.getClass()) + "/" + entry.subject(), value).versioned();
    }

    private static void write(WireWriter out, UndoEntry entry) {
        if (entry instanceof Closing closing) {
            out.writeUuid(closing.topicId()).writeUuid(closing.successorId());
        } else if (entry instanceof DeletedTopic topic) {
            out.writeUuid(topic.topicId())
                    .writeString(topic.name())
                    .writeLong(topic.deletedAtMs())
                    .writeLong(topic.untilMs())
                    .writeInt(topic.partitions())
                    .writeInt(topic.replicationFactor())
                    .writeInt(topic.leaderEpoch())
                    .writeLong(topic.sizeBytes())
                    .writeLong(topic.readersDigest())
                    .writeList(topic.incompletePartitions(), WireWriter::writeInt)
                    .writeMap(new TreeMap<>(topic.configs()), WireWriter::writeString, WireWriter::writeString);
        } else if (entry instanceof Lineage lineage) {
            out.writeUuid(lineage.topicId())
                    .writeString(lineage.originalName())
                    .writeList(lineage.formerIds(), WireWriter::writeUuid);
            if (!lineage.endOffsets().isEmpty()) {
                out.writeList(lineage.endOffsets(), WireWriter::writeLong);
            }
        } else if (entry instanceof KeptRecords kept) {
            out.writeLong(kept.streamId())
                    .writeList(
                            kept.steps(),
                            (to, step) -> to.writeLong(step.endOffset())
                                    .writeLong(step.sizeBytes())
                                    .writeLong(step.untilMs()));
            writeLimits(out, kept.removedBy());
        } else if (entry instanceof Lowered lowered) {
            out.writeString(lowered.subject()).writeLong(lowered.untilMs());
            if (!lowered.heldBytes().isEmpty()) {
                writeSizes(out, lowered.heldBytes());
            }
        } else if (entry instanceof UndoEntry.Purged purged) {
            TaggedFields.NONE.write(out.writeLong(purged.atMs()));
        } else if (entry instanceof Defaults defaults) {
            writeLimits(out, defaults.limits());
        } else {
            out.writeLong(((InitialRetention) entry).retentionMs());
        }
    }

    static UndoEntry read(String kind, String value) {
        WireReader in = new WireReader(
                "An undo entry", ByteBuffer.wrap(Base64.getDecoder().decode(value)));
        return switch (kind) {
            case "closing" -> new Closing(in.readUuid(), in.readUuid());
            case "deleted" ->
                new DeletedTopic(
                        in.readUuid(),
                        in.readString(),
                        in.readLong(),
                        in.readLong(),
                        in.readInt(),
                        in.readInt(),
                        in.readInt(),
                        in.readLong(),
                        in.readLong(),
                        in.readList(WireReader::readInt),
                        in.readMap(WireReader::readString, WireReader::readString));
            case "lineage" ->
                new Lineage(
                        in.readUuid(),
                        in.readString(),
                        in.readList(WireReader::readUuid),
                        in.remaining() == 0 ? List.of() : in.readList(WireReader::readLong));
            case "records" ->
                new KeptRecords(
                        in.readLong(),
                        in.readList(from -> new KeptRecords.Step(from.readLong(), from.readLong(), from.readLong())),
                        readLimits(in));
            case "lowered" ->
                new Lowered(in.readString(), in.readLong(), in.remaining() == 0 ? Map.of() : readSizes(in));
            case "defaults" -> new Defaults(readLimits(in));
            case "purged" -> new UndoEntry.Purged(in.readLong());
            case "initial" -> new InitialRetention(in.readLong());
            default -> throw in.damaged("has the unknown kind " + kind);
        };
    }

    public static void writeSizes(WireWriter out, Map<Integer, Long> sizes) {
        out.writeMap(new TreeMap<>(sizes), WireWriter::writeInt, WireWriter::writeLong);
    }

    public static Map<Integer, Long> readSizes(WireReader in) {
        return in.readMap(WireReader::readInt, WireReader::readLong);
    }

    public static void writeLimits(WireWriter out, RetentionLimits limits) {
        out.writeLong(limits.ms()).writeLong(limits.bytes()).writeBoolean(limits.isApplied());
    }

    public static RetentionLimits readLimits(WireReader in) {
        return new RetentionLimits(in.readLong(), in.readLong(), in.readBoolean());
    }
}
