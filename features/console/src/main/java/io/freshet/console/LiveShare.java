// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.partition.PartitionQueries;
import java.util.Arrays;
import java.util.Collection;

/**
 * How many of its newest offsets each partition may give a live view, so that all together are about as many as it shows: what it costs to
 * watch a topic does not grow with what is written to it.
 */
final class LiveShare {
    /** With a filter more are looked at than shown. */
    private static final int FILTERED = 2_000;

    private LiveShare() {}

    static long of(Collection<? extends PartitionQueries> partitions, RecordQuery query) {
        long[] counts = partitions.stream()
                .mapToLong(log -> {
                    long endOffset = log.highWatermark();
                    long at = query.at().getOrDefault(log.id().partition(), endOffset);
                    return Math.max(0, endOffset - at);
                })
                .toArray();
        return of(counts, query.hasFilter() ? FILTERED : query.limit());
    }

    /** The maximum share such that the sum of {@code counts}, each capped at the share, does not exceed {@code max}; at least 1. */
    static long of(long[] counts, long max) {
        long[] sorted = counts.clone();
        Arrays.sort(sorted);
        long left = max;
        for (int i = 0; i < sorted.length; i++) {
            long share = left / (sorted.length - i);
            if (sorted[i] > share) {
                return Math.max(1, share);
            }
            left -= sorted[i];
        }
        return Math.max(1, max);
    }
}
