// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.link.copy.CopyStatus;
import io.freshet.link.forward.WriteStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;

/** What the leaders of some copied partitions report, and the findings that follow from it. */
record LeaderReports(
        Set<TopicPartition> partitions,
        Map<TopicPartition, CopyStatus> copies,
        Map<TopicPartition, WriteStatus> writes) {
    private static final long MAX_LAG_MS = 1_000;

    /** The batch size of Kafka's producer by default. The feed sends one batch per partition and round trip. */
    private static final long ASSUMED_BATCH_BYTES = 16_384;

    List<String> copying() {
        return findings((partition, found) -> {
            CopyStatus copy = copies.get(partition);
            if (copy == null) {
                found.add(silent(partition));
                return;
            }
            if (!copy.problem().isEmpty()) {
                found.add(partition + ": " + MessageSummaries.of(copy.problem()));
            } else if (!isCurrent(copy)) {
                found.add(partition + " has not caught up with the source. Wait, or raise the link's rate limit.");
            }
            if (!copy.skipped().isEmpty()) {
                found.add(partition + ": " + MessageSummaries.of(copy.skipped())
                        + " To switch anyway, add --accept topics.");
            }
        });
    }

    List<String> directWriters(long quietMs) {
        return findings((partition, found) -> {
            WriteStatus write = writes.get(partition);
            CopyStatus copy = copies.get(partition);
            if (write == null || copy == null) {
                found.add(silent(partition));
            } else if (write.directWriteAgoMs() >= 0 && write.directWriteAgoMs() < quietMs) {
                found.add("A producer wrote to " + partition + " in the source directly "
                        + seconds(write.directWriteAgoMs()) + " ago. Move all producers to this cluster, then wait for "
                        + seconds(quietMs) + ".");
            } else if (!isCurrent(copy)) {
                found.add("Direct writes to " + partition + " cannot be detected until its copy has caught up. Wait.");
            } else if (write.quietForMs() < quietMs) {
                found.add("The leader of " + partition + " has watched for direct writes for only "
                        + seconds(write.quietForMs()) + " of " + seconds(quietMs)
                        + ". Wait, or shorten --quiet-period.");
            } else if (write.hasUnknownOutcome()) {
                found.add("A forwarded write to " + partition + " timed out and may still reach the source. Wait.");
            }
        });
    }

    List<String> tooFastToFeed(long roundTripNanos) {
        long feedBytesPerSecond = ASSUMED_BATCH_BYTES * TimeUnit.SECONDS.toNanos(1) / roundTripNanos;
        return findings((partition, found) -> {
            CopyStatus copy = copies.get(partition);
            if (copy == null) {
                found.add(silent(partition));
            } else if (copy.bytesPerSecond() > feedBytesPerSecond) {
                found.add(partition + " receives " + copy.bytesPerSecond()
                        + " bytes/s, but with batches of 16 KiB about " + feedBytesPerSecond
                        + " bytes/s can be sent back. If a return may wait for less traffic, add --accept way-back.");
            }
        });
    }

    /** The age of the copy, then what is known to be missing, with acknowledged writes first. */
    List<String> losses() {
        List<String> lines = findings((partition, found) -> {
            WriteStatus write = writes.get(partition);
            CopyStatus copy = copies.get(partition);
            if (write != null && copy != null && write.forwardedEndOffset() > copy.endOffset()) {
                found.add(missing(copy, write.forwardedEndOffset())
                        + " They include writes that this cluster forwarded and acknowledged.");
            }
        });
        lines.addAll(findings((partition, found) -> {
            WriteStatus write = writes.get(partition);
            CopyStatus copy = copies.get(partition);
            if (write == null || copy == null || copy.sourceEndAgeMs() < 0) {
                found.add(
                        "The leader of " + partition + " has no state of the source, so the age of its copy is unknown,"
                                + " and acknowledged writes may be missing.");
            } else if (copy.sourceEndOffset() > Math.max(copy.endOffset(), write.forwardedEndOffset())) {
                found.add(missing(copy, copy.sourceEndOffset()));
            }
        }));
        List<String> all = new ArrayList<>();
        partitions.stream()
                .map(copies::get)
                .filter(copy -> copy != null && copy.sourceEndAgeMs() >= 0)
                .mapToLong(copy -> Math.max(copy.sourceEndAgeMs(), copy.lagMs()))
                .max()
                .ifPresent(ageMs -> all.add(
                        "The copy was up to " + seconds(ageMs) + " old. Later writes to the source are missing."));
        all.addAll(lines);
        all.add("Group offsets are the last ones copied, so consumers may read records again.");
        return all;
    }

    private static String missing(CopyStatus copy, long end) {
        return "Offsets " + copy.endOffset() + " to " + (end - 1) + " of " + copy.topicPartition()
                + " were not copied and may be missing.";
    }

    private static boolean isCurrent(CopyStatus copy) {
        return copy.state() == CopyStatus.State.COPYING && copy.problem().isEmpty() && copy.lagMs() < MAX_LAG_MS;
    }

    static String silent(TopicPartition partition) {
        return "The leader of " + partition + " did not report. Check that all brokers are running, and retry.";
    }

    private static String seconds(long ms) {
        return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
    }

    private List<String> findings(BiConsumer<TopicPartition, List<String>> check) {
        List<String> found = new ArrayList<>();
        partitions.stream()
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .forEach(partition -> check.accept(partition, found));
        return found;
    }
}
