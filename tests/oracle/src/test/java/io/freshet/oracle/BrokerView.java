// SPDX-License-Identifier: Apache-2.0
package io.freshet.oracle;

import static org.awaitility.Awaitility.await;

import java.util.Map;
import kafka.network.SocketServer;
import kafka.server.BrokerServer;
import kafka.server.KafkaApis;
import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;
import kafka.server.SharedServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.DelegationTokenData;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.common.KRaftVersion;

/** The parts of a broker object that tests access: its configuration, ports and metadata. */
final class BrokerView {
    private BrokerView() {}

    static KafkaBroker of(KafkaConfig config, RemoteCluster cluster) {
        int id = config.nodeId();
        return Views.of(BrokerServer.class, (method, call) -> switch (method) {
            case "config" -> config;
            case "boundPort" -> cluster.port(id, call.getArgument(0));
            case "clusterId" -> cluster.clusterId();
            case "isShutdown" -> !cluster.runs(id);
            case "brokerState" -> cluster.runs(id) ? BrokerState.RUNNING : BrokerState.NOT_RUNNING;
            case "awaitShutdown" -> true;
            case "shutdown" -> {
                cluster.stop(id);
                yield true;
            }
            case "startup" -> {
                cluster.start(id);
                yield true;
            }
            case "replicaManager" -> ReplicaView.of(config, cluster);
            case "metadataCache" -> metadata(id, cluster);
            case "groupCoordinator" -> groups();
            case "socketServer" -> socket(id, cluster);
            case "sharedServer" -> progress(id, cluster);
            case "authorizerPlugin" -> AuthorizerView.of(id, cluster);
            case "dataPlaneRequestProcessor" -> apis(id, cluster);
            case "credentialProvider" -> users(id, cluster);
            case "tokenCache" -> tokens(id, cluster);
            case "metrics" -> AuthenticationCounts.of(id, cluster).asMetrics();
            default -> null;
        });
    }

    private static KafkaApis apis(int id, RemoteCluster cluster) {
        return Views.of(KafkaApis.class, (method, call) -> switch (method) {
            case "authorizerPlugin" -> AuthorizerView.of(id, cluster);
            case "metadataCache" -> metadata(id, cluster);
            default -> null;
        });
    }

    static SocketServer socket(int id, RemoteCluster cluster) {
        return Views.of(SocketServer.class, "boundPort", call -> cluster.port(id, call.getArgument(0)));
    }

    private static GroupCoordinator groups() {
        return Views.of(
                GroupCoordinator.class,
                "groupMetadataTopicConfigs",
                call -> Utils.mkProperties(Map.of("cleanup.policy", "compact")));
    }

    /** Kafka's own cache, rebuilt for each call. */
    static KRaftMetadataCache metadata(int id, RemoteCluster cluster) {
        return Views.of(KRaftMetadataCache.class, (method, call) -> {
            KRaftMetadataCache cache = new KRaftMetadataCache(id, () -> KRaftVersion.LATEST_PRODUCTION);
            cache.setImage(cluster.image(id));
            return call.getMethod().invoke(cache, call.getRawArguments());
        });
    }

    private static SharedServer progress(int id, RemoteCluster cluster) {
        MetadataLoader loader = Views.of(
                MetadataLoader.class,
                "lastAppliedOffset",
                call -> cluster.image(id).offset());
        return Views.of(SharedServer.class, "loader", call -> loader);
    }

    private static DelegationTokenCache tokens(int id, RemoteCluster cluster) {
        return Views.of(
                DelegationTokenCache.class,
                "tokens",
                call -> cluster.image(id).delegationTokens().tokens().values().stream()
                        .map(DelegationTokenData::tokenInformation)
                        .toList());
    }

    /** Tests wait for a user in this very object, so it is made when the broker has all that the controller has. */
    private static CredentialProvider users(int id, RemoteCluster cluster) {
        long offset = cluster.image(RemoteCluster.CONTROLLER_ID).offset();
        await().until(() -> cluster.image(id).offset() >= offset);
        CredentialProvider users = new CredentialProvider(ScramMechanism.mechanismNames(), tokens(id, cluster));
        cluster.image(id)
                .scram()
                .mechanisms()
                .forEach((mechanism, known) -> known.forEach(
                        (name, credential) -> users.updateCredential(mechanism, name, credential.toCredential())));
        return users;
    }
}
