// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.HeadlineTable.Column;
import io.freshet.tests.bench.PerfTools.Transfer;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

/** The loads of {@link HeadlineBench} that produce or consume as fast as possible. Used by one thread. */
final class ThroughputLoads {
    static final int PARTITIONS = 16;
    static final Set<Column> ALL = Set.copyOf(EnumSet.allOf(Column.class));
    static final Set<Column> ON_DISK = Set.of(Column.KAFKA, Column.BLOCK);

    /** A replay does not depend on the WAL, so the S3 column also stands for the express WAL. */
    private static final Set<Column> REPLAYED = Set.of(Column.KAFKA, Column.BLOCK, Column.S3);

    /** Settings that write quickly to any WAL. The batches have the size of {@link Client#LARGE_BATCHES}. */
    private static final List<String> FILL = List.of(
            "batch.size=131072",
            "max.request.size=16777216",
            "enable.idempotence=false",
            "max.in.flight.requests.per.connection=200");

    /** Prefixes of the topics with 16 partitions, which are replayed, and with one. The number of the round follows. */
    private static final String WIDE = "wide-";

    private static final String SINGLE = "single-";
    private static final int RECORDS_PER_MIB = (1 << 20) / PerfTools.RECORD_BYTES;

    /** More than the default size of Freshet's tail cache. */
    private static final long TAIL_CACHE_RECORDS = 1024L * RECORDS_PER_MIB;

    private final Turns turns;
    private final HeadlineTable table;
    private final HeadlineLoads.Size size;

    /** Producer settings, with the MiB that a run writes for each second of its nominal duration. */
    enum Client {
        DEFAULT(List.of(), 64, 12),
        LARGE_BATCHES(List.of("batch.size=131072"), 128, 32);

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        final List<String> settings;

        private final int diskMib;
        private final int storeMib;

        Client(List<String> settings, int diskMib, int storeMib) {
            this.settings = settings;
            this.diskMib = diskMib;
            this.storeMib = storeMib;
        }

        Transfer produce(HeadlineServer server, String topic, double seconds) throws Exception {
            int mib = ON_DISK.contains(server.column()) ? diskMib : storeMib;
            return server.produce(topic, (long) (seconds * mib * RECORDS_PER_MIB), settings);
        }
    }

    ThroughputLoads(Turns turns, HeadlineTable table, HeadlineLoads.Size size) {
        this.turns = turns;
        this.table = table;
        this.size = size;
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
            measure(name, server, () -> client.produce(server, topic, size.seconds()));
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
        turns.retire(Column.EXPRESS);
        turns.take(1, REPLAYED, (server, round) -> writeMissingRecords(server, records));
        turns.take(1, REPLAYED, (server, round) -> server.tools().consume(WIDE + ".*", records / 3));
        turns.take(size.rounds(), REPLAYED, (server, round) -> {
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

    /** With the default sizes and all loads, nothing is missing except on the S3 WAL. */
    private static void writeMissingRecords(HeadlineServer server, long replayRecords) throws Exception {
        long missing = replayRecords - server.records(WIDE + ".*");
        long newer = server.records(SINGLE + ".*");
        if (missing > 0) {
            server.produce(wideTopic(server, 1), missing, FILL);
            newer = 0;
        }
        long missingNewer = Math.min(TAIL_CACHE_RECORDS, replayRecords / 2) - newer;
        if (missingNewer > 0) {
            server.createTopicIfAbsent(SINGLE + 1, 1);
            server.produce(SINGLE + 1, missingNewer, FILL);
        }
    }

    /** Creating a topic writes to each partition in sequence, which takes seconds on a store, so all its rounds use one topic. */
    private static String wideTopic(HeadlineServer server, int round) throws Exception {
        String topic = WIDE + (ON_DISK.contains(server.column()) ? round : 1);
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
