// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a seed draws. A change to the draws changes the meaning of every seed, including those of {@link RandomWorkloadST}. */
record Plan(
        long seed,
        Servers servers,
        int loadMs,
        int idleConnections,
        List<Bulk> bulk,
        Orders orders,
        List<Cleaned> cleaned,
        List<Readers> readers) {
    static final int KIB = 1 << 10;
    static final int MIB = 1 << 20;

    /** The replicated WAL uploads at least this often. */
    static final int REPLICATED_UPLOAD_INTERVAL_MS = 10_000;

    record Servers(int brokers, int moves, String wal, boolean hasLatency, int memoryMib, int uploadIntervalMs) {
        boolean isReplicated() {
            return wal.equals("replicated");
        }

        String lane() {
            return isReplicated() ? "express" : wal;
        }
    }

    /**
     * A topic with unlimited retention and many producers.
     *
     * @param width the partitions in a request
     * @param skew 1 for a uniform load; higher values favor the first partitions
     * @param deletions the DeleteRecords requests during the load
     */
    record Bulk(
            String name,
            int partitions,
            int producers,
            Batches batches,
            int requests,
            int width,
            int skew,
            int deletions) {
        static final int MAX_THREADS = 48;
    }

    record Batches(int records, int recordBytes, String compression) {}

    /** A topic with Java producers, a consumer group and optionally a share group. */
    record Orders(int partitions, int producers, Batches batches, boolean isTransactional, int shareConsumers) {}

    record Cleaned(String name, String policy, int partitions, int retentionMs, int hotKeys) {
        boolean isCompacted() {
            return policy.contains("compact");
        }
    }

    /** Consumers of the first bulk topic. */
    record Readers(Behavior behavior, int count, int fetchBytes, int partitionFetchBytes) {}

    enum Behavior {
        /** A group with the classic protocol that keeps up. */
        TAIL,
        /** A group with the consumer protocol that starts halfway through the load. */
        LAG,
        /** Each fetches recent records of some partitions during the load, and never reads the response. */
        STALL_AT_TAIL,
        /** All start from the beginning at once, after the load. */
        REPLAY,
        /** A replay that processes two records per second. */
        SLOW,
        /** A replay that never reads its first response. */
        STALL;

        boolean isReplay() {
            return this == REPLAY || this == SLOW || this == STALL;
        }

        boolean isGroup() {
            return this == TAIL || this == LAG;
        }
    }

    static Plan draw(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        boolean isReplicated = seed % 5 == 0;
        int brokers = isReplicated ? 3 : pick(random, List.of(1, 1, 2));
        Servers servers = new Servers(
                brokers,
                (brokers - 1) * scale(random, 1, 10),
                isReplicated ? "replicated" : pick(random, List.of("block", "block", "s3", "s3", "express")),
                random.nextBoolean(),
                scale(random, 768, 4096),
                scale(random, 300, isReplicated ? REPLICATED_UPLOAD_INTERVAL_MS : 4000));
        int loadMs = scale(random, 8000, 25_000);
        int roundTrips = loadMs / (servers.wal.equals("s3") ? 300 : 80) / brokers;
        List<Bulk> bulk = List.of(
                bulk(random, "events", scale(random, 1, 5000), scale(random, 16 * MIB, 400 * MIB), roundTrips, 0),
                bulk(
                        random,
                        "repartition",
                        scale(random, 1, 300),
                        scale(random, MIB, 16 * MIB),
                        roundTrips,
                        random.nextBoolean() ? scale(random, 5, 60) : 0));
        Orders orders = new Orders(
                scale(random, 1, 20),
                scale(random, 1, 4),
                batches(random, 4 * KIB),
                random.nextBoolean(),
                random.nextInt(3));
        List<Cleaned> cleaned = new ArrayList<>();
        for (String policy : List.of("delete", "compact", "compact,delete")) {
            if (random.nextBoolean()) {
                cleaned.add(new Cleaned(
                        policy.replace(',', '-'),
                        policy,
                        scale(random, 1, 3),
                        scale(random, 5000, 15_000),
                        scale(random, 1, 1000)));
            }
        }
        List<Readers> readers = new ArrayList<>();
        for (Behavior behavior : Behavior.values()) {
            if (random.nextBoolean()) {
                boolean isDefault = random.nextBoolean();
                readers.add(new Readers(
                        behavior,
                        scale(random, 1, behavior.isGroup() ? 4 : 32),
                        isDefault ? 50 * MIB : scale(random, MIB, 50 * MIB),
                        isDefault ? MIB : scale(random, 32 * KIB, 8 * MIB)));
            }
        }
        return new Plan(seed, servers, loadMs, scale(random, 1, 5000), bulk, orders, cleaned, readers);
    }

    /** Limits the bytes, records and requests to what two cores can process during the load. */
    private static Bulk bulk(
            SplittableRandom random, String name, int partitions, int bytes, int roundTrips, int deletions) {
        int producers = scale(random, 1, 1000);
        Batches batches = batches(random, pick(random, List.of(200, 16 * KIB, 8 * MIB)));
        int batchBytes = batches.records * batches.recordBytes;
        int count = Math.max(1, bytes / (batches.records * Math.max(batches.recordBytes, 700)));
        if (!batches.compression.equals("none")) {
            count = Math.min(count, 10_000); // every client sets up a codec for each batch
        }
        int width = Math.min(
                random.nextBoolean() ? partitions : scale(random, 1, partitions), Math.max(1, MIB / batchBytes));
        int requests = Math.min(Math.max(1, count / width), Math.min(producers, Bulk.MAX_THREADS) * roundTrips);
        return new Bulk(
                name,
                partitions,
                Math.min(producers, requests),
                batches,
                requests,
                width,
                scale(random, 1, 6),
                deletions);
    }

    private static Batches batches(SplittableRandom random, int maxBytes) {
        int bytes = scale(random, Math.max(1, maxBytes / 512), maxBytes);
        int records = random.nextBoolean() ? 1 : scale(random, 1, Math.min(1000, 1 + bytes / 100));
        return new Batches(
                records,
                bytes / records,
                pick(random, List.of("none", "none", "none", "gzip", "snappy", "lz4", "zstd")));
    }

    /** Log-uniform, except that each end of the range has a probability of one in twelve. */
    private static int scale(SplittableRandom random, int min, int max) {
        double exponent = Math.max(0, Math.min(1, random.nextDouble() * 1.2 - 0.1));
        return (int) Math.round(min * StrictMath.pow((double) max / min, exponent));
    }

    private static <T> T pick(SplittableRandom random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    String text() {
        return Stream.of(List.of(servers), bulk, List.of(orders), cleaned, readers)
                .flatMap(List::stream)
                .map(part -> "\n  " + part)
                .collect(Collectors.joining(
                        "",
                        "Seed " + seed + ": " + loadMs + " ms of load, " + idleConnections + " idle connections",
                        ""));
    }
}
