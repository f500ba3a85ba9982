// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.link.context.LinkContext;
import io.freshet.link.digest.Comparison;
import io.freshet.link.digest.Digests;
import io.freshet.link.follow.FollowStatus;
import io.freshet.link.follow.FollowStatuses;
import io.freshet.link.schemas.SchemaFollower;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.record.TimestampType;

/** Queries the running clusters for the gates. Thread-safe. */
final class LiveChecks implements Gates.Checks {
    private final LinkContext context;
    private final LiveClusters clusters;
    private final SchemaFollower schemas;

    LiveChecks(LinkContext context, LiveClusters clusters, SchemaFollower schemas) {
        this.schemas = schemas;
        this.context = context;
        this.clusters = clusters;
    }

    @Override
    public CompletableFuture<List<String>> findings(
            GatedStep step, Gate gate, Link link, List<LinkedTopic> topics, CutoverRequest request) {
        List<String> names = Commands.names(topics);
        return switch (gate) {
            case SOURCE -> clusters.read(link, source -> source(source.topics(names), topics));
            case TOPICS ->
                new FollowStatuses(context)
                        .refresh(link.name())
                        .thenCombine(
                                step == GatedStep.SWITCH
                                        ? clusters.reports(link, names).thenApply(LeaderReports::copying)
                                        : CompletableFuture.completedFuture(List.<String>of()),
                                (followed, copying) -> topics(link, followed, copying, Set.copyOf(names)));
            case TRANSACTIONS ->
                step == GatedStep.RETURN
                        ? clusters.call(() -> localTransactions(link, names))
                        : clusters.read(link, source -> transactions(source, link, names));
            case GROUPS -> clusters.call(() -> groups(step, clusters.groups(link, names)));
            case DIRECT_WRITERS ->
                clusters.call(() -> UnreplicatedWrites.findings(
                                context, link, clusters.leaderEpochs(names).keySet()))
                        .thenCompose(found -> found.isEmpty()
                                ? clusters.reports(link, names)
                                        .thenApply(reports -> reports.directWriters(request.quietMs()))
                                : CompletableFuture.completedFuture(found));
            case FENCE ->
                clusters.read(
                        link,
                        source -> link.name().startsWith(Link.REHEARSAL_PREFIX)
                                ? List.of()
                                : new SourceFence(context, link, source).findings(names, request.fences()));
            case ACCESS ->
                step == GatedStep.RELEASE_ACLS || step == GatedStep.KEEP_ACLS
                        ? clusters.beforeFinish(
                                link, step == GatedStep.RELEASE_ACLS, Commands.needsSource(topics, request))
                        : clusters.read(link, source -> new AccessChecks(context, link, source).findings(names));
            case HISTORY -> history(step, link, topics);
            case CONTENT ->
                new Digests(context)
                        .compare(link.name(), names, Digests.Scope.SAMPLE)
                        .thenApply(LiveChecks::content);
            case SCHEMAS -> schemas.check(link);
            case WAY_BACK ->
                step == GatedStep.FINISH
                        ? foreignRecords(link, names)
                        : clusters.reports(link, names)
                                .thenCompose(reports -> clusters.read(link, source -> wayBack(source, reports, names)));
        };
    }

    private CompletableFuture<List<String>> history(GatedStep step, Link link, List<LinkedTopic> topics) {
        List<String> names = Commands.names(topics);
        Set<TopicPartition> partitions = clusters.leaderEpochs(names).keySet();
        return switch (step) {
            case SWITCH ->
                clusters.read(link, source -> clusters.retention(source).findings(names, partitions));
            case RETURN ->
                clusters.read(
                        link, source -> new HistoryChecks(source, clusters.local()).beforeReturn(names, partitions));
            default ->
                clusters.reports(link, names)
                        .thenCompose(reports -> clusters.read(
                                link,
                                source -> new HistoryChecks(source, clusters.local()).beforeDelete(topics, reports)));
        };
    }

    private static List<String> source(Map<String, TopicDescription> described, List<LinkedTopic> topics) {
        List<String> found = new ArrayList<>();
        for (LinkedTopic topic : topics) {
            String id = SourceReader.idOf(Objects.requireNonNull(described.get(topic.name())));
            if (!topic.sourceTopicId().isEmpty() && !topic.sourceTopicId().equals(id)) {
                found.add("Topic " + topic.name()
                        + " was re-created in the source. Select the other topics with --topics.");
            }
        }
        found.addAll(denied(described, AclOperation.READ));
        found.addAll(denied(described, AclOperation.DESCRIBE_CONFIGS));
        return found;
    }

    /** Before Kafka 2.3 the operations are not reported; a missing permission then shows as a problem of the copy. */
    static List<String> denied(Map<String, TopicDescription> described, AclOperation operation) {
        List<String> topics = described.values().stream()
                .filter(topic -> topic.authorizedOperations() != null
                        && !topic.authorizedOperations().contains(operation))
                .map(TopicDescription::name)
                .toList();
        return topics.isEmpty()
                ? List.of()
                : List.of("The link's user lacks the permission " + operation + " on " + MessageSummaries.list(topics)
                        + ". Grant it in the source.");
    }

    /** A selected topic that is not linked counts for every command, because no later one would include it. */
    private List<String> topics(Link link, FollowStatus followed, List<String> copying, Set<String> names) {
        Set<String> others =
                new HashSet<>(Commands.names(context.store().current().topicsOf(link.name())));
        others.removeAll(names);
        Stream<String> problems = followed.problems().stream()
                .filter(problem -> switch (problem.subject()) {
                    case SOURCE, TOPIC, CONFLICT -> !others.contains(problem.name());
                    case GROUP, ACL, QUOTA -> false;
                })
                .map(problem -> (problem.name().isEmpty() ? "" : problem.name() + ": ")
                        + MessageSummaries.of(problem.message()));
        return Stream.concat(problems, copying.stream()).toList();
    }

    /** An idle feed finds them only at its next check. The source is read first, so what the feed sends meanwhile does not count. */
    private CompletableFuture<List<String>> foreignRecords(Link link, List<String> names) {
        return clusters.source(link, names)
                .thenCompose(source -> clusters.feeds(link)
                        .thenApply(feeds -> source.ends().entrySet().stream()
                                .filter(end -> {
                                    Clusters.Report feed = feeds.get(end.getKey());
                                    return feed != null
                                            && (end.getValue() > feed.endOffset()
                                                    || (!feed.failure().isEmpty()
                                                            && end.getValue() > feed.reachedOffset()));
                                })
                                .map(
                                        end -> "The source has records of " + end.getKey() + " before offset "
                                                + end.getValue()
                                                + " that this cluster lacks. If a producer wrote them there, move it and produce them here again."
                                                + " If the source only repeated a transaction marker, no record is missing here.")
                                .sorted()
                                .toList()));
    }

    private List<String> localTransactions(Link link, List<String> names) {
        List<String> found = new ArrayList<>();
        List<String> ids = clusters.local().transactionsIn(names);
        if (!ids.isEmpty()) {
            found.add("These transactional IDs are writing to the topics: " + MessageSummaries.list(ids)
                    + ". Stop their producers, and start them at the source after the return.");
        }
        List<String> returnable = context.store().current().topicsOf(link.name()).stream()
                .filter(topic -> topic.phase().isFed() && topic.hasWayBack())
                .map(LinkedTopic::name)
                .toList();
        Set<String> selected = Set.copyOf(names);
        if (!selected.containsAll(returnable)) {
            found.addAll(
                    SharedProducers.findings(clusters.local().transactionalProducers(returnable), selected, "Return"));
        }
        return found;
    }

    private List<String> transactions(SourceReader source, Link link, List<String> names) {
        List<String> found = new ArrayList<>();
        String advice =
                ". Let the transactional producers finish, stop them, and start them on this cluster after the switch.";
        Set<TopicPartition> open = source.state(names).inTransaction();
        if (!open.isEmpty()) {
            found.add("A transaction is open in " + MessageSummaries.list(open) + advice
                    + " If it stays open, abort it at the source with kafka-transactions.sh find-hanging and abort.");
        }
        List<String> ids = source.transactionsIn(names);
        if (!ids.isEmpty()) {
            found.add("These transactional IDs are writing to the topics: " + MessageSummaries.list(ids) + advice);
        }
        List<String> copied = context.store().current().topicsOf(link.name()).stream()
                .filter(topic -> topic.phase().isCopied())
                .map(LinkedTopic::name)
                .toList();
        Set<String> selected = Set.copyOf(names);
        if (!selected.containsAll(copied)) {
            found.addAll(SharedProducers.findings(source.transactionalProducers(copied), selected, "Switch"));
        }
        return found;
    }

    private static List<String> groups(GatedStep step, GroupChecks checks) {
        return switch (step) {
            case SWITCH, SWITCH_AGAIN -> checks.beforeSwitch();
            case FINISH, KEEP_ACLS, RELEASE_ACLS -> checks.beforeFinish();
            case DELETE -> checks.beforeDelete();
            case RETURN, RETURN_GROUPS -> checks.writeToSource();
        };
    }

    static List<String> content(List<Comparison> comparisons) {
        return comparisons.stream()
                .filter(comparison -> !comparison.matches())
                .map(comparison -> comparison.topic() + "-" + comparison.partition() + ": "
                        + MessageSummaries.of(comparison.problem())
                        + (comparison.firstDifferingOffset() < 0
                                ? " Retry."
                                : " If this persists, delete the topic in this cluster, so that it is copied again."))
                .toList();
    }

    private List<String> wayBack(SourceReader source, LeaderReports reports, List<String> names) {
        List<String> found = new ArrayList<>(denied(source.topics(names), AclOperation.WRITE));
        names.stream()
                .filter(name -> context.broker().topics().configs().apply(name).messageTimestampType
                        == TimestampType.LOG_APPEND_TIME)
                .forEach(name -> found.add("Topic " + name
                        + " uses LogAppendTime, so the source would replace the timestamps of the"
                        + " records that are sent back. Use CreateTime in the source, or add --accept way-back."));
        List<String> old = source.inOldFormat(names);
        if (!old.isEmpty()) {
            found.add("The source's message format for " + MessageSummaries.list(old)
                    + " cannot store headers or producer IDs."
                    + " Raise message.format.version to 0.11.0 or later there, or add --accept way-back.");
        }
        found.addAll(reports.tooFastToFeed(source.roundTripNanos()));
        return found;
    }
}
