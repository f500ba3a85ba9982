// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.jmh;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.batch.Round;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.formats.Decoders;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Utils;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Rows a second from the bytes of records to finished Parquet files, beside Iceberg's sink for Kafka Connect. One thread and a serial
 * collector do all the work, so a second is a second of CPU.
 */
@State(Scope.Thread)
@Fork(jvmArgsAppend = {"-Xmx1g", "-Xms1g", "-XX:+UseSerialGC"})
@OperationsPerInvocation(TableWriterBench.ROWS)
public class TableWriterBench {
    static final int ROWS = 200_000;
    private static final int ROWS_PER_POLL = 500;
    private static final TableName NAME = TableName.parse("topics.orders");

    @Param({"avro", "json"})
    public String format;

    private Path directory;
    private HttpServer registry;
    private Warehouse warehouse;
    private PublishSettings settings;
    private Table table;
    private Decoders decoders;
    private ConnectSink sink;
    private List<ConsumerRecord<byte[], byte[]>> records;

    @Setup
    public void open() throws IOException {
        boolean isAvro = format.equals("avro");
        records = Orders.records(ROWS, isAvro);
        registry = startRegistry();
        directory = Files.createTempDirectory("table-writer");
        warehouse = Warehouse.create(directory);
        Map<String, String> values = new HashMap<>(Map.of("table.value.format", format));
        if (isAvro) {
            values.put(
                    "table.schema.registry",
                    "http://127.0.0.1:" + registry.getAddress().getPort());
        }
        settings = PublishSettings.of(Orders.TOPIC, NAME, values);
        table = warehouse.openOrCreate(NAME, settings.newTable());
        decoders = Decoders.of(table, settings.rows(), () -> false);
        sink = new ConnectSink(warehouse.catalog(), "topics.sink", isAvro);
    }

    private static HttpServer startRegistry() throws IOException {
        byte[] response = new ObjectMapper().writeValueAsBytes(Map.of("schema", Orders.SCHEMA.toString()));
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, response.length);
            exchange.getResponseBody().write(response);
            exchange.close();
        });
        server.start();
        return server;
    }

    @TearDown
    public void close() throws IOException {
        registry.stop(0);
        warehouse.close();
        Utils.delete(directory.toFile());
    }

    @Benchmark
    public void freshet() {
        DeadLetters letters = new DeadLetters(Tables.letters(warehouse, NAME));
        Round round = new Round(
                table, settings.rows(), decoders, letters, UUID.randomUUID().toString(), Map.of());
        for (int first = 0; first < ROWS; first += ROWS_PER_POLL) {
            round.add(records.subList(first, first + ROWS_PER_POLL));
        }
        checkAndDelete(round.finish().added());
    }

    @Benchmark
    public void connectSink() throws IOException {
        for (int first = 0; first < ROWS; first += ROWS_PER_POLL) {
            sink.add(records.subList(first, first + ROWS_PER_POLL));
        }
        checkAndDelete(sink.finish());
    }

    private void checkAndDelete(List<DataFile> files) {
        long rows = files.stream().mapToLong(DataFile::recordCount).sum();
        if (rows != ROWS) {
            throw new IllegalStateException(rows + " of " + ROWS + " rows were written");
        }
        files.forEach(file -> table.io().deleteFile(file.location()));
    }
}
