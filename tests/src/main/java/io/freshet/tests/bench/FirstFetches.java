// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.kit.store.Requests.TimedRead;
import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Measures the first fetch at random offsets of an evenly filled topic, each in an object that the broker has not opened. Used by one
 * thread.
 */
final class FirstFetches {
    /** Longer than a slow simulated GET, so that no read-ahead is in flight after this time without a request. */
    private static final int QUIET_MS = 400;

    /** The default capacity of the block WAL. */
    private static final long MAX_UPLOAD_BYTES = 512 << 20;

    private final Store store;
    private final int partitions;
    private final long topicBytes;
    private final long strideBytes;
    private final long lastUploadBytes;
    private final Random random = new Random(1);
    private final Samples latencyMs = new Samples();
    private final Samples roundTrips = new Samples();

    /** An object holds either one partition or a whole upload, so the largest one bounds how much of the topic an object spans. */
    FirstFetches(Store store, int partitions, long topicBytes, long largestObjectBytes) {
        this.store = store;
        this.partitions = partitions;
        this.topicBytes = topicBytes;
        this.strideBytes = largestObjectBytes * 3 / 2;
        this.lastUploadBytes = Math.min(MAX_UPLOAD_BYTES, largestObjectBytes * partitions);
    }

    /**
     * Takes the partitions in turn and moves from the end of the topic to its beginning, so that read-ahead never opens the object of
     * a later fetch. Skips the last upload, whose indexes the broker reads at startup.
     */
    void measure(FetchConnection connection) throws IOException, InterruptedException {
        int partition = random.nextInt(partitions);
        long first = topicBytes - lastUploadBytes - random.nextLong(strideBytes);
        for (long position = first; position >= 0; position -= strideBytes) {
            awaitQuietStore();
            measure(connection, partition, position / partitions / PerfTools.RECORD_BYTES);
            partition = (partition + 1) % partitions;
        }
    }

    private void measure(FetchConnection connection, int partition, long offset)
            throws IOException, InterruptedException {
        long begin = System.nanoTime();
        long bytes;
        do {
            bytes = connection.fetch(Map.of(partition, offset)).get(0).bytes();
        } while (bytes == 0);
        long end = System.nanoTime();
        List<TimedRead> reads = store.requests().recentReads().stream()
                .filter(read -> read.beginNanos() - begin >= 0 && end - read.endNanos() >= 0)
                .sorted(Comparator.comparingLong(TimedRead::endNanos))
                .toList();
        int trips = longestSequence(reads, begin);
        latencyMs.add((end - begin) / 1e6);
        roundTrips.add(trips);
        System.out.printf(
                Locale.ROOT,
                "  partition %d, offset %d: %d KiB in %.0f ms, %d round trips; requests (from-to ms, KiB):",
                partition,
                offset,
                bytes >> 10,
                (end - begin) / 1e6,
                trips);
        for (TimedRead read : reads) {
            System.out.printf(
                    Locale.ROOT,
                    " (%.0f-%.0f, %d)",
                    (read.beginNanos() - begin) / 1e6,
                    (read.endNanos() - begin) / 1e6,
                    read.bytes() >> 10);
        }
        System.out.println();
    }

    /** The length of the longest sequence of requests in which each began after the previous one ended. */
    private static int longestSequence(List<TimedRead> byEnd, long beginNanos) {
        int count = 0;
        long previousEnd = beginNanos;
        for (TimedRead read : byEnd) {
            if (read.beginNanos() - previousEnd >= 0) {
                count++;
                previousEnd = read.endNanos();
            }
        }
        return count;
    }

    private void awaitQuietStore() throws IOException, InterruptedException {
        List<TimedRead> before;
        do {
            before = store.requests().recentReads();
            TimeUnit.MILLISECONDS.sleep(QUIET_MS);
        } while (!store.requests().recentReads().equals(before));
    }

    void printSummary() {
        if (latencyMs.size() == 0) {
            System.out.printf(
                    "first fetch: not measured; set MIB to at least %d%n", (lastUploadBytes + strideBytes) >> 20);
            return;
        }
        System.out.printf(
                "first fetch, %d samples: %s sequential round trips, %s ms%n",
                latencyMs.size(), roundTrips.text(0), latencyMs.text(0));
    }
}
