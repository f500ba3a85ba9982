// SPDX-License-Identifier: Apache-2.0
package io.freshet.command.client;

import io.freshet.broker.peers.CommandResponse;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.rpc.EnvelopeProtocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** Runs commands on a broker through its Kafka listener, as the principal of the client settings. Each command has its own connection. */
public final class BrokerCommands {
    private static final int CONNECT_TIMEOUT_MS = 15_000;
    private static final int COMMAND_TIMEOUT_MS = 300_000;
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    private final AdminClientConfig config;

    public BrokerCommands(Map<String, Object> settings) {
        config = new AdminClientConfig(settings);
    }

    /** Sends the command once, to the first bootstrap server that accepts a connection. */
    public <T> T run(PeerRequest command, Class<T> resultType) {
        try (Metrics metrics = new Metrics();
                NetworkClient client = open(metrics)) {
            Node broker = connect(client);
            ClientRequest request = client.newClientRequest(
                    broker.idString(),
                    EnvelopeProtocol.OPERATOR_COMMAND.wrap(PeerRequest.encode(command)),
                    Time.SYSTEM.milliseconds(),
                    true);
            return read(
                    (EnvelopeResponse) NetworkClientUtils.sendAndReceive(client, request, Time.SYSTEM)
                            .responseBody(),
                    resultType);
        } catch (IOException e) {
            throw new FreshetException(
                    ErrorKind.INDETERMINATE,
                    "The broker did not respond to " + command.about()
                            + ", which may still take effect; check the status. If this happens at once,"
                            + " check that --bootstrap-server is a Freshet broker and that --command-config has the settings of its listener",
                    e);
        }
    }

    private NetworkClient open(Metrics metrics) {
        LogContext log = new LogContext();
        Selector selector;
        try {
            selector = new Selector(
                    MAX_RESPONSE_BYTES,
                    Selector.NO_IDLE_TIMEOUT_MS,
                    metrics,
                    Time.SYSTEM,
                    "commands",
                    Map.of(),
                    false,
                    ClientUtils.createChannelBuilder(config, Time.SYSTEM, log),
                    log);
        } catch (KafkaException e) {
            throw new FreshetException(ErrorKind.INVALID, ClientErrors.describe(e) + "; check --command-config", e);
        }
        // Brokers do not advertise ENVELOPE, so the client must not ask for their API versions.
        return new NetworkClient(
                selector,
                new ManualMetadataUpdater(),
                "freshet-cli",
                1,
                50,
                500,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                Selectable.USE_DEFAULT_BUFFER_SIZE,
                COMMAND_TIMEOUT_MS,
                CONNECT_TIMEOUT_MS,
                CONNECT_TIMEOUT_MS,
                Time.SYSTEM,
                false,
                new ApiVersions(),
                log,
                MetadataRecoveryStrategy.NONE,
                BootstrapConfiguration.DISABLED,
                false);
    }

    private Node connect(NetworkClient client) {
        List<String> addresses = config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG);
        List<Node> brokers = new ArrayList<>();
        for (InetSocketAddress address : ClientUtils.parseAndValidateAddresses(
                addresses, config.getString(AdminClientConfig.CLIENT_DNS_LOOKUP_CONFIG))) {
            brokers.add(new Node(brokers.size(), address.getHostString(), address.getPort()));
        }
        IOException failure = null;
        for (Node broker : brokers) {
            try {
                if (NetworkClientUtils.awaitReady(client, broker, Time.SYSTEM, CONNECT_TIMEOUT_MS)) {
                    return broker;
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        throw new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Cannot connect to " + String.join(",", addresses)
                        + "; check --bootstrap-server and --command-config, and that the broker is running",
                failure);
    }

    private static <T> T read(EnvelopeResponse envelope, Class<T> resultType) {
        if (envelope.error() == Errors.CLUSTER_AUTHORIZATION_FAILED) {
            throw new FreshetException(
                    ErrorKind.DENIED,
                    "The user of --command-config is not authorized to DESCRIBE the cluster; use kafka-acls.sh to grant permissions");
        }
        if (envelope.error() != Errors.NONE) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The broker does not support this command (" + envelope.error() + "); upgrade it");
        }
        CommandResponse response = PeerRequest.decode(envelope.responseData(), CommandResponse.class);
        Object result = response.result();
        if (result == null) {
            // The broker has logged an internal error, and a stack trace of this process would add nothing.
            ErrorKind kind = response.error();
            throw new FreshetException(
                    kind == null || kind == ErrorKind.INTERNAL ? ErrorKind.INDETERMINATE : kind, response.message());
        }
        return PeerRequest.decode(ByteBuffer.wrap(PeerRequest.encode(result)), resultType);
    }
}
