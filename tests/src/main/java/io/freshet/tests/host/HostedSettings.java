// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.host;

import io.freshet.broker.config.ServerConfig;
import io.freshet.metadata.MetadataFormat.Beginning;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import javax.security.auth.login.Configuration;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The settings that a test requests, from {@code server.properties} in the cluster's directory. Plain keys apply to all nodes; others begin
 * with a scope.
 *
 * <table>
 *   <caption>Scopes</caption>
 *   <tr><td>{@code 1@}</td><td>for node 1 alone</td></tr>
 *   <tr><td>{@code feature@}</td><td>features with a non-default level</td></tr>
 *   <tr><td>{@code scram@}</td><td>first users, as {@code kafka-storage.sh --add-scram} takes them</td></tr>
 *   <tr><td>{@code system@}</td><td>properties of the JVM, such as the name of its JAAS file</td></tr>
 * </table>
 */
record HostedSettings(Path directory, Map<String, String> requested) {
    static final int CONTROLLER_ID = 3000;
    static final String CONTROLLER_LISTENER = "CONTROLLER";
    private static final String JAAS_FILE = "java.security.auth.login.config";
    private static final long MIB = 1 << 20;

    /** Keys that other keys replace here. The first is misspelled in Kafka's tests, and Freshet rejects apparent misspellings. */
    private static final Set<String> LEFT_OUT = Set.of(
            "log.unclean.leader.election.enable",
            "controller.quorum.voters",
            "advertised.listeners",
            "broker.id",
            "log.dir",
            "metadata.log.dir");

    /** What tests do not ask for: little memory, and no waiting for more members of a group than there are. */
    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry("group.initial.rebalance.delay.ms", "0"),
            Map.entry("http.listener", ""),
            Map.entry("balance.enabled", "false"),
            Map.entry("metadata.mirror", "off"),
            Map.entry("wal.lanes", "s3"),
            Map.entry("wal.lane", "s3"),
            Map.entry("wal.s3.puts.per.second", "1000"),
            Map.entry("wal.s3.capacity.bytes", Long.toString(16 * MIB)),
            Map.entry("wal.capacity.bytes", Long.toString(16 * MIB)),
            Map.entry("storage.upload.bytes", Long.toString(4 * MIB)),
            Map.entry("cache.tail.bytes", Long.toString(48 * MIB)),
            Map.entry("cache.block.bytes", Long.toString(32 * MIB)));

    static HostedSettings read(Path directory) {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(directory.resolve("server.properties"))) {
            properties.load(reader);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new HostedSettings(directory, Utils.propsToStringMap(properties));
    }

    Beginning beginning() {
        Map<String, Short> levels = new HashMap<>();
        scoped("feature@").forEach((name, level) -> levels.put(name, Short.valueOf(level)));
        return new Beginning(
                Optional.empty(), levels, List.copyOf(scoped("scram@").values()));
    }

    /** They hold for the whole process, which is enough: one test runs at a time. */
    void setSystemProperties() {
        System.clearProperty(JAAS_FILE);
        scoped("system@").forEach(System::setProperty);
        Configuration.setConfiguration(null);
    }

    private Map<String, String> scoped(String scope) {
        return requested.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(scope))
                .collect(Collectors.toMap(entry -> entry.getKey().substring(scope.length()), Map.Entry::getValue));
    }

    /** @param listeners in the place of those that the test asks for */
    ServerConfig ofNode(int id, String controllerAddress, @Nullable String listeners) {
        Map<String, String> values = new HashMap<>(DEFAULTS);
        values.putAll(requested);
        values.putAll(scoped(id + "@"));
        values.keySet().removeIf(key -> key.contains("@") || LEFT_OUT.contains(key));
        values.put("process.roles", id == CONTROLLER_ID ? "controller" : "broker");
        values.put("node.id", Integer.toString(id));
        values.put("controller.listener.names", CONTROLLER_LISTENER);
        values.put("controller.quorum.bootstrap.servers", controllerAddress);
        values.put("log.dirs", directory.resolve("node-" + id).toString());
        values.put("storage.uri", directory.resolve("objects").toUri().toString());
        // Kafka's tests count the connections to a broker, and do not expect the controller's probes.
        values.put("broker.session.revocation.enable", "false");
        if ("false".equals(values.get("controlled.shutdown.enable"))) {
            values.put("controlled.shutdown.timeout.ms", "0");
        }
        if (listeners != null) {
            values.put("listeners", listeners);
        }
        return ServerConfig.of(values);
    }
}
