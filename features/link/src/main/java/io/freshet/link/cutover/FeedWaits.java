// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Waits for the feed before a return or a finish. It blocks. */
record FeedWaits(Clusters clusters, Clock clock) {
    private static final long WAIT_MS = 15_000;
    private static final long SHORT_BACKLOG_MS = 1_000;

    /** What arrives while the feed catches up must be sent while writes are held, so this repeats for as long as that halves. */
    String awaitShortBacklog(Link link, List<LinkedTopic> topics) {
        long previousMs = Long.MAX_VALUE;
        while (true) {
            Deadline round = new Deadline(clock, WAIT_MS);
            String behind = awaitFeed(link, topics);
            long tookMs = round.elapsedMs();
            if (!behind.isEmpty() || tookMs < SHORT_BACKLOG_MS || tookMs > previousMs / 2) {
                return behind;
            }
            previousMs = tookMs;
        }
    }

    /** Waits until the source has the records that were here at the start. Returns why it has not, or an empty string. */
    String awaitFeed(Link link, List<LinkedTopic> topics) {
        String what = "waiting for the source to receive the records";
        Deadline deadline = new Deadline(clock, WAIT_MS);
        Map<TopicPartition, Long> targets = new HashMap<>();
        try {
            Set<TopicPartition> partitions =
                    clusters.leaderEpochs(Commands.names(topics)).keySet();
            deadline.poll(what, () -> {
                Map<TopicPartition, Clusters.Report> reports = deadline.await(what, clusters.feeds(link));
                List<String> pending = new ArrayList<>();
                for (TopicPartition partition : partitions) {
                    Clusters.Report report = reports.get(partition);
                    if (report != null && !report.failure().isEmpty()) {
                        throw new FreshetException(
                                ErrorKind.INVALID, "Partition " + partition + ": " + report.failure());
                    }
                    if (report == null
                            || report.reachedOffset() < targets.computeIfAbsent(partition, key -> report.endOffset())) {
                        pending.add(partition.toString());
                    }
                }
                return pending;
            });
            return "";
        } catch (FreshetException e) {
            return MessageSummaries.of(e.getMessage()) + " See freshet link status.";
        }
    }
}
