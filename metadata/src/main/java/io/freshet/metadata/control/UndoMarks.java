// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.undo.RetentionLimits;
import io.freshet.metadata.undo.UndoCodec;
import io.freshet.metadata.undo.UndoEntry;
import io.freshet.metadata.undo.UndoEntry.Defaults;
import io.freshet.metadata.undo.UndoEntry.Lowered;
import io.freshet.metadata.undo.UndoState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** Marks the topics whose retention a change lowers, or whose log compaction it enables. Metadata thread. */
final class UndoMarks {
    /** More marks might not fit into one batch, so the cluster is marked instead. */
    private static final int MAX_MARKS = 30_000;

    private final CommandInputs inputs;

    private record Cleanup(RetentionLimits limits, boolean isCompacted) {
        /** Brokers report only whether their default policy deletes, so one that does not is taken to compact. */
        static Cleanup of(RetentionLimits defaults, Map<String, String> configs) {
            String policy = configs.get(TopicConfig.CLEANUP_POLICY_CONFIG);
            return new Cleanup(
                    defaults.with(configs),
                    policy == null ? !defaults.isApplied() : policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT));
        }
    }

    UndoMarks(CommandInputs inputs) {
        this.inputs = inputs;
    }

    Decision<Boolean> reportDefaults(Speculation state, RetentionLimits limits) {
        Optional<RetentionLimits> before =
                state.undo().get(Defaults.class, UndoEntry.CLUSTER).map(Defaults::limits);
        if (before.equals(Optional.of(limits))) {
            return Decision.of(List.of(), true);
        }
        List<ApiMessageAndVersion> records = new ArrayList<>();
        if (before.isPresent() && inputs.undoRetentionMs(state) > 0) {
            for (TopicImage topic : state.image().topics().topicsById().values()) {
                Map<String, String> configs = configs(state, topic.name());
                mark(records, state, topic, Cleanup.of(before.get(), configs), Cleanup.of(limits, configs));
            }
        }
        if (records.size() > MAX_MARKS) {
            records = new ArrayList<>(inputs.keepExpiring(state, UndoEntry.CLUSTER));
        }
        records.add(UndoCodec.put(new Defaults(limits)));
        return Decision.of(records, true);
    }

    /** The marks for these changes of configurations. */
    List<ApiMessageAndVersion> markChanged(Speculation state, List<ApiMessageAndVersion> changes) {
        Map<String, Map<String, String>> changed = new TreeMap<>();
        for (ApiMessageAndVersion entry : changes) {
            if (entry.message() instanceof ConfigRecord change
                    && change.resourceType() == ConfigResource.Type.TOPIC.id()) {
                changed.computeIfAbsent(change.resourceName(), name -> new HashMap<>(configs(state, name)))
                        .put(change.name(), change.value());
            }
        }
        List<ApiMessageAndVersion> records = new ArrayList<>();
        RetentionLimits defaults = state.undo().defaults();
        changed.forEach((name, configs) -> {
            TopicImage topic = state.image().topics().getTopic(name);
            if (topic != null && inputs.undoRetentionMs(state) > 0) {
                mark(records, state, topic, Cleanup.of(defaults, configs(state, name)), Cleanup.of(defaults, configs));
            }
        });
        return records;
    }

    /** Reverting a change leaves its mark, because a leader may still be acting on the earlier configuration. */
    private void mark(
            List<ApiMessageAndVersion> records, Speculation state, TopicImage topic, Cleanup before, Cleanup after) {
        if (Topic.isInternal(topic.name())) {
            return;
        }
        if (after.limits.isApplied() && after.limits.isBelow(before.limits)) {
            records.addAll(inputs.keepExpiring(state, topic.id()));
        }
        if (after.isCompacted
                && !before.isCompacted
                && FreshetVersion.of(state.image()) >= FreshetVersion.BOUNDED_UNDO) {
            records.addAll(inputs.keepExpiring(state, Lowered.compactionOf(topic.id())));
        }
    }

    /** A size never rises, and a report for an earlier mark is ignored. */
    static Decision<Boolean> reportHeld(Speculation state, List<Lowered> reports) {
        FreshetVersion.require(state.image(), FreshetVersion.BOUNDED_UNDO, "A size limit for undo");
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (Lowered report : reports) {
            Lowered mark = state.undo().get(Lowered.class, report.subject()).orElse(null);
            if (mark != null && mark.untilMs() == report.untilMs()) {
                Map<Integer, Long> held = new HashMap<>(mark.heldBytes());
                report.heldBytes().forEach((partition, bytes) -> held.merge(partition, bytes, Math::min));
                records.add(UndoCodec.put(new Lowered(mark.subject(), mark.untilMs(), held)));
            }
        }
        return Decision.of(records, true);
    }

    /** Replaces the cluster's mark with one for each topic, which can be limited and purged. Any prefix of the records is valid. */
    static Stream<ApiMessageAndVersion> splitClusterMark(Speculation state) {
        UndoState undo = state.undo();
        Lowered mark = undo.get(Lowered.class, UndoEntry.CLUSTER).orElse(null);
        if (mark == null) {
            return Stream.empty();
        }
        return Stream.concat(
                state.image().topics().topicsById().keySet().stream()
                        .filter(id -> undo.get(Lowered.class, id)
                                        .map(Lowered::untilMs)
                                        .orElse(0L)
                                < mark.untilMs())
                        .map(id -> UndoCodec.put(new Lowered(id.toString(), mark.untilMs()))),
                Stream.of(UndoCodec.remove(mark)));
    }

    private static Map<String, String> configs(Speculation state, String topic) {
        return state.image().configs().configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    }
}
