// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.link.follow.CopiedAcls;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the commands of {@link Cutover} on the calling thread. Thread-safe. */
final class Commands {
    private static final Logger LOG = LoggerFactory.getLogger(Commands.class);
    private static final long WAIT_MS = 15_000;

    private static final String STILL_FOLLOWED =
            "Until the link's last topic is finished, an ACL that you remove at the source is still revoked here"
                    + " if it is for groups, or also covers an unfinished topic. Keep those of the applications that have moved.";

    static final String COMPARE_ACLS =
            " The source's ACLs could not be copied, so this cluster may still grant what the source has revoked."
                    + " Review the ACLs with kafka-acls.sh --list.";

    private final PhaseChanges changes;
    private final Clusters clusters;
    private final Gates gates;
    private final Clock clock;

    Commands(PhaseChanges changes, Clusters clusters, Gates gates, Clock clock) {
        this.changes = changes;
        this.clusters = clusters;
        this.gates = gates;
        this.clock = clock;
    }

    /** The topics of a request, at an instant when none of them is held. */
    private record Selected(Links links, Link link, List<LinkedTopic> topics) {
        List<LinkedTopic> in(Phase phase) {
            return topics.stream().filter(topic -> topic.phase() == phase).toList();
        }
    }

    CutoverResult check(CutoverRequest request) {
        Selected selected = select(request, false);
        List<LinkedTopic> topics = selected.in(Phase.COPYING);
        if (topics.isEmpty()) {
            return alreadySwitched(selected, request);
        }
        List<GateResult> results = gates.evaluate(GatedStep.SWITCH, selected.link(), topics, request);
        String failed = failed(results, selected, request);
        return result(
                        failed.isEmpty(),
                        failed.isEmpty() ? "The topics are ready to be switched." : failed,
                        topics,
                        results)
                .warnIfSucceeded(failed.isEmpty() ? switchWarnings(selected, topics) : List.of());
    }

    private List<String> switchWarnings(Selected selected, List<LinkedTopic> topics) {
        return warnings("comparing the clusters", clusters.switchWarnings(selected.link(), names(topics)), "");
    }

    /** A step whose failure does not change the command's outcome. */
    private List<String> warnings(String what, CompletableFuture<List<String>> step, String advice) {
        try {
            return MessageSummaries.firstOf(new Deadline(clock, WAIT_MS).await(what, step));
        } catch (FreshetException e) {
            return List.of(MessageSummaries.of(e.getMessage()) + advice);
        }
    }

    private CutoverResult alreadySwitched(Selected selected, CutoverRequest request) {
        boolean hasSource =
                !request.sourceIsLost() && selected.in(Phase.SWITCHED).stream().anyMatch(LinkedTopic::hasWayBack);
        List<GateResult> results =
                hasSource ? gates.evaluate(GatedStep.SWITCH_AGAIN, selected.link(), List.of(), request) : List.of();
        String failed = failed(results, selected, request);
        return result(
                failed.isEmpty(), ("The topics are already switched. " + failed).strip(), selected.topics(), results);
    }

    CutoverResult checkDeletion(CutoverRequest request) {
        Selected selected = select(request, false);
        List<GateResult> results = gates.evaluate(GatedStep.DELETE, selected.link(), selected.topics(), request);
        String failed = failed(results, selected, request);
        return result(failed.isEmpty(), failed, selected.topics(), results);
    }

    CutoverResult switchOver(CutoverRequest request) {
        Selected selected = select(request, true);
        List<LinkedTopic> topics = selected.in(Phase.COPYING);
        if (topics.isEmpty()) {
            return alreadySwitched(selected, request);
        }
        if (request.sourceIsLost()) {
            return switchWithoutSource(selected, topics);
        }
        Map<TopicPartition, Integer> leaders = clusters.leaderEpochs(names(topics));
        List<GateResult> results = gates.evaluate(GatedStep.SWITCH, selected.link(), topics, request);
        String failed = failed(results, selected, request);
        if (failed.isEmpty() && !leaders.equals(clusters.leaderEpochs(names(topics)))) {
            failed = "The partitions or their leaders changed while the gates were evaluated; retry.";
        }
        if (!failed.isEmpty()) {
            return result(false, "Nothing was switched. " + failed, topics, results);
        }
        List<String> warnings = new ArrayList<>(switchWarnings(selected, topics));
        if (request.fences()) {
            warnings.addAll(new Deadline(clock, 2 * WAIT_MS)
                    .await("fencing the source", clusters.fence(selected.link(), names(topics))));
        }
        String done = "The topics are switched. The source receives their records until you run freshet link finish.";
        String notDone = "Nothing was switched"
                + (request.fences() ? ", but the source stays fenced until freshet link return. " : ". ");
        Handover.Outcome outcome = leaders.equals(clusters.leaderEpochs(names(topics)))
                ? handover(selected, topics, Phase.SWITCHING).switchOver()
                : new Handover.Outcome("The partitions or their leaders have changed", List.of(), 0);
        return report(outcome, done, notDone, topics, results).warnIfSucceeded(warnings);
    }

    private CutoverResult switchWithoutSource(Selected selected, List<LinkedTopic> topics) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        new Deadline(clock, WAIT_MS)
                .await("reading the state of the copy", clusters.copies(selected.link()))
                .forEach((partition, copy) -> ends.put(partition, copy.endOffset()));
        Set<TopicPartition> silent =
                new HashSet<>(clusters.leaderEpochs(names(topics)).keySet());
        ends.keySet().retainAll(silent);
        silent.removeAll(ends.keySet());
        Handover.Outcome outcome = handover(selected, topics, Phase.SWITCHING).switchWithoutSource();
        List<String> warnings = new ArrayList<>(outcome.warnings());
        if (outcome.failure().isEmpty()) {
            if (!silent.isEmpty()) {
                warnings.add("The end of " + MessageSummaries.list(silent)
                        + " is unknown. Reset the groups whose offsets are beyond it.");
            }
            try {
                warnings.addAll(new Deadline(clock, WAIT_MS)
                        .await("lowering the group offsets", clusters.limitGroupOffsets(ends)));
            } catch (FreshetException e) {
                warnings.add(MessageSummaries.of(e.getMessage())
                        + " Reset the groups whose offsets are beyond the end of the topics.");
            }
        }
        String done = "The topics are switched without a way back. Open transactions will be aborted shortly."
                + " Keep all clients away from the source if it comes back.";
        return report(
                new Handover.Outcome(outcome.failure(), warnings, outcome.pausedMs()),
                done,
                "Nothing was switched. ",
                topics,
                List.of());
    }

    CutoverResult returnToSource(CutoverRequest request) {
        Selected selected = select(request, false);
        List<LinkedTopic> stuck = selected.topics().stream()
                .filter(topic -> topic.phase() == Phase.FINISHED || !topic.hasWayBack())
                .toList();
        if (!stuck.isEmpty()) {
            return result(
                    false,
                    "Nothing was returned. There is no way back for topics that are finished or were switched with"
                            + " --source-is-lost: " + MessageSummaries.list(names(stuck))
                            + ". Select other topics with --topics.",
                    selected.topics());
        }
        CutoverResult returned = returnTopics(selected, request);
        if (!returned.succeeded()) {
            return returned;
        }
        returned = returned.warnIfSucceeded(warnings(
                        "lifting the fence",
                        clusters.unfence(selected.link(), names(selected.topics())),
                        " The source may still be fenced; run the command again."))
                .warnIfSucceeded(warnings(
                        "comparing the ACLs",
                        clusters.revocations(selected.link(), names(selected.topics())),
                        " The source may grant what was revoked here; see freshet link status."));
        List<GateResult> results = new ArrayList<>(returned.gates());
        results.addAll(gates.evaluate(GatedStep.RETURN_GROUPS, selected.link(), selected.topics(), request));
        String failed = GateResult.failures(results);
        String message = returned.message()
                + (failed.isEmpty() ? " Their groups can move back." : " Not all groups can move back yet. " + failed);
        return new CutoverResult(
                failed.isEmpty(), message, returned.topics(), results, returned.warnings(), returned.pausedMs());
    }

    private CutoverResult returnTopics(Selected selected, CutoverRequest request) {
        List<LinkedTopic> topics = selected.in(Phase.SWITCHED);
        if (topics.isEmpty()) {
            return result(true, "The source already orders the writes to the topics.", selected.topics());
        }
        List<GateResult> results = gates.evaluate(GatedStep.RETURN, selected.link(), topics, request);
        String failed = GateResult.failures(results);

        failed = failed.isEmpty() ? new FeedWaits(clusters, clock).awaitShortBacklog(selected.link(), topics) : failed;
        if (!failed.isEmpty()) {
            return result(false, "Nothing was returned. " + failed, topics, results);
        }
        String done = "The topics are returned. Writes are forwarded to the source again.";
        return report(
                handover(selected, topics, Phase.RETURNING).returnToSource(),
                done,
                "Nothing was returned. ",
                topics,
                results);
    }

    CutoverResult finish(CutoverRequest request) {
        Selected selected = select(request, false);
        List<LinkedTopic> copying = selected.in(Phase.COPYING);
        if (!copying.isEmpty()) {
            return result(
                    false,
                    "Nothing was finished. These topics are not switched: " + MessageSummaries.list(names(copying))
                            + ". Switch them first, or select other topics with --topics.",
                    selected.topics());
        }
        List<LinkedTopic> topics = selected.in(Phase.SWITCHED);
        boolean isLast = selected.links().topicsOf(request.link()).stream()
                .allMatch(topic -> topic.phase() == Phase.FINISHED || topics.contains(topic));
        if (topics.isEmpty()) {
            boolean releasesAcls = isLast && (hasLimitedAcls(selected) || clusters.hasNarrowedAcls(selected.link()));
            CutoverResult ended = releasesAcls ? endScopes(request) : result(true, "", topics);
            return result(
                    ended.succeeded(),
                    ("The topics are already finished. " + ended.message()).strip(),
                    selected.topics(),
                    ended.gates());
        }
        return finishTopics(selected, request, isLast);
    }

    private static boolean hasLimitedAcls(Selected selected) {
        return CopiedAcls.areLimited(selected.links(), selected.link().name());
    }

    /** With --accept way-back, or after --source-is-lost, the source may be gone. */
    static boolean needsSource(List<LinkedTopic> topics, CutoverRequest request) {
        return !request.accepted().contains(Gate.WAY_BACK)
                && topics.stream().anyMatch(topic -> topic.phase() == Phase.SWITCHED && topic.hasWayBack());
    }

    /** @param isLast whether this ends the migration */
    private CutoverResult finishTopics(Selected selected, CutoverRequest request, boolean isLast) {
        List<LinkedTopic> topics = selected.in(Phase.SWITCHED);
        List<LinkedTopic> fed = topics.stream().filter(LinkedTopic::hasWayBack).toList();
        List<GateResult> results = new ArrayList<>(
                fed.isEmpty() ? List.of() : gates.evaluate(GatedStep.FINISH, selected.link(), fed, request));
        boolean needsSource = needsSource(topics, request);
        // If the source is needed, the gate access does this, and fails without it.
        List<String> unfollowed = needsSource || !selected.link().selection().acls()
                ? List.of()
                : warnings("reading the source's ACLs", clusters.followAcls(selected.link()), COMPARE_ACLS);
        if ((isLast && hasLimitedAcls(selected)) || selected.link().selection().acls()) {
            GatedStep step = isLast ? GatedStep.RELEASE_ACLS : GatedStep.KEEP_ACLS;
            results.addAll(gates.evaluate(step, selected.link(), topics, request));
        }
        String failed = failed(results, selected, request);
        if (!failed.isEmpty()) {
            return result(false, "Nothing was finished. " + failed, topics, results);
        }
        String behind = needsSource ? new FeedWaits(clusters, clock).awaitFeed(selected.link(), fed) : "";
        if (!behind.isEmpty()) {
            String advice = " To finish although the source lacks records, add --accept way-back.";
            return result(false, "Nothing was finished. " + behind + advice, topics);
        }
        changes.apply(changes.prepare(selected.links(), topics, Phase.FINISHED), new Deadline(clock, WAIT_MS));
        Links after = changes.current();
        if (!topics.stream()
                .map(topic -> after.topic(topic.name()))
                .allMatch(now -> now != null && now.phase() == Phase.FINISHED)) {
            return result(false, "Nothing was finished. " + Handover.CONFLICT + "; retry.", topics);
        }
        // Without the source, the follower begins to watch it in its next round.
        return result(true, "The topics are finished. The source no longer receives their records.", topics, results)
                .warnIfSucceeded(unfollowed)
                .warnIfSucceeded(
                        needsSource
                                ? warnings(
                                        "reading the source's end offsets",
                                        clusters.watchSource(selected.link()),
                                        " Make sure that no producer is left there.")
                                : List.of())
                .warnIfSucceeded(
                        isLast
                                ? warnings(
                                        "releasing the ACLs",
                                        clusters.endScopes(selected.link(), true)
                                                .thenApply(_ -> List.of()),
                                        " The copied ACLs still apply only to the link's topics; run the command again.")
                                : selected.link().selection().acls() ? List.of(STILL_FOLLOWED) : List.of());
    }

    CutoverResult endScopes(CutoverRequest request) {
        Links links = changes.latest(new Deadline(clock, WAIT_MS));
        Link link = links.require(request.link());
        List<LinkedTopic> finished = new Selected(links, link, links.topicsOf(link.name())).in(Phase.FINISHED);
        List<GateResult> results =
                finished.isEmpty() ? List.of() : gates.evaluate(GatedStep.RELEASE_ACLS, link, finished, request);
        String failed = GateResult.failures(results);
        if (failed.isEmpty()) {
            new Deadline(clock, WAIT_MS).await("changing the ACLs", clusters.endScopes(link, !finished.isEmpty()));
        }
        return result(failed.isEmpty(), failed, finished, results);
    }

    /** Waits for a switch or return in progress, so that a retried command reports its outcome. */
    private Selected select(CutoverRequest request, boolean allowsLostSource) {
        validate(request, allowsLostSource);
        Deadline deadline = new Deadline(clock, WAIT_MS);
        for (Links links = changes.latest(deadline); ; links = changes.current()) {
            Selected selected = new Selected(links, links.require(request.link()), topicsOf(links, request));
            if (selected.topics().stream().noneMatch(PhaseChanges::holdsWrites)) {
                return selected;
            }
            deadline.require("waiting for another switch or return of the topics; retry");
            Threads.pause(Duration.ofMillis(20));
        }
    }

    private static void validate(CutoverRequest request, boolean allowsLostSource) {
        for (Gate gate : request.accepted()) {
            if (!gate.isAcceptable()) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "The gate " + gate.label() + " cannot be accepted, because records could be lost."
                                + " Fix what freshet link check reports.");
            }
        }
        if (request.quietMs() < 0) {
            throw new FreshetException(ErrorKind.INVALID, "The quiet period must not be negative");
        }
        if (request.sourceIsLost() && !allowsLostSource) {
            throw new FreshetException(ErrorKind.INVALID, "--source-is-lost applies only to freshet link switch");
        }
    }

    private static List<LinkedTopic> topicsOf(Links links, CutoverRequest request) {
        List<LinkedTopic> all = links.topicsOf(request.link());
        Set<String> wanted = new HashSet<>(request.topics().isEmpty() ? names(all) : request.topics());
        List<LinkedTopic> topics =
                all.stream().filter(topic -> wanted.remove(topic.name())).toList();
        if (topics.isEmpty() || !wanted.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.MISSING,
                    ("Link " + request.link() + " has no topics " + MessageSummaries.list(wanted)).strip()
                            + "; add them with freshet link add");
        }
        return topics;
    }

    private Handover handover(Selected selected, List<LinkedTopic> topics, Phase hold) {
        return new Handover(changes, clusters, clock, selected.link(), changes.prepare(selected.links(), topics, hold));
    }

    /** Why the command must not continue; empty if it may. The gate {@code topics} can link topics that the other gates have not seen. */
    private String failed(List<GateResult> results, Selected selected, CutoverRequest request) {
        String failed = GateResult.failures(results);
        return failed.isEmpty() && !names(topicsOf(changes.current(), request)).equals(names(selected.topics()))
                ? "The topics of the link changed while the gates were evaluated; retry."
                : failed;
    }

    private static CutoverResult report(
            Handover.Outcome outcome, String done, String notDone, List<LinkedTopic> topics, List<GateResult> gates) {
        boolean succeeded = outcome.failure().isEmpty();
        String message = succeeded ? done : notDone + MessageSummaries.of(outcome.failure()) + " It is safe to retry.";
        LOG.info(
                "Held writes to {} for {} ms. {} {}",
                MessageSummaries.list(names(topics)),
                outcome.pausedMs(),
                message,
                String.join(" ", outcome.warnings()));
        return new CutoverResult(succeeded, message, names(topics), gates, outcome.warnings(), outcome.pausedMs());
    }

    private static CutoverResult result(boolean succeeded, String message, List<LinkedTopic> topics) {
        return result(succeeded, message, topics, List.of());
    }

    private static CutoverResult result(
            boolean succeeded, String message, List<LinkedTopic> topics, List<GateResult> gates) {
        return new CutoverResult(succeeded, message, names(topics), gates, List.of(), 0);
    }

    static List<String> names(List<LinkedTopic> topics) {
        return topics.stream().map(LinkedTopic::name).toList();
    }
}
