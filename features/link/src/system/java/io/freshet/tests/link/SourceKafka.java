// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.awaitility.Awaitility.await;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.freshet.tests.FreshetProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** One node of Apache Kafka in its own process, from the jars in the distribution's {@code lib/tools} or those of an older release. */
public final class SourceKafka implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    private final String bootstrap;
    private final Path directory;
    private @Nullable Path jars;
    private String controller = "";
    private String clusterId = "";
    private @Nullable Process process;
    private @Nullable Process zooKeeper;
    private @Nullable Admin admin;

    private SourceKafka(String bootstrap, Path directory) {
        this.bootstrap = bootstrap;
        this.directory = directory;
    }

    /** Starts a node, unless the system property {@code freshet.link.source} has the address of a running one. */
    public static SourceKafka start(Path directory) throws IOException, InterruptedException {
        String running = System.getProperty("freshet.link.source", "");
        return running.isEmpty() ? start(directory, Map.of()) : new SourceKafka(running, directory);
    }

    /**
     * Always starts a node. {@link #bootstrap} is a plaintext listener whose user is a super user.
     *
     * @param overrides broker settings; the value of {@code listeners} is added to the two default listeners
     */
    public static SourceKafka start(Path directory, Map<String, String> overrides)
            throws IOException, InterruptedException {
        SourceKafka kafka = new SourceKafka(HOST + ":" + freePort(), Files.createDirectories(directory));
        kafka.controller = HOST + ":" + freePort();
        kafka.clusterId = "K" + Uuid.randomUuid().toString().substring(1);
        kafka.format(1, overrides);
        kafka.restart();
        return kafka;
    }

    /** Starts another broker of this node's cluster. The caller closes it. */
    public SourceKafka addBroker(Path directory, int id, Map<String, String> overrides)
            throws IOException, InterruptedException {
        SourceKafka kafka = new SourceKafka(HOST + ":" + freePort(), Files.createDirectories(directory));
        kafka.controller = controller;
        kafka.clusterId = clusterId;
        kafka.format(id, overrides);
        kafka.restart();
        return kafka;
    }

    /** Starts a broker of an older release, and its ZooKeeper. */
    static SourceKafka start(Path directory, KafkaRelease release, Map<String, String> overrides)
            throws IOException, InterruptedException {
        SourceKafka kafka = new SourceKafka(HOST + ":" + freePort(), Files.createDirectories(directory));
        kafka.jars = release.resolve();
        int port = freePort();
        Path zooKeeper = Files.write(
                directory.resolve("zookeeper.properties"),
                List.of(
                        "dataDir=" + directory.resolve("zookeeper"),
                        "clientPortAddress=" + HOST,
                        "clientPort=" + port,
                        "forceSync=no",
                        "admin.enableServer=false"));
        kafka.zooKeeper = kafka.java("org.apache.zookeeper.server.ZooKeeperServerMain", zooKeeper.toString());
        Map<String, String> settings = kafka.commonSettings();
        settings.put("broker.id", "1");
        settings.put("listeners", "PLAINTEXT://" + kafka.bootstrap);
        settings.put("zookeeper.connect", HOST + ":" + port);
        settings.put("zookeeper.connection.timeout.ms", "120000");
        settings.put("zookeeper.session.timeout.ms", "60000");
        settings.put("authorizer.class.name", release.authorizer());
        settings.putAll(overrides);
        kafka.write(settings);
        kafka.restart();
        return kafka;
    }

    public static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    public String bootstrap() {
        return bootstrap;
    }

    /** Shared; the caller must not close it. */
    public synchronized Admin admin() {
        if (admin == null) {
            admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        }
        return admin;
    }

    /** Creates a topic whose name is {@code prefix} and a random suffix, and returns the name. */
    public String createTopic(String prefix, int partitions, Map<String, String> configs) throws Exception {
        String name = prefix + "-" + Integer.toHexString(Uuid.randomUuid().hashCode());
        admin().createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(configs)))
                .all()
                .get(60, TimeUnit.SECONDS);
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> admin().describeTopics(List.of(name))
                        .allTopicNames()
                        .get()
                        .containsKey(name));
        return name;
    }

    private Map<String, String> commonSettings() {
        Map<String, String> settings = new TreeMap<>();
        settings.put("log.dirs", directory.resolve("data").toString());
        settings.put("offsets.topic.num.partitions", "2");
        settings.put("offsets.topic.replication.factor", "1");
        settings.put("transaction.state.log.num.partitions", "2");
        settings.put("transaction.state.log.replication.factor", "1");
        settings.put("transaction.state.log.min.isr", "1");
        settings.put("group.initial.rebalance.delay.ms", "0");
        settings.put("log.cleaner.dedupe.buffer.size", "4194304");
        settings.put("super.users", "User:ANONYMOUS");
        return settings;
    }

    private void write(Map<String, String> settings) throws IOException {
        Files.write(
                properties(), settings.entrySet().stream().map(Object::toString).toList());
    }

    /** Node 1 is also the controller. */
    private void format(int id, Map<String, String> overrides) throws IOException, InterruptedException {
        Map<String, String> settings = commonSettings();
        settings.put("process.roles", id == 1 ? "broker,controller" : "broker");
        settings.put("node.id", Integer.toString(id));
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("controller.quorum.bootstrap.servers", controller);
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.putAll(overrides);
        settings.merge(
                "listeners",
                "PLAINTEXT://" + bootstrap + (id == 1 ? ",CONTROLLER://" + controller : ""),
                (more, own) -> own + "," + more);
        write(settings);
        Process format = java(
                "kafka.tools.StorageTool",
                "format",
                id == 1 ? "--standalone" : "--no-initial-controllers",
                "-t",
                clusterId,
                "-c",
                properties().toString());
        if (format.waitFor() != 0) {
            throw new IOException("Cannot format Kafka's directory:\n" + Files.readString(log()));
        }
    }

    /** Starts the node on its data and ports, and waits until it accepts connections. */
    public void restart() throws IOException {
        Process started = java("kafka.Kafka", properties().toString());
        process = started;
        await().atMost(Duration.ofMinutes(3)).until(() -> !started.isAlive() || isListening());
        if (!started.isAlive()) {
            throw new IOException("Kafka did not start:\n" + Files.readString(log()));
        }
    }

    private boolean isListening() {
        try (Socket socket = new Socket(HOST, Integer.parseInt(bootstrap.substring(HOST.length() + 1)))) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    private Process java(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dlog4j2.level=WARN",
                "-Dzookeeper.jmx.log4j.disable=true",
                "-cp",
                (jars != null ? jars : FreshetProcess.distribution().resolve("lib/tools")) + "/*"));
        command.addAll(List.of(arguments));
        Process started = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly));
        return started;
    }

    private Path properties() {
        return directory.resolve("kafka.properties");
    }

    private Path log() {
        return directory.resolve("kafka.log");
    }

    /** The bytes of a topic that this node has sent to consumers, by its own metric. */
    @SuppressWarnings("BanJNDI") // The peer is a child process of the test.
    public long bytesOut(String topic) throws IOException, JMException, AttachNotSupportedException {
        VirtualMachine jvm = VirtualMachine.attach(
                Long.toString(Objects.requireNonNull(process).pid()));
        try (JMXConnector jmx = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()))) {
            ObjectName name = new ObjectName("kafka.server:type=BrokerTopicMetrics,name=BytesOutPerSec,topic=" + topic);
            MBeanServerConnection beans = jmx.getMBeanServerConnection();
            return beans.isRegistered(name) ? (Long) beans.getAttribute(name, "Count") : 0;
        } finally {
            jvm.detach();
        }
    }

    /** Sends SIGKILL. Does nothing to a node that this object did not start. */
    public void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    @Override
    public synchronized void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        kill();
        if (zooKeeper != null) {
            zooKeeper.destroyForcibly().onExit().join();
        }
    }

    /** Runs a node for {@code freshet.link.source}. The arguments are an empty directory and the minutes until it stops. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (SourceKafka kafka = start(Path.of(arguments[0]), Map.of())) {
            System.out.println("-Dfreshet.link.source=" + kafka.bootstrap());
            java.util.Objects.requireNonNull(kafka.process).waitFor(Long.parseLong(arguments[1]), TimeUnit.MINUTES);
        }
    }
}
