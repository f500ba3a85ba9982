// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit.cluster;

import io.freshet.broker.config.ServerConfig;
import io.freshet.http.Route;
import io.freshet.metadata.MetadataFormat;
import io.freshet.server.BrokerServer;
import io.freshet.server.wal.WalDevices;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** A whole server in this process, with a WAL of 24 MiB, whose faults a test can make. Used by one thread. */
public final class EmbeddedServer implements AutoCloseable {
    private static final long MIB = 1 << 20;

    private final BrokerServer server;

    private EmbeddedServer(BrokerServer server) {
        this.server = server;
    }

    /** Starts on {@code data} and any free port. */
    public static EmbeddedServer start(Path data, Map<String, String> overrides) {
        return start(data, 0, WalDevices.ofThisMachine(), overrides);
    }

    /** Starts on {@code data}, formatting it if it is new; {@code port} 0: any free one. */
    public static EmbeddedServer start(Path data, int port, WalDevices devices, Map<String, String> overrides) {
        Map<String, String> values = new HashMap<>();
        values.put("process.roles", "broker,controller");
        values.put("node.id", "1");
        values.put("listeners", "PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:0");
        values.put("controller.listener.names", "CONTROLLER");
        values.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        values.put("controller.quorum.bootstrap.servers", "127.0.0.1:9093");
        values.put("log.dirs", data.toString());
        values.put("http.listener", "127.0.0.1:0");
        values.put("wal.capacity.bytes", Long.toString(24 * MIB));
        values.put("wal.s3.capacity.bytes", Long.toString(24 * MIB));
        values.put("storage.upload.bytes", Long.toString(4 * MIB));
        values.put("storage.upload.interval.ms", "1000");
        values.put("cache.tail.bytes", Long.toString(64 * MIB));
        values.put("cache.block.bytes", Long.toString(32 * MIB));
        values.put("group.initial.rebalance.delay.ms", "0");
        values.putAll(overrides);
        ServerConfig config = ServerConfig.of(values);
        if (!Files.exists(config.metadataDirectory())) {
            MetadataFormat.format(
                    config.metadataDirectory(), Uuid.randomUuid().toString(), 1, Uuid.randomUuid(), "127.0.0.1", 9093);
        }
        return new EmbeddedServer(EmbeddedNodes.start(config, devices));
    }

    public String bootstrap() {
        return server.bootstrap();
    }

    /** The port of the last listener. */
    public int port() {
        return Integer.parseInt(bootstrap().substring(bootstrap().lastIndexOf(':') + 1));
    }

    /** The first sample of a metric whose line begins with {@code name}. */
    public double metric(String name) throws IOException, InterruptedException {
        String text = text("/metrics");
        return text.lines()
                .filter(line -> line.startsWith(name))
                .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No metric " + name + " in " + text));
    }

    /** Host and port of its HTTP listener. */
    public String http() {
        return server.httpAddress().orElseThrow();
    }

    public String registryUrl() {
        return server.registryUrl().orElseThrow();
    }

    public List<Route> httpRoutes() {
        return server.httpRoutes();
    }

    /** Whether it would end its process by now. */
    public boolean hasFailed() {
        return server.failure().isDone();
    }

    public int status(String path) throws IOException, InterruptedException {
        return get(path).statusCode();
    }

    public String text(String path) throws IOException, InterruptedException {
        return get(path).body();
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + http() + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        EmbeddedNodes.stop(server);
    }
}
