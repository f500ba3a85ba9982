// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import static io.freshet.oracle.RemoteCluster.CONTROLLER_ID;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.JaasUtils;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.apache.kafka.test.TestUtils;
import org.jspecify.annotations.Nullable;

/** What a test of Kafka's sees of our servers: all that can be learnt and done from outside their process. */
final class ServerCluster implements ClusterInstance {
    private static final int TIMEOUT_MS = 30_000;

    private final ClusterConfig config;
    private final Map<String, String> settings;
    private final Map<Integer, KafkaBroker> brokers = new TreeMap<>();
    private @Nullable RemoteCluster servers;

    ServerCluster(ClusterConfig config) {
        this.config = config;
        settings = new TreeMap<>(config.serverProperties());
        config.features().forEach((feature, level) -> settings.put("feature@" + feature.featureName(), "" + level));
        config.perServerOverrideProperties()
                .forEach((id, own) -> own.forEach((key, value) -> settings.put(id + "@" + key, value)));
        String listener = config.brokerListenerName().value();
        settings.putIfAbsent("listeners", listener + "://localhost:0");
        settings.putIfAbsent("inter.broker.listener.name", listener);
        settings.putIfAbsent(
                "listener.security.protocol.map",
                listener + ":" + config.brokerSecurityProtocol() + ",CONTROLLER:PLAINTEXT");
        if (config.brokerSecurityProtocol() == SecurityProtocol.SASL_PLAINTEXT) {
            addAuthentication(settings);
        }
    }

    /** The users that Kafka's own test clusters have. */
    private static void addAuthentication(Map<String, String> settings) {
        settings.putIfAbsent("authorizer.class.name", StandardAuthorizer.class.getName());
        settings.putIfAbsent("super.users", "User:ANONYMOUS;User:" + JaasUtils.KAFKA_PLAIN_ADMIN);
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        settings.put(
                "listener.name.external.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%1$s\" password=\"%2$s\""
                                .formatted(JaasUtils.KAFKA_PLAIN_ADMIN, JaasUtils.KAFKA_PLAIN_ADMIN_PASSWORD)
                        + " user_%s=\"%s\" user_%s=\"%s\";"
                                .formatted(
                                        JaasUtils.KAFKA_PLAIN_ADMIN,
                                        JaasUtils.KAFKA_PLAIN_ADMIN_PASSWORD,
                                        JaasUtils.KAFKA_PLAIN_USER1,
                                        JaasUtils.KAFKA_PLAIN_USER1_PASSWORD));
    }

    @Override
    public void start() {
        if (servers == null) {
            if (config.brokerSecurityProtocol() != SecurityProtocol.PLAINTEXT
                    && config.brokerSecurityProtocol() != SecurityProtocol.SASL_PLAINTEXT) {
                throw new UnsupportedOperationException("No listener speaks " + config.brokerSecurityProtocol());
            }
            servers = ClusterPool.get().take(config.numBrokers(), settings);
            for (int id = 0; id < config.numBrokers(); id++) {
                brokers.put(id, BrokerView.of(configOf(id), servers));
            }
        }
    }

    void giveBack() {
        if (servers != null) {
            ClusterPool.get().giveBack(config.numBrokers(), settings, servers, clientListener());
            servers = null;
        }
    }

    private RemoteCluster running() {
        if (servers == null) {
            throw new IllegalStateException("The test has not started its cluster");
        }
        return servers;
    }

    @Override
    public boolean started() {
        return servers != null;
    }

    @Override
    public void stop() {
        giveBack();
    }

    @Override
    public boolean stopped() {
        return servers == null;
    }

    /** Kafka fences a broker as it stops. Here that happens when its session is over, which is waited for. */
    @Override
    public void shutdownBroker(int id) {
        running().stop(id);
        await("the fencing of broker " + id)
                .atMost(Duration.ofMillis(TIMEOUT_MS))
                .until(() -> brokers.keySet().stream()
                        .allMatch(other ->
                                running().image(other).cluster().broker(id).fenced()));
    }

    @Override
    public void startBroker(int id) {
        running().start(id);
    }

    @Override
    public Type type() {
        return Type.KRAFT;
    }

    @Override
    public ClusterConfig config() {
        return config;
    }

    @Override
    public Map<Integer, KafkaBroker> brokers() {
        return new TreeMap<>(brokers);
    }

    @Override
    public Map<Integer, ControllerServer> controllers() {
        return Map.of(CONTROLLER_ID, ControllerView.of(running()));
    }

    @Override
    public Set<Integer> controllerIds() {
        return Set.of(CONTROLLER_ID);
    }

    @Override
    public ListenerName clientListener() {
        return config.brokerListenerName();
    }

    @Override
    public ListenerName controllerListenerName() {
        return config.controllerListenerName();
    }

    @Override
    public String bootstrapServers() {
        return brokers.keySet().stream()
                .map(id -> running().address(id, clientListener()))
                .collect(Collectors.joining(","));
    }

    @Override
    public String bootstrapControllers() {
        return running().controllerAddress();
    }

    @Override
    public String clusterId() {
        return running().clusterId();
    }

    @Override
    public Set<GroupProtocol> supportedGroupProtocols() {
        return Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
    }

    @Override
    public Optional<FaultHandlerException> firstFatalException() {
        return Optional.empty();
    }

    @Override
    public Optional<FaultHandlerException> firstNonFatalException() {
        return Optional.empty();
    }

    @Override
    public void waitForReadyBrokers() throws InterruptedException {
        try (Admin admin = admin()) {
            TestUtils.waitForCondition(
                    () -> admin.describeCluster().nodes().get().size()
                            == aliveBrokers().size(),
                    TIMEOUT_MS,
                    "Not all brokers are ready");
        }
    }

    @Override
    public void waitTopicDeletion(String topic) throws InterruptedException {
        TestUtils.waitForCondition(
                () -> aliveBrokers().values().stream()
                        .noneMatch(broker -> broker.metadataCache().contains(topic)),
                TIMEOUT_MS,
                topic + " has not been deleted");
    }

    /** The configuration that a broker of Kafka's would have. */
    private KafkaConfig configOf(int id) {
        Map<String, String> own = new HashMap<>(settings);
        own.putAll(config.perServerOverrideProperties().getOrDefault(id, Map.of()));
        own.put("node.id", Integer.toString(id));
        own.put("process.roles", "broker");
        own.put("listeners", clientListener().value() + "://" + running().address(id, clientListener()));
        own.put("controller.listener.names", "CONTROLLER");
        own.put("controller.quorum.bootstrap.servers", bootstrapControllers());
        return KafkaConfig.fromProps(Utils.mkProperties(own), false);
    }
}
