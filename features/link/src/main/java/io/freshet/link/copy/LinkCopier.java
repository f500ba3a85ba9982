// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.partition.Partition;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import io.freshet.link.context.LinkContext;
import io.freshet.link.source.SourceChannel;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that copies those partitions of one link that this broker leads. Thread-safe. */
final class LinkCopier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkCopier.class);
    private static final long TICK_MS = 20;
    private static final long SURVEY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final LinkContext context;
    private final FeatureContext broker;
    private final Clock clock;
    private final String name;

    /** Each partition and each source broker has at most one task here. */
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    private volatile Map<Partition, PartitionCopy> copies = Map.of();
    private volatile String problem = "";
    private volatile boolean isClosed;

    LinkCopier(LinkContext context, String name) {
        this.context = context;
        this.broker = context.broker();
        this.clock = broker.services().clock();
        this.name = name;
    }

    void start() {
        Threads.newThread("freshet-link-copier-" + name, this::run).start();
    }

    List<CopyStatus> statuses() {
        Links links = context.store().current();
        Map<Partition, PartitionCopy> current = copies;
        List<CopyStatus> statuses = new ArrayList<>();
        for (Partition log : broker.topics().partitions().open()) {
            LinkedTopic topic = links.topic(log.id().topic());
            if (topic != null && isCopied(topic) && !log.isFailed()) {
                PartitionCopy copy = current.get(log);
                statuses.add(
                        copy != null
                                ? copy.progress().status(topic.epoch())
                                : CopyProgress.notStarted(
                                        log,
                                        topic.epoch(),
                                        problem,
                                        links.incidents(topic.name(), log.id().topicId()),
                                        clock));
            }
        }
        return statuses;
    }

    private boolean isCopied(LinkedTopic topic) {
        return topic.link().equals(name) && topic.phase().isCopied();
    }

    private void run() {
        while (!isClosed) {
            Link link = context.store().current().link(name).orElse(null);
            if (link == null) {
                Threads.pause(RETRY);
                continue;
            }
            try (SourceChannel channel = SourceChannel.open(context.sources(), link, "copy", clock)) {
                problem = "";
                copyThrough(channel);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } catch (RuntimeException | OutOfMemoryError e) {
                String text = "Copying cannot run: " + e.getMessage();
                if (!text.equals(problem)) {
                    LOG.warn("Copying for link {} failed; retrying", name, e);
                }
                problem = text;
                copies = Map.of();
                Threads.pause(RETRY);
            }
            copies = Map.of();
        }
    }

    /** Returns when the channel is obsolete. */
    private void copyThrough(SourceChannel channel) throws InterruptedException {
        PartitionCopy.Parts parts = new PartitionCopy.Parts(
                new ChannelSource(channel),
                tasks::add,
                clock,
                broker.topics().retentionGuards(),
                new AtomicLong(),
                new IncidentStore(context.store(), tasks::add));
        Fetches fetches = new Fetches(name, broker.config().kafka().rack().orElse(""), channel, parts);
        long surveyAtNs = clock.nanoTime();
        long bytesPerSecond = 0;
        while (!isClosed) {
            Links links = context.store().current();
            Link link = links.link(name).orElse(null);
            if (link == null || !channel.isFor(link)) {
                break;
            }
            if (clock.nanoTime() - surveyAtNs >= 0) {
                surveyAtNs = clock.nanoTime() + SURVEY_NS;
                survey(links, parts);
                fetches.use(copies.values());
                bytesPerSecond = share(link, links);
            }
            fetches.send(bytesPerSecond, topic -> isSwitching(links.topic(topic)));
            for (Runnable task = tasks.poll(TICK_MS, TimeUnit.MILLISECONDS); task != null; task = tasks.poll()) {
                task.run();
            }
        }
        fetches.use(List.of());
    }

    private static boolean isSwitching(@Nullable LinkedTopic topic) {
        return topic != null && topic.phase() == Phase.SWITCHING;
    }

    /** Follows leadership and phases, and stops all partitions of a topic that has diverged. */
    private void survey(Links links, PartitionCopy.Parts parts) {
        Map<Partition, PartitionCopy> next = new HashMap<>();
        for (Partition log : broker.topics().partitions().open()) {
            LinkedTopic topic = links.topic(log.id().topic());
            if (topic != null && isCopied(topic)) {
                PartitionCopy known = copies.get(log);
                PartitionCopy copy = known != null ? known : new PartitionCopy(log, topic.sourceTopicId(), parts);
                next.put(log, copy);
                copy.followIncidents();
            }
        }
        copies = next;
    }

    /** This broker's part of the link's rate limit, in proportion to the partitions that it leads. */
    private long share(Link link, Links links) {
        if (link.maxBytesPerSecond() <= 0) {
            return 0;
        }
        long total = 0;
        for (LinkedTopic topic : links.topicsOf(name)) {
            TopicImage image = broker.metadata().image().topics().getTopic(topic.name());
            total += image != null && isCopied(topic) ? image.partitions().size() : 0;
        }
        return Math.max(1, (long) ((double) link.maxBytesPerSecond() * copies.size() / Math.max(1, total)));
    }

    /** Does not wait for the thread. */
    @Override
    public void close() {
        isClosed = true;
    }
}
