// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.HeadlineTable.Column;
import io.freshet.tests.bench.PerfTools.Transfer;
import io.freshet.tests.bench.StoreRequest.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The loads of {@link HeadlineBench} that produce or consume as fast as possible. Used by one thread. */
final class ThroughputLoads {
    static final int PARTITIONS = 16;
    static final Set<Column> ALL = Set.copyOf(EnumSet.allOf(Column.class));
    static final Set<Column> ON_DISK = Set.of(Column.KAFKA, Column.BLOCK);

    /** Prefixes of the topics with 16 partitions, which are replayed, and with one. The number of the round follows. */
    private static final String WIDE = "wide-";

    private static final String SINGLE = "single-";
    private static final int RECORDS_PER_MIB = (1 << 20) / PerfTools.RECORD_BYTES;

    /** More than the default size of Freshet's tail cache. */
    private static final long TAIL_CACHE_RECORDS = 1024L * RECORDS_PER_MIB;

    private final Turns turns;
    private final HeadlineTable table;
    private final HeadlineLoads.Size size;
    private final @Nullable StoreProcess store;

    /** Producer settings, with the MiB that a run writes for each second of its nominal duration. */
    enum Client {
        DEFAULT(List.of(), 64, 12),
        LARGE_BATCHES(List.of("batch.size=131072"), 128, 32);

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        private final List<String> settings;

        private final int diskMib;
        private final int s3Mib;

        Client(List<String> settings, int diskMib, int s3Mib) {
            this.settings = settings;
            this.diskMib = diskMib;
            this.s3Mib = s3Mib;
        }

        Transfer produce(HeadlineServer server, String topic, double seconds) throws Exception {
            int mib = server.column() == Column.S3 ? s3Mib : diskMib;
            return server.produce(topic, (long) (seconds * mib * RECORDS_PER_MIB), settings);
        }
    }

    /** @param store the S3 server, if the S3 WAL is measured */
    ThroughputLoads(Turns turns, HeadlineTable table, HeadlineLoads.Size size, @Nullable StoreProcess store) {
        this.turns = turns;
        this.table = table;
        this.size = size;
        this.store = store;
    }

    void warmUp() throws Exception {
        turns.take(1, ALL, (server, round) -> {
            for (Client client : Client.values()) {
                client.produce(server, wideTopic(server, round), size.seconds() * 2.0 / 3);
            }
        });
    }

    void produceToManyPartitions(String name, Client client) throws Exception {
        turns.take(size.rounds(), ALL, (server, round) -> {
            String topic = wideTopic(server, round);
            StoreProcess walStore = server.column() == Column.S3 ? store : null;
            if (walStore != null) {
                walStore.reset();
            }
            Transfer transfer = measure(name, server, () -> client.produce(server, topic, size.seconds()));
            if (walStore != null) {
                long requests = walStore.requests().count("wal", Kind.PUT, Kind.GET, Kind.HEAD, Kind.LIST);
                table.add(Column.S3, name + ": WAL requests per GiB", 0, requests / transfer.gib());
            }
        });
    }

    void produceToOnePartition(String name) throws Exception {
        turns.take(size.rounds(), ON_DISK, (server, round) -> {
            server.createTopicIfAbsent(SINGLE + round, 1);
            measure(name, server, () -> Client.DEFAULT.produce(server, SINGLE + round, size.seconds()));
        });
    }

    /**
     * Reads the topics with 16 partitions. What was written to the other topics afterward has displaced them from Freshet's tail
     * cache, and each read displaces the end of the previous one from the block cache before it gets there.
     */
    void replay() throws Exception {
        long records = (long) size.catchUpMib() * RECORDS_PER_MIB;
        String name = "Replay of " + size.catchUpMib() + " MiB";
        turns.take(1, ON_DISK, (server, round) -> writeMissingRecords(server, records));
        turns.take(1, ON_DISK, (server, round) -> server.tools().consume(WIDE + ".*", records / 3));
        turns.take(size.rounds(), ON_DISK, (server, round) -> {
            double before = bytesReadFromStore(server);
            Transfer transfer = measure(name, server, () -> server.tools().consume(WIDE + ".*", records));
            if (server.column() != Column.KAFKA) {
                double gib = (bytesReadFromStore(server) - before) / (1 << 30);
                table.add(server.column(), name + ": bytes read from objects per byte", 2, gib / transfer.gib());
            }
        });
    }

    private static double bytesReadFromStore(HeadlineServer server) throws Exception {
        return server.column() == Column.KAFKA ? 0 : server.metric("freshet_objectstore_bytes_total{op=\"read\"");
    }

    /** With the default sizes and all loads, nothing is missing. */
    private static void writeMissingRecords(HeadlineServer server, long replayRecords) throws Exception {
        long missing = replayRecords - server.records(WIDE + ".*");
        long newer = server.records(SINGLE + ".*");
        if (missing > 0) {
            server.produce(wideTopic(server, 1), missing, Client.LARGE_BATCHES.settings);
            newer = 0;
        }
        long missingNewer = Math.min(TAIL_CACHE_RECORDS, replayRecords / 2) - newer;
        if (missingNewer > 0) {
            server.createTopicIfAbsent(SINGLE + 1, 1);
            server.produce(SINGLE + 1, missingNewer, Client.LARGE_BATCHES.settings);
        }
    }

    /** Creating a topic writes to each partition in sequence, which takes seconds on the S3 WAL, so all its rounds use one topic. */
    private static String wideTopic(HeadlineServer server, int round) throws Exception {
        String topic = WIDE + (server.column() == Column.S3 ? 1 : round);
        server.createTopicIfAbsent(topic, PARTITIONS);
        return topic;
    }

    private Transfer measure(String name, HeadlineServer server, Callable<Transfer> load) throws Exception {
        double brokerBefore = server.cpuSeconds();
        double clientBefore = MachineCpu.ownSeconds();
        Transfer transfer = load.call();
        Column column = server.column();
        table.add(column, name + " (MiB/s)", 1, transfer.mib() / transfer.seconds());
        table.add(column, name + ": client CPU (s/GiB)", 1, (MachineCpu.ownSeconds() - clientBefore) / transfer.gib());
        table.declare(name + ": broker CPU (s/GiB)", 2);
        turns.chargeCpu(
                server,
                brokerBefore,
                seconds -> table.add(column, name + ": broker CPU (s/GiB)", 2, seconds / transfer.gib()));
        return transfer;
    }
}
