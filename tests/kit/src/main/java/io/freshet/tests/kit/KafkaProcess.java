// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.kit;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** One node of Apache Kafka. Its exit is an incident, but the errors in its log are not. */
public final class KafkaProcess extends ServerProcess {
    private static final String HOST = "127.0.0.1";
    private static final int VOTERS = 3;
    private static final Map<String, String> ONE_REPLICA = Map.of(
            "offsets.topic.replication.factor", "1",
            "transaction.state.log.replication.factor", "1",
            "transaction.state.log.min.isr", "1",
            "share.coordinator.state.topic.replication.factor", "1",
            "share.coordinator.state.topic.min.isr", "1");
    private static @Nullable KafkaProcess shared;

    private final Setup setup;
    private final Quorum quorum;
    private final int port;
    private @Nullable ServerProcess zooKeeper;
    private @Nullable Admin admin;

    /** A release of Kafka, and how to run it. */
    public record Setup(Path jars, String jvmOptions, Map<String, String> settings) {
        /** Small and quick to start, with an authorizer for which clients of the plaintext listener are super users. */
        public static Setup forTest(Path jars) {
            return new Setup(
                    jars,
                    "-Xmx384m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlog4j2.level=WARN -Dzookeeper.jmx.log4j.disable=true",
                    Map.of(
                            "offsets.topic.num.partitions", "2",
                            "transaction.state.log.num.partitions", "2",
                            "group.initial.rebalance.delay.ms", "0",
                            "log.cleaner.dedupe.buffer.size", "4194304",
                            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                            "super.users", "User:ANONYMOUS"));
        }

        /** Default settings, and the JVM options of Kafka's start script. */
        public static Setup forBenchmark(Path jars, String maxHeap) {
            return new Setup(
                    jars,
                    "-Xms1g -Xmx" + maxHeap
                            + " -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent",
                    Map.of());
        }

        public List<String> java(String... arguments) {
            String[] java = {System.getProperty("java.home") + "/bin/java", "-cp", jars + "/*"};
            return Stream.of(java, jvmOptions.split(" "), arguments)
                    .flatMap(Stream::of)
                    .toList();
        }
    }

    /** @param ports the client ports of the voters; each controller listens on the next port */
    private record Quorum(String clusterId, List<Integer> ports) {
        static Quorum of(int voters) {
            return new Quorum(
                    "K" + Uuid.randomUuid().toString().substring(1),
                    Stream.generate(Ports::free).limit(voters).toList());
        }

        String controller(int id) {
            return HOST + ":" + (ports.get(id - 1) + 1);
        }

        String list(IntFunction<String> voter) {
            return IntStream.rangeClosed(1, ports.size()).mapToObj(voter).collect(Collectors.joining(","));
        }
    }

    private KafkaProcess(Setup setup, Quorum quorum, Path directory, int port) {
        super(
                HOST + ":" + port,
                directory.resolve("kafka.log"),
                Map.of(),
                setup.java("kafka.Kafka", directory.resolve("kafka.properties").toString()));
        this.setup = setup;
        this.quorum = quorum;
        this.port = port;
    }

    /** One node for all tests of this JVM that use unique names, and neither stop nor reconfigure it. Closing it has no effect. */
    public static synchronized KafkaProcess shared() throws IOException, InterruptedException {
        if (shared == null) {
            shared = start(Files.createTempDirectory(Path.of("target").toAbsolutePath(), "shared-kafka"), Map.of());
        }
        return shared;
    }

    /** Starts a single node for a test, from the jars in the distribution's {@code lib/tools}. */
    public static KafkaProcess start(Path directory, Map<String, String> overrides)
            throws IOException, InterruptedException {
        return start(Setup.forTest(FreshetProcess.distribution().resolve("lib/tools")), directory, overrides);
    }

    /** @param overrides broker settings; the value of {@code listeners} is added to the default listeners */
    public static KafkaProcess start(Setup setup, Path directory, Map<String, String> overrides)
            throws IOException, InterruptedException {
        return format(setup, Quorum.of(1), directory, 1, overrides).start();
    }

    /** Starts another broker of this node's cluster. The caller closes it. */
    public KafkaProcess addBroker(Path directory, int id, Map<String, String> overrides)
            throws IOException, InterruptedException {
        return format(setup, quorum, directory, id, overrides).start();
    }

    /** Formats at least three nodes, of which the first three are voters. The caller launches and closes them. */
    public static List<ServerProcess> prepareCluster(Setup setup, Path directory, int count)
            throws IOException, InterruptedException {
        return prepareCluster(setup, directory, count, id -> Map.of());
    }

    /** @param overrides by node ID; the value of {@code listeners} is added to the default listeners */
    public static List<ServerProcess> prepareCluster(
            Setup setup, Path directory, int count, IntFunction<Map<String, String>> overrides)
            throws IOException, InterruptedException {
        Quorum quorum = Quorum.of(VOTERS);
        List<ServerProcess> nodes = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            nodes.add(format(setup, quorum, directory.resolve("node-" + id), id, overrides.apply(id)));
        }
        return nodes;
    }

    /** Starts a broker of a release before 4.0, and its ZooKeeper. */
    public static KafkaProcess startWithZooKeeper(Setup setup, Path directory, Map<String, String> overrides)
            throws IOException {
        KafkaProcess kafka = new KafkaProcess(setup, Quorum.of(0), directory, Ports.free());
        String address = HOST + ":" + (kafka.port + 1);
        kafka.configure(
                Map.of(
                        "broker.id", "1",
                        "zookeeper.connect", address,
                        "zookeeper.connection.timeout.ms", "120000",
                        "zookeeper.session.timeout.ms", "60000"),
                "",
                overrides);
        Path file = Files.write(
                directory.resolve("zookeeper.properties"),
                List.of(
                        "dataDir=" + directory.resolve("zookeeper"),
                        "clientPortAddress=" + HOST,
                        "clientPort=" + (kafka.port + 1),
                        "forceSync=no",
                        "admin.enableServer=false"));
        kafka.zooKeeper = new ServerProcess(
                address,
                directory.resolve("zookeeper.log"),
                Map.of(),
                setup.java("org.apache.zookeeper.server.ZooKeeperServerMain", file.toString()));
        kafka.zooKeeper.launch();
        return kafka.start();
    }

    private static KafkaProcess format(
            Setup setup, Quorum quorum, Path directory, int id, Map<String, String> overrides)
            throws IOException, InterruptedException {
        boolean isVoter = id <= quorum.ports.size();
        KafkaProcess kafka =
                new KafkaProcess(setup, quorum, directory, isVoter ? quorum.ports.get(id - 1) : Ports.free());
        Path file = kafka.configure(
                Map.of(
                        "process.roles",
                        isVoter ? "broker,controller" : "broker",
                        "node.id",
                        Integer.toString(id),
                        "controller.listener.names",
                        "CONTROLLER",
                        "controller.quorum.bootstrap.servers",
                        quorum.list(quorum::controller)),
                isVoter ? ",CONTROLLER://" + quorum.controller(id) : "",
                overrides);
        String voters = isVoter
                ? "--initial-controllers="
                        + quorum.list(voter -> voter + "@" + quorum.controller(voter) + ":" + new Uuid(1, voter))
                : "--no-initial-controllers";
        Command.exec(
                        180,
                        Map.of(),
                        setup.java(
                                "kafka.tools.StorageTool",
                                "format",
                                voters,
                                "-t",
                                quorum.clusterId,
                                "-c",
                                file.toString()))
                .requireSuccess();
        return kafka;
    }

    private Path configure(Map<String, String> own, String controllerListener, Map<String, String> overrides)
            throws IOException {
        Map<String, String> settings = new TreeMap<>(quorum.ports.size() < VOTERS ? ONE_REPLICA : Map.of());
        settings.put("log.dirs", directory().resolve("data").toString());
        List.of(setup.settings, own, overrides).forEach(settings::putAll);
        settings.merge(
                "listeners", "PLAINTEXT://" + bootstrap() + controllerListener, (more, first) -> first + "," + more);
        return Files.write(
                Files.createDirectories(directory()).resolve("kafka.properties"),
                settings.entrySet().stream().map(Object::toString).toList());
    }

    /** Starts the node on its data and ports, and waits until it accepts connections. */
    public KafkaProcess start() {
        launch();
        awaitStartup(() -> {
            try (Socket socket = new Socket(HOST, port)) {
                return socket.isConnected();
            } catch (IOException notYet) {
                return false;
            }
        });
        return this;
    }

    /** Shared; the caller must not close it. */
    public synchronized Admin admin() {
        if (admin == null) {
            admin = Admin.create(Map.of("bootstrap.servers", bootstrap()));
        }
        return admin;
    }

    /** Creates a topic whose name is {@code prefix} and a random suffix, and returns the name. */
    public String createTopic(String prefix, int partitions, Map<String, String> configs) throws Exception {
        String name = prefix + "-" + Integer.toHexString(Uuid.randomUuid().hashCode());
        admin().createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(configs)))
                .all()
                .get(60, TimeUnit.SECONDS);
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> admin().describeTopics(List.of(name))
                        .allTopicNames()
                        .get()
                        .containsKey(name));
        return name;
    }

    @Override
    protected void checkLogs() {}

    @Override
    public synchronized void close() {
        if (equals(shared)) {
            return;
        }
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        super.close();
        if (zooKeeper != null) {
            zooKeeper.close();
        }
    }
}
