// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.command.UndoCommandTypes.Uploaded;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.undo.DeletedTopic;
import io.freshet.metadata.undo.KeptRecords;
import io.freshet.metadata.undo.UndoCodec;
import io.freshet.metadata.undo.UndoEntry;
import io.freshet.metadata.undo.UndoEntry.Closing;
import io.freshet.metadata.undo.UndoEntry.InitialRetention;
import io.freshet.metadata.undo.UndoEntry.Lineage;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import io.freshet.metadata.undo.UndoState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Deletes closing topics when their leaders have confirmed the uploads, and removes undo entries when their time is up. A confirmation is
 * final, because no later leader accepts records either. Leaders repeat it, so it is kept only in memory. Metadata thread.
 */
public final class UndoMaintenance {
    /** How long a deletion waits for a fenced leader. This covers a failover, and ends before clients time out. */
    private static final Duration OFFLINE_TIMEOUT = Duration.ofSeconds(20);

    /** How long it waits for a running leader that cannot upload, or cannot open the partition. */
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_CHANGES_PER_CHECK = 1_000;

    /** Every node keeps the entries in memory. Beyond this number, the oldest deleted topics are purged early. */
    private static final int MAX_DELETED_TOPICS = 50_000;

    private final CommandQueue queue;
    private final CommandInputs inputs;
    private final UndeleteCommands commands;
    private final Map<Uuid, Progress> progress = new HashMap<>();
    private long checkedAtNs;
    private boolean isChecking;

    private record Progress(long sinceNs, BitSet confirmed, BitSet complete) {}

    UndoMaintenance(CommandQueue queue, CommandInputs inputs, UndeleteCommands commands) {
        this.queue = queue;
        this.inputs = inputs;
        this.commands = commands;
        this.checkedAtNs = inputs.clock().nanoTime();
    }

    /** The entries of a new cluster at this level of {@code freshet.version}. */
    public List<ApiMessageAndVersion> bootstrap(short level) {
        return level >= FreshetVersion.UNDO
                        && inputs.staticConfig().get(UndoState.INITIAL_RETENTION_MS) instanceof Long retentionMs
                ? List.of(UndoCodec.put(new InitialRetention(retentionMs)))
                : List.of();
    }

    Decision<Boolean> confirm(Speculation state, List<Uploaded> partitions) {
        Set<Closing> affected = new LinkedHashSet<>();
        for (Uploaded uploaded : partitions) {
            PartitionRegistration partition =
                    state.image().topics().getPartition(uploaded.topicId(), uploaded.partition());
            Optional<Closing> closing = state.undo().get(Closing.class, uploaded.topicId());
            if (closing.isPresent() && partition != null && partition.leaderEpoch == uploaded.leaderEpoch()) {
                progress(uploaded.topicId()).confirmed.set(uploaded.partition());
                progress(uploaded.topicId()).complete.set(uploaded.partition(), !uploaded.hasOpenTransaction());
                affected.add(closing.get());
            }
        }
        return Decision.of(completeDue(state, affected.stream()), true);
    }

    private Progress progress(Uuid topicId) {
        return progress.computeIfAbsent(
                topicId, id -> new Progress(inputs.clock().nanoTime(), new BitSet(), new BitSet()));
    }

    /** The state does not reflect the earlier completions of one command, so each successor is given out only once. */
    private List<ApiMessageAndVersion> completeDue(Speculation state, Stream<Closing> candidates) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        Set<Uuid> successors = new HashSet<>();
        for (Closing closing : candidates.toList()) {
            TopicImage topic = state.image().topics().getTopic(closing.topicId());
            if (topic == null) {
                records.add(UndoCodec.remove(closing));
                continue;
            }
            Progress known = progress(topic.id());
            List<Integer> missing = without(known.confirmed, topic);
            boolean isOffline = missing.stream().allMatch(partition -> isOffline(state.image(), topic, partition));
            boolean isLate = inputs.clock().nanoTime() - known.sinceNs
                    > (isOffline ? OFFLINE_TIMEOUT : UPLOAD_TIMEOUT).toNanos();
            if ((missing.isEmpty() || isLate)
                    && records.size() < MAX_CHANGES_PER_CHECK
                    && (closing.successorId().equals(Uuid.ZERO_UUID) || successors.add(closing.successorId()))) {
                records.addAll(commands.complete(state, closing, topic, without(known.complete, topic)));
            }
        }
        return records;
    }

    private static List<Integer> without(BitSet partitions, TopicImage topic) {
        return IntStream.range(0, topic.partitions().size())
                .filter(partition -> !partitions.get(partition))
                .boxed()
                .toList();
    }

    private static boolean isOffline(MetadataImage image, TopicImage topic, int partition) {
        BrokerRegistration leader = image.cluster().broker(image.topics().getPartition(topic.id(), partition).leader);
        return leader == null || leader.fenced();
    }

    /** Must be called regularly. */
    public void tick(ClusterState state) {
        if (!queue.isLeading()) {
            progress.clear();
        }
        long nowNs = inputs.clock().nanoTime();
        if (!queue.isLeading() || isChecking || nowNs - checkedAtNs < CHECK_INTERVAL.toNanos()) {
            return;
        }
        checkedAtNs = nowNs;
        progress.keySet()
                .removeIf(topicId -> state.undo().get(Closing.class, topicId).isEmpty());
        if (state.undo().hasAny(Closing.class)) {
            submit(now -> completeDue(now, now.undo().all(Closing.class)));
        }
        if (!expire(state.speculate()).isEmpty()) {
            submit(this::expire);
        }
    }

    private void submit(Function<Speculation, List<ApiMessageAndVersion>> records) {
        isChecking = true;
        queue.submit(state -> Decision.of(records.apply(state), true))
                .whenComplete((done, error) -> isChecking = false);
    }

    private List<ApiMessageAndVersion> expire(Speculation state) {
        UndoState undo = state.undo();
        long nowMs = inputs.clock().wallMs();
        boolean isOff = undo.hasAny(Lowered.class) && inputs.undoRetentionMs(state) == 0;
        long excess = undo.all(DeletedTopic.class).count() - MAX_DELETED_TOPICS;
        Stream<UndoEntry> due = Stream.<Stream<? extends UndoEntry>>of(
                        undo.all(DeletedTopic.class).filter(topic -> topic.untilMs() <= nowMs),
                        excess > 0
                                ? undo.all(DeletedTopic.class)
                                        .sorted(Comparator.comparingLong(DeletedTopic::deletedAtMs))
                                        .limit(excess)
                                : Stream.empty(),
                        undo.all(Lowered.class).filter(lowered -> isOff || lowered.untilMs() <= nowMs),
                        undo.all(Lineage.class)
                                .filter(lineage -> state.image().topics().getTopic(lineage.topicId()) == null
                                        && undo.get(DeletedTopic.class, lineage.topicId())
                                                .isEmpty()))
                .flatMap(entries -> entries);
        Stream<ApiMessageAndVersion> advanced = undo.all(KeptRecords.class)
                .filter(kept -> kept.steps().get(0).untilMs() <= nowMs
                        && !kept.at(nowMs, KeptRecordCommands.startOffset(state, kept))
                                .equals(Optional.of(kept)))
                .map(kept -> KeptRecordCommands.advance(state, kept, nowMs));
        return Stream.concat(
                        due.flatMap(entry -> removal(state, entry)),
                        Stream.concat(advanced, UndoMarks.splitClusterMark(state)))
                .limit(MAX_CHANGES_PER_CHECK)
                .toList();
    }

    static Stream<ApiMessageAndVersion> removal(Speculation state, UndoEntry entry) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        if (entry instanceof DeletedTopic topic) {
            KeptRecordCommands.forget(records, state, topic.topicId(), topic.partitions());
        }
        records.add(UndoCodec.remove(entry));
        return records.stream();
    }
}
