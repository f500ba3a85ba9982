// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import io.freshet.link.copy.CopyStatus;
import io.freshet.link.feed.FeedStatus;
import io.freshet.link.state.LinkedTopic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Adds up what the leaders of a topic's partitions report. Not thread-safe. */
final class TopicSummary {
    private static final int MAX_PROBLEMS = 5;

    private final LinkedTopic topic;
    private final int partitions;
    private final List<String> problems = new ArrayList<>();
    private final Map<String, List<Integer>> partitionProblems = new LinkedHashMap<>();
    private int reported;
    private boolean isLagKnown = true;
    private long lag;
    private long lagMs;
    private long copied;
    private long bytesPerSecond;

    TopicSummary(LinkedTopic topic, int partitions) {
        this.topic = topic;
        this.partitions = partitions;
    }

    void add(CopyStatus status) {
        if (topic.phase().isCopied()) {
            // While the source is unreachable, its last known end proves nothing.
            count(status.problem().isEmpty() ? status.lag() : -1, status.bytesPerSecond());
            lagMs = Math.max(lagMs, status.lagMs());
            copied += status.endOffset() - status.startOffset();
            problem(status.partition(), status.problem());
        }
    }

    void add(FeedStatus status) {
        if (topic.phase().isFed()) {
            count(status.lag(), status.bytesPerSecond());
            problem(status.partition(), status.problem());
        }
    }

    private void count(long partitionLag, long rate) {
        reported++;
        isLagKnown &= partitionLag >= 0;
        lag += Math.max(0, partitionLag);
        bytesPerSecond += rate;
    }

    void problem(int partition, String message) {
        if (!message.isEmpty()) {
            partitionProblems
                    .computeIfAbsent(message, absent -> new ArrayList<>())
                    .add(partition);
        }
    }

    void problem(String message) {
        problems.add(message);
    }

    LinkReport.Topic build() {
        List<String> all = new ArrayList<>(problems);
        boolean isActive = topic.phase().isCopied() || (topic.phase().isFed() && topic.hasWayBack());
        if (isActive && reported < partitions) {
            all.add((partitions - reported) + " of " + partitions
                    + " partitions have no status. If this persists, check that their leaders are running.");
        }
        partitionProblems.entrySet().stream().limit(MAX_PROBLEMS).forEach(entry -> {
            List<Integer> affected = entry.getValue();
            all.add((affected.size() == 1 ? "Partition " + affected.get(0) : affected.size() + " partitions") + ": "
                    + entry.getKey());
        });
        if (partitionProblems.size() > MAX_PROBLEMS) {
            all.add("There are " + (partitionProblems.size() - MAX_PROBLEMS) + " more problems in other partitions.");
        }
        boolean isKnown = isActive && isLagKnown && partitions > 0 && reported >= partitions;
        boolean isCopied = topic.phase().isCopied();
        int percent = !isKnown || !isCopied ? -1 : lag == 0 ? 100 : (int) Math.min(99, 100.0 * copied / (copied + lag));
        return new LinkReport.Topic(
                topic.name(),
                topic.phase(),
                topic.hasWayBack(),
                partitions,
                isKnown ? lag : -1,
                isCopied && reported > 0 ? lagMs : -1,
                percent,
                bytesPerSecond,
                all);
    }
}
