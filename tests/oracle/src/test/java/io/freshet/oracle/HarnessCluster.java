// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.MetricName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/** The cluster of a test that configures and starts each broker itself. It serves this one test. */
public final class HarnessCluster implements AutoCloseable {
    private static final List<String> SHARED_SYSTEM_PROPERTIES =
            List.of("java.security.auth.login.config", "org.apache.kafka.sasl.oauthbearer.allowed.urls");
    private static final MetricName EXPIRED_LOGINS =
            new MetricName("kafka.network", "SocketServer", "ExpiredConnectionsKilledCount");

    private final RemoteCluster cluster;
    private final Set<Integer> brokerIds = new TreeSet<>();

    /**
     * Starts the controller.
     *
     * @param users as {@code kafka-storage.sh --add-scram} takes them
     */
    public HarnessCluster(Properties controller, int transactionVersion, List<String> users) {
        Map<String, String> settings = scoped(RemoteCluster.CONTROLLER_ID, controller);
        settings.put(RemoteCluster.CONTROLLER_ID + "@log.segment.delete.delay.ms", "1000"); // as its brokers have it
        settings.put("feature@transaction.version", Integer.toString(transactionVersion));
        users.forEach(user -> settings.put("scram@" + users.indexOf(user), user));
        SHARED_SYSTEM_PROPERTIES.stream()
                .filter(System.getProperties()::containsKey)
                .forEach(name -> settings.put("system@" + name, System.getProperty(name)));
        cluster = ClusterPool.get().open(0, settings);
        KafkaYammerMetrics.defaultRegistry().newGauge(EXPIRED_LOGINS, new Gauge<Double>() {
            @Override
            public Double value() {
                return brokerIds.stream()
                        .mapToDouble(id -> AuthenticationCounts.of(id, cluster).count("expired"))
                        .sum();
            }
        });
    }

    /** A broker that is not started yet. */
    public KafkaBroker broker(KafkaConfig config) {
        Map<String, Object> settings = new HashMap<>(config.originals());
        settings.put("http.listener", "localhost:0");
        // Kafka's default, which believes every token. Here it has to be asked for.
        settings.putIfAbsent(
                "listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class",
                OAuthBearerUnsecuredValidatorCallbackHandler.class.getName());
        cluster.set(scoped(config.nodeId(), settings));
        brokerIds.add(config.nodeId());
        return BrokerView.of(config, cluster);
    }

    public ControllerServer controller() {
        return ControllerView.of(cluster);
    }

    private static Map<String, String> scoped(int id, Map<?, ?> values) {
        Map<String, String> settings = new HashMap<>();
        values.forEach((key, value) -> settings.put(id + "@" + key, text(value)));
        // It only lets a few tests hold changes of ACLs back, from inside their own process.
        settings.computeIfPresent(
                id + "@authorizer.class.name",
                (key, name) ->
                        name.endsWith("$TestableStandardAuthorizer") ? StandardAuthorizer.class.getName() : name);
        return settings;
    }

    private static String text(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(Object::toString).collect(Collectors.joining(","));
        }
        return value instanceof Password secret ? secret.value() : value.toString();
    }

    @Override
    public void close() {
        KafkaYammerMetrics.defaultRegistry().removeMetric(EXPIRED_LOGINS);
        cluster.close();
    }
}
