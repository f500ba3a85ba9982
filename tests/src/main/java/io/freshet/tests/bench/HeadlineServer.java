// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.tests.bench.HeadlineTable.Column;
import io.freshet.tests.bench.PerfTools.Transfer;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import io.freshet.tests.kit.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** The single broker of one column, with its clients and the size of its topics. Used by one thread. */
final class HeadlineServer implements AutoCloseable {
    /**
     * The servers share a disk. With the default of a minute, one would remove files during the turn of another, and Kafka's removal
     * of a segment can stall synchronous writes for hundreds of milliseconds.
     */
    private static final String DELETE_DELAY_MS = "1000";

    private static final Map<String, String> KAFKA_SETTINGS =
            Map.of("log.segment.delete.delay.ms", DELETE_DELAY_MS, "log.initial.task.delay.ms", "0");

    private final Column column;
    private final ServerProcess process;
    private final int httpPort;
    private final PerfTools tools;
    private final HeadlineStores stores;
    private final Map<String, Long> recordsByTopic = new HashMap<>();

    private HeadlineServer(Column column, ServerProcess process, int httpPort, PerfTools tools, HeadlineStores stores) {
        this.column = column;
        this.process = process;
        this.httpPort = httpPort;
        this.tools = tools;
        this.stores = stores;
    }

    /** @param home the distribution */
    static HeadlineServer start(Column column, Path home, Path kafkaLibraries, Path directory)
            throws IOException, InterruptedException {
        int port = Ports.free();
        int secondPort = Ports.free();
        HeadlineStores stores = HeadlineStores.start();
        Map<String, String> settings = new HashMap<>(stores.settings(column));
        if (column == Column.BLOCK) {
            settings.put("storage.delete.grace.ms", DELETE_DELAY_MS);
        }
        List<String> overrides = settings.entrySet().stream()
                .map(setting -> "--override=" + setting)
                .toList();
        ServerProcess process = column == Column.KAFKA
                ? KafkaProcess.start(KafkaProcess.Setup.forBenchmark(kafkaLibraries, "1g"), directory, KAFKA_SETTINGS)
                : FreshetProcess.forBenchmark(home, directory, port, secondPort, Store.CREDENTIALS, overrides);
        PerfTools tools = new PerfTools(home, process.bootstrap(), directory.resolve("client.log"));
        return new HeadlineServer(column, process, secondPort, tools, stores);
    }

    double walDollars() {
        return stores.walDollars();
    }

    Column column() {
        return column;
    }

    PerfTools tools() {
        return tools;
    }

    double cpuSeconds() {
        return process.cpuSeconds();
    }

    /** The sum of the lines of Freshet's metrics that begin with {@code prefix}. */
    double metric(String prefix) throws IOException, InterruptedException {
        return ServerMetrics.of(httpPort).sum(prefix);
    }

    void createTopicIfAbsent(String topic, int partitions) throws ExecutionException, InterruptedException {
        if (recordsByTopic.putIfAbsent(topic, 0L) == null) {
            new Workloads(process).createTopic(topic, partitions, Map.of());
        }
    }

    /** Produces as fast as possible to an existing topic. */
    Transfer produce(String topic, long records, List<String> settings) throws IOException, InterruptedException {
        recordsByTopic.merge(topic, records, Long::sum);
        return tools.produce(topic, records, settings);
    }

    /** The topics whose names match {@code regex}. */
    List<String> topics(String regex) {
        return recordsByTopic.keySet().stream()
                .filter(topic -> topic.matches(regex))
                .toList();
    }

    /** The number of records that {@link #produce} wrote to the topics whose names match {@code regex}. */
    long records(String regex) {
        return topics(regex).stream()
                .mapToLong(topic -> recordsByTopic.getOrDefault(topic, 0L))
                .sum();
    }

    @Override
    public void close() throws IOException {
        process.close();
        stores.close();
    }
}
