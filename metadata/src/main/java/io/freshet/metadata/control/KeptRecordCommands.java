// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.command.UndoCommandTypes.Keep;
import io.freshet.metadata.command.UndoCommandTypes.MoveStart;
import io.freshet.metadata.command.UndoCommandTypes.Restore;
import io.freshet.metadata.command.UndoCommandTypes.Restored;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.ManifestView.StreamBounds;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.metadata.undo.RetentionLimits;
import io.freshet.metadata.undo.UndoCodec;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Keeps the records that DeleteRecords or a lowered retention removes, and restores them. Metadata thread. */
final class KeptRecordCommands {
    /** Bounds the steps of a stream. Records are kept up to this fraction of the time longer. */
    static final int STEPS_PER_RETENTION = 16;

    private final CommandInputs inputs;

    KeptRecordCommands(CommandInputs inputs) {
        this.inputs = inputs;
    }

    Decision<Boolean> keep(Speculation state, Keep request) {
        StreamBounds stream = StreamCommands.requireLeader(state, request.streamId(), request.leaderEpoch());
        KeptRecords kept = state.undo()
                .get(KeptRecords.class, request.streamId())
                .flatMap(known -> known.at(0, stream.startOffset()))
                .orElse(null);
        long retentionMs = inputs.undoRetentionMs(state);
        long stepMs = Math.max(1, retentionMs / STEPS_PER_RETENTION);
        long keptUntilMs = kept == null ? 0 : kept.last().untilMs();
        long untilMs = request.isExpiry()
                ? keptUntilMs
                : state.undo()
                        .lowered(stream.topicId())
                        .filter(mark -> request.removedBy().isApplied())
                        .map(Lowered::untilMs)
                        .orElse(((inputs.clock().wallMs() + retentionMs) / stepMs + 1) * stepMs);
        if (request.endOffset()
                <= (kept == null ? stream.startOffset() : kept.last().endOffset())) {
            return Decision.of(List.of(), true);
        }
        if (untilMs == 0 || retentionMs == 0) {
            return Decision.of(List.of(), false);
        }
        if (request.endOffset() > stream.endOffset() && FreshetVersion.of(state.image()) < FreshetVersion.ERASURE) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Stream " + request.streamId() + " is uploaded only up to offset " + stream.endOffset()
                            + "; retry");
        }
        KeptRecords.Step step = new KeptRecords.Step(request.endOffset(), request.sizeBytes(), untilMs);
        KeptRecords next = kept == null
                ? new KeptRecords(request.streamId(), List.of(step), request.removedBy())
                : kept.plus(
                        step,
                        keptUntilMs == 0 || kept.removedBy().isApplied() ? request.removedBy() : RetentionLimits.NONE);
        return Decision.of(List.of(UndoCodec.put(next)), true);
    }

    static Decision<Boolean> moveStart(Speculation state, MoveStart request) {
        FreshetVersion.require(state.image(), FreshetVersion.ERASURE, "A deferred trim");
        StreamBounds stream = StreamCommands.requireLeader(state, request.streamId(), request.leaderEpoch());
        KeptRecords kept =
                state.undo().get(KeptRecords.class, request.streamId()).orElse(null);
        KeptRecords next = null;
        if (request.lostOffset() > 0) {
            next = kept != null && kept.last().endOffset() == request.lostOffset()
                    ? kept.truncatedTo(request.offset())
                    : null;
        } else if (request.offset()
                > Math.max(stream.startOffset(), kept == null ? 0 : kept.last().endOffset())) {
            KeptRecords.Step step = new KeptRecords.Step(request.offset(), 0, 0);
            next = new KeptRecords(request.streamId(), List.of(step), RetentionLimits.NONE);
        }
        return Decision.of(next == null ? List.of() : List.of(UndoCodec.put(next)), true);
    }

    /** Each restored partition gets a new leader epoch, because its readers assume that the log start offset only rises within one. */
    Decision<List<Restored>> restore(Speculation state, Restore request) {
        TopicImage topic = state.image().topics().getTopic(request.topicId());
        if (topic == null) {
            throw new FreshetException(ErrorKind.INVALID, "The topic was deleted meanwhile; undelete it first");
        }
        List<ApiMessageAndVersion> records = new ArrayList<>();
        List<Restored> restored = new ArrayList<>();
        new TreeMap<>(topic.partitions()).forEach((partition, registration) -> {
            KeptRecords kept = kept(state, topic, partition).orElse(null);
            long startOffset = kept == null ? 0 : Math.max(kept.releasedOffset(), startOffset(state, kept));
            if (kept == null || startOffset >= kept.last().endOffset()) {
                return;
            }
            requireRaised(topic, kept.removedBy(), request.limits());
            records.add(kept.onlyReleased().map(UndoCodec::put).orElseGet(() -> UndoCodec.remove(kept)));
            records.add(LeaderMoves.versioned(
                    state.image(),
                    new PartitionChangeRecord()
                            .setTopicId(topic.id())
                            .setPartitionId(partition)
                            .setLeader(registration.leader)));
            restored.add(new Restored(partition, startOffset, kept.last().endOffset()));
        });
        if (!restored.isEmpty()) {
            records.addAll(inputs.keepExpiring(state, topic.id()));
        }
        return Decision.of(records, restored);
    }

    private static void requireRaised(TopicImage topic, RetentionLimits removedBy, RetentionLimits present) {
        if (removedBy.isApplied() && !removedBy.isBelow(present)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Retention would remove the records of topic " + topic.name()
                            + " again, because it still has retention.ms=" + present.ms() + " and retention.bytes="
                            + present.bytes() + "; raise the limit with kafka-configs.sh first");
        }
    }

    /** Adds the records that release the kept records of a topic, and accept its configuration as intended. */
    static void release(List<ApiMessageAndVersion> records, Speculation state, TopicImage topic) {
        for (int partition : topic.partitions().keySet()) {
            kept(state, topic, partition).ifPresent(kept -> records.add(advance(state, kept, Long.MAX_VALUE)));
        }
        state.undo().marks(topic.id()).forEach(mark -> records.add(UndoCodec.remove(mark)));
    }

    /** Adds the records that remove the entries of a topic whose streams are removed. */
    static void forget(List<ApiMessageAndVersion> records, Speculation state, Uuid topicId, int partitions) {
        for (int partition = 0; partition < partitions; partition++) {
            long streamId = state.manifests().streamId(topicId, partition).orElse(-1);
            state.undo().get(KeptRecords.class, streamId).map(UndoCodec::remove).ifPresent(records::add);
        }
    }

    /** The record that brings the entry up to {@code nowMs}. */
    static ApiMessageAndVersion advance(Speculation state, KeptRecords kept, long nowMs) {
        return kept.at(nowMs, startOffset(state, kept)).map(UndoCodec::put).orElseGet(() -> UndoCodec.remove(kept));
    }

    static long startOffset(Speculation state, KeptRecords kept) {
        StreamBounds stream = state.manifests().bounds(kept.streamId());
        return stream == null ? Long.MAX_VALUE : stream.startOffset();
    }

    private static Optional<KeptRecords> kept(Speculation state, TopicImage topic, int partition) {
        return state.undo()
                .get(
                        KeptRecords.class,
                        state.manifests().streamId(topic.id(), partition).orElse(-1));
    }
}
