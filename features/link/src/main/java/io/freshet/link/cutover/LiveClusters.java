// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.link.context.LinkContext;
import io.freshet.link.copy.CopyStatus;
import io.freshet.link.copy.CopyStatuses;
import io.freshet.link.feed.FeedStatuses;
import io.freshet.link.follow.CopiedAcls;
import io.freshet.link.follow.FollowStatuses;
import io.freshet.link.follow.GroupSync;
import io.freshet.link.follow.NarrowedAcls;
import io.freshet.link.forward.WriteStatus;
import io.freshet.link.forward.WriteStatuses;
import io.freshet.link.state.Link;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/** The running clusters, through the other parts of linking. Thread-safe. */
final class LiveClusters implements Clusters {
    private final LinkContext context;
    private final GroupSync groups;

    /** For calls that block, so that the caller's deadline holds. */
    private final Executor calls;

    LiveClusters(LinkContext context, GroupSync groups, Executor calls) {
        this.context = context;
        this.groups = groups;
        this.calls = calls;
    }

    @Override
    public Map<TopicPartition, Integer> leaderEpochs(List<String> topics) {
        MetadataImage image = context.broker().metadata().image();
        Map<TopicPartition, Integer> epochs = new HashMap<>();
        for (String name : topics) {
            TopicImage topic = image.topics().getTopic(name);
            if (topic == null) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "Topic " + name + " does not exist in this cluster yet; see freshet link status");
            }
            topic.partitions()
                    .forEach((index, partition) -> epochs.put(new TopicPartition(name, index), partition.leaderEpoch));
        }
        return epochs;
    }

    CompletableFuture<Map<TopicPartition, WriteStatus>> writeStatuses(Link link) {
        return new WriteStatuses(context).query(link.name());
    }

    CompletableFuture<Map<TopicPartition, CopyStatus>> copyStatuses(Link link) {
        return new CopyStatuses(context).query(link.name());
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Report>> writes(Link link) {
        return writeStatuses(link)
                .thenApply(all -> all.values().stream()
                        .collect(Collectors.toMap(
                                WriteStatus::topicPartition,
                                status -> new Report(
                                        status.epoch(),
                                        status.leaderEpoch(),
                                        status.isDrained() && !status.hasUnknownOutcome(),
                                        status.logEndOffset(),
                                        status.forwardedEndOffset(),
                                        ""))));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Report>> copies(Link link) {
        return copyStatuses(link)
                .thenApply(all -> all.values().stream()
                        .collect(Collectors.toMap(
                                CopyStatus::topicPartition,
                                status -> new Report(
                                        status.epoch(),
                                        status.leaderEpoch(),
                                        status.endsAt(status.endOffset()),
                                        status.endOffset(),
                                        status.endOffset(),
                                        status.state() == CopyStatus.State.DIVERGED ? status.problem() : ""))));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Report>> feeds(Link link) {
        return new FeedStatuses(context)
                .query(link.name())
                .thenApply(all -> all.stream()
                        .collect(Collectors.toMap(
                                status -> new TopicPartition(status.topic(), status.partition()),
                                status -> new Report(
                                        status.epoch(),
                                        status.leaderEpoch(),
                                        status.isDrainedIn(status.epoch()),
                                        status.endOffset(),
                                        status.fedOffset(),
                                        status.isStopped() ? status.problem() : ""))));
    }

    <T> CompletableFuture<T> read(Link link, Function<SourceReader, T> request) {
        Clock clock = context.broker().services().clock();
        return call(() -> request.apply(new SourceReader(context.sources().admin(link), link, clock)));
    }

    @Override
    public CompletableFuture<SourceState> source(Link link, List<String> topics) {
        return read(link, source -> source.state(topics));
    }

    @Override
    public CompletableFuture<List<String>> limitGroupOffsets(Map<TopicPartition, Long> ends) {
        return call(() -> GroupChecks.limit(groups, ends));
    }

    @Override
    public CompletableFuture<List<String>> losses(Link link, List<String> topics) {
        return reports(link, topics).thenApply(LeaderReports::losses);
    }

    @Override
    public CompletableFuture<List<String>> switchWarnings(Link link, List<String> topics) {
        return read(
                link,
                source -> Stream.of(
                                new SourceFence(context, link, source).warnings(topics),
                                retention(source)
                                        .warnings(topics, leaderEpochs(topics).keySet()))
                        .flatMap(List::stream)
                        .toList());
    }

    @Override
    public CompletableFuture<List<String>> fence(Link link, List<String> topics) {
        return read(link, source -> new SourceFence(context, link, source).apply(topics));
    }

    @Override
    public CompletableFuture<List<String>> unfence(Link link, List<String> topics) {
        return read(link, source -> new SourceFence(context, link, source).lift(topics));
    }

    @Override
    public CompletableFuture<List<String>> revocations(Link link, List<String> topics) {
        return read(link, source -> new AccessChecks(context, link, source).revocations(topics));
    }

    @Override
    public CompletableFuture<Boolean> endScopes(Link link, boolean keepsAcls) {
        return call(() -> {
            CopiedAcls copied = new CopiedAcls(context, link);
            NarrowedAcls narrowed = groups.narrowedAcls(link);
            if (keepsAcls && narrowed.exist()) {
                narrowed.widen();
            }
            if (keepsAcls) {
                copied.release();
            } else {
                copied.discard(groups.local());
            }
            return true;
        });
    }

    @Override
    public boolean hasNarrowedAcls(Link link) {
        return groups.narrowedAcls(link).remain();
    }

    @Override
    public CompletableFuture<List<String>> followAcls(Link link) {
        return new FollowStatuses(context)
                .refresh(link.name())
                .thenApply(status -> AccessChecks.unfollowed(status, Commands.COMPARE_ACLS));
    }

    /** With a source, a new round first applies its latest revocations. */
    CompletableFuture<List<String>> beforeFinish(Link link, boolean isLast, boolean hasSource) {
        boolean follows = hasSource && link.selection().acls();
        FollowStatuses statuses = new FollowStatuses(context);
        return (follows ? statuses.refresh(link.name()) : statuses.query(link.name()))
                .thenCompose(status -> call(() -> {
                    List<String> found = new ArrayList<>(
                            follows ? AccessChecks.unfollowed(status, AccessChecks.CORRECT_OR_ACCEPT) : List.of());
                    found.addAll(status.unappliedRevocations());
                    found.addAll(isLast ? AccessChecks.beforeRelease(context, link, groups) : List.of());
                    return found;
                }));
    }

    @Override
    public CompletableFuture<List<String>> watchSource(Link link) {
        return call(() -> groups.lateWrites(link).begin()
                ? List.of()
                : List.of("The source's end offsets are still moving. Make sure that no producer is left there."));
    }

    RetentionChecks retention(SourceReader source) {
        return new RetentionChecks(
                source, local(), context.broker().services().clock().wallMs());
    }

    GroupChecks groups(Link link, List<String> topics) {
        return new GroupChecks(context, groups, link, Set.copyOf(topics));
    }

    /** It may block. */
    ClusterReader local() {
        return new ClusterReader(
                groups.local(), "this cluster", context.broker().services().clock());
    }

    <T> CompletableFuture<T> call(Supplier<T> blocking) {
        return CompletableFuture.supplyAsync(blocking, calls);
    }

    CompletableFuture<LeaderReports> reports(Link link, List<String> topics) {
        Set<TopicPartition> partitions = leaderEpochs(topics).keySet();
        return copyStatuses(link)
                .thenCombine(writeStatuses(link), (copies, writes) -> new LeaderReports(partitions, copies, writes));
    }
}
