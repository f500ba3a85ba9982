// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.feed;

import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.link.context.LinkContext;
import io.freshet.link.digest.RemoteBroker;
import io.freshet.link.feed.FeedRound.Due;
import io.freshet.link.source.SourceChannel;
import io.freshet.link.source.SourceChannel.Leader;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Runs one {@link FeedRound} at a time for each broker of a link's source, so that a slow one delays only its partitions. Not thread-safe. */
final class LinkFeed implements AutoCloseable {
    private static final int MAX_ROUNDS = 16;

    /** Longer than the channel's own timeout. */
    private static final long TIMEOUT_MS = 60_000;

    private final LinkContext context;
    private final Runnable wake;
    private final ExecutorService pool = Threads.pool("freshet-link-feed-round", MAX_ROUNDS, MAX_ROUNDS);
    private final Set<Node> busyNodes = ConcurrentHashMap.newKeySet();
    private final Set<PartitionFeed> busyFeeds = ConcurrentHashMap.newKeySet();
    private final Map<String, Node> coordinators = new ConcurrentHashMap<>();
    private Map<PartitionFeed, CompletableFuture<Leader>> lookups = new HashMap<>();
    private @Nullable SourceChannel channel;

    LinkFeed(LinkContext context, Runnable wake) {
        this.context = context;
        this.wake = wake;
    }

    void dispatch(Link link, List<Due> partitions) {
        List<Due> ready = partitions.stream()
                .filter(due -> !busyFeeds.contains(due.feed())
                        && due.feed().log().acceptsAppends()
                        && due.feed().isDue(due.epoch()))
                .toList();
        if (ready.isEmpty()) {
            return;
        }
        SourceChannel open;
        try {
            open = channel(link);
        } catch (RuntimeException e) {
            ready.forEach(due -> due.feed().onFailure(e, false));
            return;
        }
        byLeader(open, ready).forEach((node, round) -> {
            if (busyNodes.size() < MAX_ROUNDS && busyNodes.add(node)) {
                round.forEach(due -> busyFeeds.add(due.feed()));
                pool.execute(() -> run(open, node, round));
            }
        });
    }

    private Map<Node, List<Due>> byLeader(SourceChannel open, List<Due> ready) {
        Map<Node, List<Due>> byLeader = new HashMap<>();
        Map<PartitionFeed, CompletableFuture<Leader>> pending = new HashMap<>();
        for (Due due : ready) {
            CompletableFuture<Leader> leader = lookups.get(due.feed());
            if (leader == null) {
                leader = open.leader(due.feed().id());
                if (!leader.isDone()) {
                    leader.whenComplete((found, error) -> wake.run());
                }
            }
            if (!leader.isDone()) {
                pending.put(due.feed(), leader);
                continue;
            }
            try {
                Leader found = leader.join();
                if (isRecreated(due.feed().id().topic(), found.topicId())) {
                    due.feed().progress().stop("The topic was deleted and re-created at the source");
                } else {
                    byLeader.computeIfAbsent(found.node(), node -> new ArrayList<>())
                            .add(due);
                }
            } catch (RuntimeException e) {
                due.feed().onFailure(e, false);
            }
        }
        lookups = pending;
        return byLeader;
    }

    private boolean isRecreated(String name, Uuid sourceId) {
        LinkedTopic topic = context.store().current().topic(name);
        return topic != null
                && !topic.sourceTopicId().isEmpty()
                && !sourceId.equals(Uuid.ZERO_UUID)
                && !topic.sourceTopicId().equals(sourceId.toString());
    }

    /** Whether a round is running, whose end will wake the dispatcher. */
    boolean isBusy() {
        return !busyNodes.isEmpty();
    }

    private void run(SourceChannel open, Node node, List<Due> round) {
        try {
            Scheduler scheduler = context.broker().services().scheduler();
            new FeedRound(
                            new RemoteBroker(open, node, TIMEOUT_MS),
                            new RemoteCoordinators(open::send, node, coordinators, scheduler, wake))
                    .run(round);
        } finally {
            round.forEach(due -> busyFeeds.remove(due.feed()));
            busyNodes.remove(node);
            wake.run();
        }
    }

    private SourceChannel channel(Link link) {
        if (channel != null && !channel.isFor(link)) {
            channel.close();
            channel = null;
        }
        if (channel == null) {
            channel = SourceChannel.open(
                    context.sources(), link, "feed", context.broker().services().clock());
        }
        return channel;
    }

    @Override
    public void close() {
        pool.shutdownNow();
        if (channel != null) {
            channel.close();
        }
    }
}
