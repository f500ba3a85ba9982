// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.KafkaSettings;
import io.freshet.broker.config.ServerConfig;
import io.freshet.cli.reference.MetricsReference;
import io.freshet.server.BrokerServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * What users have written into files, scripts and dashboards: configuration keys, commands and their options, scripts, HTTP
 * routes and metrics. The list in released-names.txt only grows.
 */
class ReleasedNamesIT {
    private static final Path LIST = Path.of("src", "test", "resources", "released-names.txt");
    private static final Set<String> NOT_FOR_USERS = Set.of("assembly.xml", "package-linux", "pom.xml", "release");

    private static final Pattern METRIC = Pattern.compile("(?m)^# TYPE (freshet_\\w+)");

    @TempDir
    Path directory;

    @Test
    void whatWasReleasedIsStillThere() throws Exception {
        Set<String> released = new TreeSet<>(Files.readAllLines(LIST));
        Set<String> found = new TreeSet<>();
        KafkaSettings.DEFINITION.names().forEach(name -> found.add("key " + name));
        addCommands(Freshet.commandLine(), found);
        addCommands(KafkaStorage.commandLine(), found);
        addScripts(found);
        MetricsReference.names().forEach(name -> found.add("metric " + name));
        addServed(named(released, "route "), found);

        if (Boolean.getBoolean("freshet.released.write")) {
            released.addAll(found);
            Files.write(LIST, released);
        }
        assertThat(without(released, found))
                .as(
                        "Users' files, scripts or dashboards name these. Keep them working, if need be as another name for what"
                                + " replaces them; %s is never shortened",
                        LIST)
                .isEmpty();
        assertThat(without(found, released))
                .as(
                        "These are promises once they are released. Add them to %s by running this test with"
                                + " -Dfreshet.released.write=true",
                        LIST)
                .isEmpty();
    }

    private static Set<String> without(Set<String> names, Set<String> others) {
        Set<String> rest = new TreeSet<>(names);
        rest.removeAll(others);
        return rest;
    }

    private static List<String> named(Set<String> names, String kind) {
        return names.stream()
                .filter(name -> name.startsWith(kind))
                .map(name -> name.substring(kind.length()))
                .toList();
    }

    private static void addCommands(CommandLine line, Set<String> found) {
        CommandLine.Model.CommandSpec spec = line.getCommandSpec();
        if (spec.usageMessage().hidden()) {
            return;
        }
        found.add("command " + spec.qualifiedName());
        spec.options().stream()
                .flatMap(option -> Stream.of(option.names()))
                .forEach(name -> found.add("option " + spec.qualifiedName() + " " + name));
        line.getSubcommands().values().forEach(command -> addCommands(command, found));
    }

    private static void addScripts(Set<String> found) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("..", "bin"))) {
            files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .filter(name -> !NOT_FOR_USERS.contains(name) && !name.startsWith("."))
                    .forEach(name -> found.add("script " + name));
        }
    }

    /** Metrics and those of {@code routes} that a broker has once it has taken a record and given it back. */
    private void addServed(List<String> routes, Set<String> found) throws Exception {
        Map<String, String> settings = new HashMap<>(UpCommand.settings(directory, 0, 0));
        settings.put(FreshetKeys.WAL_CAPACITY_BYTES, Integer.toString(16 << 20));
        settings.put(FreshetKeys.CACHE_DISK_PATH, directory.resolve("cache").toString());
        settings.put(FreshetKeys.CACHE_DISK_BYTES, Integer.toString(64 << 20));
        settings.put("broker.rack", "a");
        settings.put("offsets.topic.num.partitions", "1");
        addTlsListener(settings);
        ServerConfig config = ServerConfig.forThisProcess(settings);
        try (BrokerServer server = BrokerServer.startOrFormat(config)) {
            HttpPages pages = new HttpPages(server.httpAddress().orElseThrow(), HttpClient.newHttpClient());
            writeAndRead(server.bootstrap().replaceFirst(",.*", "")); // the plaintext listener
            for (String route : routes) {
                // An endpoint that queries the quorum may find it busy.
                int status = Awaitility.await().until(() -> pages.get(route).statusCode(), code -> code < 500);
                if (status == 200) {
                    found.add("route " + route);
                }
            }
            String metrics = pages.get("/metrics").body();
            found.addAll(METRIC.matcher(metrics)
                    .results()
                    .map(match -> "metric " + match.group(1))
                    .collect(Collectors.toSet()));
        }
    }

    /** The certificate metrics exist only for listeners with TLS. */
    private void addTlsListener(Map<String, String> settings) {
        SecureDemo.in(directory).settings(0).forEach((key, value) -> {
            if (key.startsWith("ssl.")) {
                settings.put(key, value);
            }
        });
        settings.put("listeners", "PLAINTEXT://localhost:0,SSL://localhost:0,CONTROLLER://localhost:0");
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT");
    }

    private static void writeAndRead(String bootstrap) throws Exception {
        Properties settings = new Properties();
        settings.putAll(Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest"));
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("served", "value")).get(60, TimeUnit.SECONDS);
        }
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("served", 0)));
            assertThat(consumer.poll(Duration.ofSeconds(60)).count()).isEqualTo(1);
        }
    }

    /** GET requests to one server. */
    private record HttpPages(String address, HttpClient client) {
        HttpResponse<String> get(String route) throws IOException, InterruptedException {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + route))
                    .timeout(Duration.ofSeconds(30))
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }
}
