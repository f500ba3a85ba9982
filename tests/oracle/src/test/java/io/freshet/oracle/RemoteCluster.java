// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.metadata.MetadataRecordSerde;

/** A running cluster of the host process. Used by one test at a time, from any of its threads. */
final class RemoteCluster {
    static final int CONTROLLER_ID = 3000;

    private final ClusterHostProcess host;
    private final Path directory;
    private final String clusterId;
    private final Properties settings = new Properties();
    private final Set<Integer> running = ConcurrentHashMap.newKeySet();

    /** @param settings as {@code io.freshet.tests.host.HostedSettings} reads them */
    RemoteCluster(ClusterHostProcess host, Path directory, int brokers, Map<String, String> settings) {
        this.host = host;
        this.directory = directory;
        set(settings);
        clusterId = send("open", brokers);
        IntStream.range(0, brokers).forEach(running::add);
    }

    /** More settings, for nodes that start from now on. */
    void set(Map<String, String> more) {
        settings.putAll(more);
        try (Writer writer =
                Files.newBufferedWriter(Files.createDirectories(directory).resolve("server.properties"))) {
            settings.store(writer, null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String send(String request, int number) {
        return host.send(request, directory.toString(), Integer.toString(number));
    }

    String clusterId() {
        return clusterId;
    }

    /** Where a node listens, or did so before it was stopped. */
    int port(int id, ListenerName listener) {
        return Stream.of(send("listeners", id).split(","))
                .filter(one -> one.startsWith(listener.value() + "://"))
                .map(one -> Integer.valueOf(one.substring(one.lastIndexOf(':') + 1)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("Node " + id + " has no listener " + listener.value()));
    }

    String address(int id, ListenerName listener) {
        return "localhost:" + port(id, listener);
    }

    String controllerAddress() {
        return address(CONTROLLER_ID, new ListenerName("CONTROLLER"));
    }

    String httpUrl(int id) {
        return send("http", id);
    }

    /** The metadata that a node has now. */
    MetadataImage image(int id) {
        String[] words = send("image", id).split(" ");
        MetadataDelta delta =
                new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
        Stream.of(words)
                .skip(1)
                .map(Base64.getDecoder()::decode)
                .map(bytes ->
                        MetadataRecordSerde.INSTANCE.read(new ByteBufferAccessor(ByteBuffer.wrap(bytes)), bytes.length))
                .forEach(record -> delta.replay(record.message()));
        return delta.apply(new MetadataProvenance(Long.parseLong(words[0]), 0, 0, true));
    }

    boolean runs(int id) {
        return running.contains(id);
    }

    /** Stops a broker if it runs. */
    void stop(int id) {
        if (running.remove(id)) {
            send("stop", id);
        }
    }

    /** Starts a broker unless it runs. */
    void start(int id) {
        if (!runs(id)) {
            send("start", id);
            running.add(id);
        }
    }

    void close() {
        host.send("close", directory.toString());
    }
}
