// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/**
 * One attempt to hand a set of topics from one cluster to the other: hold their writes, prove that both clusters have the same logs, and
 * commit. The commit is a compare-and-swap on the hold, so it fails if any broker has reverted the hold. Used once, by one thread.
 */
final class Handover {
    /** For how long writes are held at most. */
    static final long LIMIT_MS = 5_000;

    static final String CONFLICT = "Another command or broker changed the topics at the same time";

    private static final long LOST_SOURCE_DRAIN_MS = 1_000;

    private final PhaseChanges changes;
    private final Clusters clusters;
    private final Clock clock;
    private final Link link;
    private final PhaseChanges.Change hold;
    private final List<String> names;
    private final Map<String, Long> linkEpochs = new HashMap<>();
    private final Deadline deadline;

    /**
     * From before the hold. A former leader may not have seen the hold and may still acknowledge writes, which the report of its successor
     * does not cover. So the attempt fails if a leader changes.
     */
    private final Map<TopicPartition, Integer> leaderEpochs;

    private List<String> warnings = List.of();

    /** @param failure why the topics are not in the requested phase; empty if they are */
    record Outcome(String failure, List<String> warnings, long pausedMs) {}

    Handover(PhaseChanges changes, Clusters clusters, Clock clock, Link link, PhaseChanges.Change hold) {
        this.changes = changes;
        this.clusters = clusters;
        this.clock = clock;
        this.link = link;
        this.hold = hold;
        names = hold.next().stream().map(LinkedTopic::name).toList();
        hold.next().forEach(topic -> linkEpochs.put(topic.name(), topic.epoch()));
        leaderEpochs = clusters.leaderEpochs(names);
        deadline = new Deadline(clock, LIMIT_MS);
    }

    Outcome switchOver() {
        return run(Phase.SWITCHED, topic -> topic, () -> {
            Map<TopicPartition, Long> acknowledgedEnds = awaitDrained(deadline);
            Clusters.SourceState source = readSource();
            requireAcknowledged(acknowledgedEnds, source);
            awaitEnds("copying the last records", clusters::copies, source);

            requireUnchanged(source);
        });
    }

    Outcome switchWithoutSource() {
        return run(Phase.SWITCHED, LinkedTopic::withoutWayBack, () -> {
            List<String> found = new ArrayList<>();
            try {
                awaitDrained(new Deadline(clock, LOST_SOURCE_DRAIN_MS));
            } catch (FreshetException e) {
                found.add(MessageSummaries.of(e.getMessage())
                        + " If the source still acknowledges them, they are missing here.");
            }
            found.addAll(deadline.await("reading the state of the copy", clusters.losses(link, names)));
            warnings = found;
        });
    }

    Outcome returnToSource() {
        return run(Phase.COPYING, topic -> topic, () -> {
            awaitDrained(deadline);
            awaitReports(
                    "sending the last records to the source", clusters::feeds, deadline, (partition, report) -> true);
            Clusters.SourceState source = readSource();
            awaitEnds("comparing the end offsets", clusters::feeds, source);

            requireUnchanged(source);
        });
    }

    private Outcome run(Phase target, UnaryOperator<LinkedTopic> adjust, Runnable proof) {
        String failure = CONFLICT;
        boolean isCommitSubmitted = false;
        try {
            changes.apply(hold, deadline);
            Links held = changes.current();
            if (hold.isAppliedIn(held)) {
                proof.run();
                deadline.require("preparing the commit");
                PhaseChanges.Change commit =
                        changes.prepare(held, hold.next().stream().map(adjust).toList(), target);
                isCommitSubmitted = true;
                changes.apply(commit, deadline);
            }
        } catch (RuntimeException e) {
            FreshetException error = FreshetException.of(e);
            failure = error.kind() == ErrorKind.INDETERMINATE
                    ? "A broker or the metadata quorum did not respond in time"
                    : String.valueOf(error.getMessage());
        }
        Links after = release(isCommitSubmitted);
        boolean isReached = names.stream().map(after::topic).allMatch(topic -> topic != null && isIn(topic, target));
        return new Outcome(isReached ? "" : failure, isReached ? warnings : List.of(), deadline.elapsedMs());
    }

    private static boolean isIn(LinkedTopic topic, Phase target) {
        return target == Phase.SWITCHED ? topic.phase().acceptsWrites() : topic.phase() == target;
    }

    private Links release(boolean isCommitSubmitted) {
        try {
            return changes.release(hold);
        } catch (FreshetException e) {
            if (isCommitSubmitted) {
                throw e;
            }
            return changes.current(); // only a revert can follow, which the watchdogs submit
        }
    }

    /** Returns the end offsets of the forwarded writes that were acknowledged. */
    private Map<TopicPartition, Long> awaitDrained(Deadline until) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        awaitReports("waiting for writes in flight", clusters::writes, until, (partition, report) -> {
            ends.put(partition, report.reachedOffset());
            return true;
        });
        return ends;
    }

    /** A deposed leader of the source can report an old end offset, at which the copy seems complete. */
    private static void requireAcknowledged(Map<TopicPartition, Long> ends, Clusters.SourceState source) {
        ends.forEach((partition, acknowledged) -> {
            long end = Objects.requireNonNull(source.ends().get(partition));
            if (end < acknowledged) {
                throw failure("The source acknowledged writes to " + partition + " up to offset " + acknowledged
                        + ", but reports the end offset " + end + ". Check the partition's leader there");
            }
        });
    }

    private void awaitEnds(
            String what,
            Function<Link, CompletableFuture<Map<TopicPartition, Clusters.Report>>> request,
            Clusters.SourceState source) {
        boolean isSwitch = hold.next().get(0).phase() == Phase.SWITCHING;
        awaitReports(what, request, deadline, (partition, report) -> {
            long end = Objects.requireNonNull(source.ends().get(partition));
            if (report.endOffset() > end || (!isSwitch && report.endOffset() != end)) {
                throw failure("Partition " + partition + " ends at offset " + report.endOffset() + " here and at " + end
                        + " in the source. Stop the producers that write to the source directly");
            }
            return report.endOffset() == end;
        });
    }

    /** Until the leader of each partition reports that it is ready in this hold, and {@code condition} holds. */
    private void awaitReports(
            String what,
            Function<Link, CompletableFuture<Map<TopicPartition, Clusters.Report>>> request,
            Deadline until,
            BiFunction<TopicPartition, Clusters.Report, Boolean> condition) {
        until.poll(what, () -> {
            Map<TopicPartition, Clusters.Report> reports = until.await(what, request.apply(link));
            requireUndisturbed();
            List<String> pending = new ArrayList<>();
            leaderEpochs.forEach((partition, leaderEpoch) -> {
                Clusters.Report report = reports.get(partition);
                if (report == null
                        || report.leaderEpoch() != leaderEpoch
                        || !Objects.equals(report.linkEpoch(), linkEpochs.get(partition.topic()))) {
                    pending.add(partition + " has no report from its leader");
                } else if (!report.failure().isEmpty()) {
                    throw failure("Partition " + partition + ": " + report.failure());
                } else if (!report.isReady() || !condition.apply(partition, report)) {
                    pending.add(partition.toString());
                }
            });
            return pending;
        });
    }

    private Clusters.SourceState readSource() {
        Clusters.SourceState source = deadline.await("reading the source's end offsets", clusters.source(link, names));
        for (LinkedTopic topic : hold.next()) {
            if (!topic.sourceTopicId().isEmpty()
                    && !topic.sourceTopicId().equals(source.topicIds().get(topic.name()))) {
                throw failure("Topic " + topic.name() + " was re-created in the source");
            }
        }
        if (!source.ends().keySet().equals(leaderEpochs.keySet())) {
            throw failure("The topics have " + leaderEpochs.size() + " partitions here and "
                    + source.ends().size() + " in the source. Each topic must have the same number in both clusters");
        }
        if (!source.inTransaction().isEmpty()) {
            throw failure("A transaction is open in " + MessageSummaries.list(source.inTransaction())
                    + ". Stop the transactional producers");
        }
        return source;
    }

    /** The last step, so that a direct write has as little time as possible to go unnoticed. */
    private void requireUnchanged(Clusters.SourceState before) {
        Map<TopicPartition, Long> ends = readSource().ends();
        List<TopicPartition> moved = ends.keySet().stream()
                .filter(partition ->
                        !Objects.equals(ends.get(partition), before.ends().get(partition)))
                .toList();
        if (!moved.isEmpty()) {
            throw failure("The source's end offset of " + MessageSummaries.list(moved)
                    + " changed while writes were held. Stop the producers that write to the source directly");
        }
        requireUndisturbed();
    }

    private void requireUndisturbed() {
        if (!hold.isAppliedIn(changes.current())) {
            throw failure(CONFLICT);
        }
        if (!clusters.leaderEpochs(names).equals(leaderEpochs)) {
            throw failure("The partitions or their leaders changed in this cluster");
        }
    }

    private static FreshetException failure(String message) {
        return new FreshetException(ErrorKind.UNAVAILABLE, message);
    }
}
