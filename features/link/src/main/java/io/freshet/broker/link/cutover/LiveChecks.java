// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.link.cutover;

import io.freshet.broker.link.context.LinkContext;
import io.freshet.broker.link.digest.Comparison;
import io.freshet.broker.link.digest.Digests;
import io.freshet.broker.link.follow.FollowStatus;
import io.freshet.broker.link.follow.FollowStatuses;
import io.freshet.broker.link.follow.GroupSync;
import io.freshet.broker.link.schemas.SchemaFollowing;
import io.freshet.broker.link.state.Link;
import io.freshet.broker.link.state.LinkedTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** The gates' questions to the running clusters. Thread-safe. */
final class LiveChecks implements Gates.Checks {
    private final LinkContext context;
    private final LiveClusters clusters;
    private final SchemaFollowing schemas;

    LiveChecks(LinkContext context, LiveClusters clusters, SchemaFollowing schemas) {
        this.schemas = schemas;
        this.context = context;
        this.clusters = clusters;
    }

    @Override
    public CompletableFuture<List<String>> findings(Gate gate, Link link, List<LinkedTopic> topics, long quietMs) {
        List<String> names = Commands.names(topics);
        return switch (gate) {
            case SOURCE -> clusters.read(link, source -> source(source.topics(names), topics));
            case TOPICS ->
                new FollowStatuses(context)
                        .refresh(link.name())
                        .thenCombine(
                                clusters.reports(link, names),
                                (followed, reports) -> topics(followed, reports, Set.copyOf(names)));
            case TRANSACTIONS -> clusters.read(link, source -> transactions(source, link, names));
            case GROUPS ->
                clusters.copyGroupOffsets(link, names)
                        .thenCombine(clusters.unselectedGroups(link, names), LiveChecks::groups);
            case DIRECT_WRITERS -> clusters.reports(link, names).thenApply(reports -> reports.directWriters(quietMs));
            case ACCESS -> clusters.read(link, source -> access(source.acls(), names, this::hasPassword));
            case CONTENT ->
                new Digests(context)
                        .compare(link.name(), names, Digests.Scope.SAMPLE)
                        .thenApply(LiveChecks::content);
            case SCHEMAS -> schemas.check(link);
            case WAY_BACK ->
                clusters.reports(link, names)
                        .thenCompose(reports -> clusters.read(link, source -> wayBack(source, reports, names)));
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
    private static List<String> denied(Map<String, TopicDescription> described, AclOperation operation) {
        List<String> topics = described.values().stream()
                .filter(topic -> topic.authorizedOperations() != null
                        && !topic.authorizedOperations().contains(operation))
                .map(TopicDescription::name)
                .toList();
        return topics.isEmpty()
                ? List.of()
                : List.of("The link's user lacks the permission " + operation + " on " + Sentences.list(topics)
                        + ". Grant it in the source.");
    }

    private static List<String> topics(FollowStatus followed, LeaderReports reports, Set<String> names) {
        Stream<String> problems = followed.problems().stream()
                .filter(problem -> problem.subject() == FollowStatus.Subject.SOURCE
                        || (problem.subject() == FollowStatus.Subject.TOPIC
                                && (problem.name().isEmpty() || names.contains(problem.name()))))
                .map(problem ->
                        (problem.name().isEmpty() ? "" : problem.name() + ": ") + Sentences.of(problem.message()));
        return Stream.concat(problems, reports.copying().stream()).toList();
    }

    private List<String> transactions(SourceReader source, Link link, List<String> names) {
        List<String> found = new ArrayList<>();
        String advice =
                ". Let the transactional producers finish, stop them, and start them on this cluster after the switch.";
        Set<TopicPartition> open = source.state(names).inTransaction();
        if (!open.isEmpty()) {
            found.add("A transaction is open in " + Sentences.list(open) + advice);
        }
        List<String> ids = source.transactionsIn(names);
        if (!ids.isEmpty()) {
            found.add("These transactional IDs are writing to the topics: " + Sentences.list(ids) + advice);
        }
        List<String> copied = context.store().current().topicsOf(link.name()).stream()
                .filter(topic -> topic.phase().isCopied())
                .map(LinkedTopic::name)
                .toList();
        Set<String> selected = Set.copyOf(names);
        if (!selected.containsAll(copied)) {
            found.addAll(SharedProducers.findings(source.transactionalProducers(copied), selected));
        }
        return found;
    }

    private static List<String> groups(GroupSync.Result result, Set<String> unselected) {
        List<String> found = new ArrayList<>();
        if (!unselected.isEmpty()) {
            found.add(
                    "The offsets of these groups, which read the topics, are not copied: " + Sentences.list(unselected)
                            + ". Select them with freshet link add --groups, or add --accept groups.");
        }
        new TreeSet<>(result.onBothSides())
                .forEach(
                        group -> found.add(
                                "Group " + group
                                        + " has members in both clusters, so it reads records twice. Stop its members in one of them."));
        new TreeMap<>(result.outside())
                .forEach((group, topics) -> found.add("Group " + group + " also reads " + Sentences.list(topics)
                        + ". Switch these topics together, or add --accept groups."));
        return found;
    }

    /** Only SCRAM credentials are stored in the cluster, so other users cannot be verified. */
    static List<String> access(Collection<AclBinding> acls, List<String> topics, Predicate<String> hasPassword) {
        List<ResourcePatternFilter> filters = topics.stream()
                .map(topic -> new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH))
                .toList();
        return acls.stream()
                .filter(acl -> acl.entry().permissionType() == AclPermissionType.ALLOW)
                .filter(acl -> filters.stream().anyMatch(filter -> filter.matches(acl.pattern())))
                .map(acl -> acl.entry().principal())
                .distinct()
                .filter(principal -> !principal.equals("User:*") && !principal.equals("User:ANONYMOUS"))
                .filter(principal ->
                        !(principal.startsWith("User:") && hasPassword.test(principal.substring("User:".length()))))
                .sorted()
                .map(principal -> principal + " has access to the topics in the source, but no SCRAM credentials here."
                        + " Create them, or add --accept access if it authenticates in another way.")
                .toList();
    }

    private boolean hasPassword(String user) {
        return context.broker().metadata().image().scram().mechanisms().values().stream()
                .anyMatch(users -> users.containsKey(user));
    }

    private static List<String> content(List<Comparison> comparisons) {
        return comparisons.stream()
                .filter(comparison -> !comparison.matches())
                .map(comparison ->
                        comparison.topic() + "-" + comparison.partition() + ": " + Sentences.of(comparison.problem()))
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
            found.add(
                    "The source's message format for " + Sentences.list(old) + " cannot store headers or producer IDs."
                            + " Raise message.format.version to 0.11.0 or later there, or add --accept way-back.");
        }
        found.addAll(reports.tooFastToFeed(source.roundTripNanos()));
        return found;
    }
}
