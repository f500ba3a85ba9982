// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.host;

import static io.freshet.tests.host.HostedSettings.CONTROLLER_ID;
import static io.freshet.tests.host.HostedSettings.CONTROLLER_LISTENER;
import static java.util.Objects.requireNonNull;

import io.freshet.broker.config.ServerConfig;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.server.BrokerServer;
import io.freshet.server.NodeServer;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.cluster.EmbeddedNodes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.writer.ImageWriterOptions;
import org.apache.kafka.image.writer.RecordListWriter;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * One controller, and brokers 0, 1, … as Kafka's tests number them. All are small: many clusters share a process. Used by one
 * thread.
 */
final class HostedCluster implements AutoCloseable {
    private static final String HOST = "localhost";
    /** Kafka's tests, which are of an older release, know the records of this version. */
    private static final MetadataVersion KNOWN_TO_TESTS = MetadataVersion.IBP_4_2_IV1;

    private final Path directory;
    private final String clusterId = Uuid.randomUuid().toString();
    private final String controllerAddress;
    private final NodeServer controller;
    private final Map<Integer, BrokerServer> running = new ConcurrentHashMap<>();
    /** Where nodes listen; stopped ones do so again. */
    private final Map<Integer, String> listeners = new ConcurrentHashMap<>();

    /** Formats and starts the controller and {@code brokers} brokers, with the {@link HostedSettings} in {@code directory}. */
    HostedCluster(Path directory, int brokers) throws IOException {
        this.directory = directory;
        int port = Ports.free();
        controllerAddress = HOST + ":" + port;
        listeners.put(CONTROLLER_ID, CONTROLLER_LISTENER + "://" + controllerAddress);
        HostedSettings settings = HostedSettings.read(directory);
        settings.setSystemProperties();
        ServerConfig config = configOf(CONTROLLER_ID);
        MetadataFormat.format(
                config.metadataDirectory(),
                clusterId,
                CONTROLLER_ID,
                CONTROLLER_LISTENER,
                List.of(new Voter(CONTROLLER_ID, Uuid.randomUuid(), HOST, port)),
                settings.beginning());
        controller = NodeServer.start(config);
        try {
            EmbeddedNodes.inParallel(IntStream.range(0, brokers).boxed().toList(), this::start);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private ServerConfig configOf(int id) {
        return HostedSettings.read(directory).ofNode(id, controllerAddress, listeners.get(id));
    }

    /** Starts a new broker, or a stopped one on the ports that it had. */
    void start(int id) {
        ServerConfig config = configOf(id);
        if (!Files.exists(config.metadataDirectory())) {
            MetadataFormat.formatObserver(config.metadataDirectory(), clusterId, id, Uuid.randomUuid());
        }
        BrokerServer server = BrokerServer.start(config);
        running.put(id, server);
        listeners.put(
                id,
                server.image().cluster().broker(id).listeners().values().stream()
                        .map(endpoint -> endpoint.listener() + "://" + endpoint.host() + ":" + endpoint.port())
                        .collect(Collectors.joining(",")));
    }

    void stop(int id) {
        EmbeddedNodes.stop(broker(id));
        running.remove(id);
    }

    private BrokerServer broker(int id) {
        return requireNonNull(running.get(id), "broker " + id + " does not run");
    }

    String clusterId() {
        return clusterId;
    }

    /** As the setting {@code listeners} has them. */
    String listeners(int id) {
        return requireNonNull(listeners.get(id), "node " + id + " has never run");
    }

    String httpUrl(int id) {
        return broker(id).httpUrl().orElseThrow();
    }

    /** A node's metadata: its offset in the metadata log, then Kafka's records in Base64. For a stopped node, returns the controller's. */
    String image(int id) {
        MetadataImage image = (running.containsKey(id) ? broker(id) : controller).image();
        if (running.containsKey(id)) {
            broker(id).awaitListeners().join(); // tests expect the ACLs of the image to be in effect
        }
        RecordListWriter writer = new RecordListWriter();
        image.write(
                writer,
                new ImageWriterOptions.Builder(KNOWN_TO_TESTS)
                        .setLossHandler(newer -> {})
                        .build());
        return image.offset() + " "
                + writer.records().stream().map(HostedCluster::encode).collect(Collectors.joining(" "));
    }

    private static String encode(ApiMessageAndVersion record) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ByteBuffer bytes = ByteBuffer.allocate(MetadataRecordSerde.INSTANCE.recordSize(record, cache));
        MetadataRecordSerde.INSTANCE.write(record, cache, new ByteBufferAccessor(bytes));
        return Base64.getEncoder().encodeToString(bytes.array());
    }

    /** Ends the controller last, so that brokers can sign off. */
    @Override
    public void close() {
        EmbeddedNodes.inParallel(List.copyOf(running.keySet()), this::stop);
        EmbeddedNodes.stop(controller);
    }
}
