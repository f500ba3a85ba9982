// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.authentication.DelegationTokens;
import io.freshet.broker.authentication.ListenerSecurities;
import io.freshet.broker.authentication.NodeSecurity;
import io.freshet.broker.authentication.PeerConnections;
import io.freshet.broker.authentication.ScramUsers;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.peers.Recipient;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.protocol.Caller;
import io.freshet.protocol.ConnectionLimits;
import io.freshet.protocol.EnabledApis;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.KafkaServer;
import io.freshet.protocol.KafkaServerConfig;
import io.freshet.protocol.KafkaServers;
import io.freshet.protocol.Listener;
import io.freshet.server.lifecycle.StartGate;
import io.freshet.storage.checkpoint.CheckpointHolder;
import io.freshet.wal.replica.Replica;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.common.FinalizedFeatures;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica on an inter-broker listener whose limits for clients are tiny. */
class ReplicaGateTest implements Replica, CheckpointHolder, Permissions {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String HOST = "127.0.0.1";
    private static final String LISTENER = "INTERNAL";
    private static final int MAX_CLIENT_BYTES = 64 << 10;

    private final OpenedParts opened = new OpenedParts();
    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final StartGate clients = new StartGate();
    private final Queue<KafkaRequest> held = new ConcurrentLinkedQueue<>();
    private volatile boolean isAuthorized = true;
    private volatile String lastThread = "";

    private record Started(KafkaServer server, int port, ReplicaConnections connections) {
        CompletableFuture<Void> put() {
            return connections
                    .to(4, HOST, port, false)
                    .put(new Key(1, 1, "mark"), 0, List.of(ByteBuffer.allocate(16 * MAX_CLIENT_BYTES)));
        }
    }

    @AfterEach
    void stop() {
        held.forEach(request -> request.disconnect("the test has ended"));
        opened.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "SASL_PLAINTEXT"})
    void aNewConnectionIgnoresTheMemoryAndTheLimitsOfClients(String protocol) throws IOException {
        Started started = start(protocol);
        clients.open(request -> {
            if (request.body() instanceof ApiVersionsRequest) {
                request.respond(new ApiVersionsResponse(new ApiVersionsResponseData()
                        .setApiKeys(
                                ApiVersionsResponse.collectApis(ListenerType.BROKER, ApiKeys.brokerApis(), false))));
            } else {
                held.add(request);
            }
        });
        int clientPort = Objects.requireNonNull(started.server.boundPorts().get("CLIENT"));
        send(connect(clientPort), listGroups());
        send(connect(clientPort), listGroups());
        await().atMost(TIMEOUT)
                .until(() -> meters.get("freshet.network.request.memory.waiting")
                                .gauge()
                                .value()
                        == 1);
        started.server.limitConnections(new ConnectionLimits(2, 2));

        assertThat(started.put()).succeedsWithin(TIMEOUT);
        assertThat(started.put()).succeedsWithin(TIMEOUT);
        assertThat(lastThread).startsWith("freshet-bulk");
        assertThat(held).hasSize(1);
    }

    @Test
    void aClientCannotExceedTheConnectionLimit() throws IOException {
        Started started = start("PLAINTEXT");
        clients.open(held::add);
        started.server.limitConnections(new ConnectionLimits(0, 0));
        assertIsDropped(connect(started.port));
        assertThat(held).isEmpty();
    }

    @Test
    void largeSlotsPassAfterReauthentication() {
        Started started = start("SASL_PLAINTEXT");
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).until(() -> {
            started.put().join();
            return meters.get("freshet.network.logins")
                            .tag("outcome", "renewed")
                            .counter()
                            .count()
                    > 0;
        });
        assertThat(started.put()).succeedsWithin(TIMEOUT);
    }

    @Test
    void aClientOfAStartingBrokerLearnsTheVersionsAndIsThenDisconnected() throws IOException {
        Socket client = connect(start("PLAINTEXT").port);
        RequestHeader header = send(client, new ApiVersionsRequest.Builder().build((short) 3));
        DataInputStream in = new DataInputStream(client.getInputStream());
        var versions = (ApiVersionsResponse)
                AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        assertThat(versions.apiVersion(ApiKeys.FETCH.id).maxVersion()).isEqualTo(ApiKeys.FETCH.latestVersion(false));
        assertIsDropped(client);
    }

    @Test
    void aStoppingBrokerServesOnlyItsReplica() throws IOException {
        Started started = start("PLAINTEXT");
        clients.open(held::add);
        assertThat(started.put()).succeedsWithin(TIMEOUT);

        started.server.closeToClients(Set.of(LISTENER));
        assertIsDropped(connect(started.port));
        assertThat(started.connections.to(4, HOST, started.port, false).read(new Key(1, 1, "mark"), 0))
                .succeedsWithin(TIMEOUT);

        started.server.closeToClients(Set.of());
        assertThatThrownBy(() -> connect(started.port)).isInstanceOf(ConnectException.class);
        assertThat(started.put()).succeedsWithin(TIMEOUT);
    }

    @Test
    void requiresClusterActionAndGreetsAgainAfterADisconnect() {
        Started started = start("PLAINTEXT");
        isAuthorized = false;
        assertThat(started.connections.to(4, HOST, started.port, false).status())
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withMessageContaining("Cluster authorization failed");
        assertThat(started.put()).failsWithin(TIMEOUT);

        isAuthorized = true;
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(started.put()).succeedsWithin(TIMEOUT));
        assertThat(meters.get("freshet.network.errors")
                        .tag("reason", "malformed")
                        .counter()
                        .count())
                .isOne();
    }

    @Test
    void carriesCheckpointsThatExceedTheLimitsOfClients() {
        Started started = start("PLAINTEXT");
        CheckpointHolder holder = new CheckpointProtocol.Client(
                (ReplicaProtocol.Client) started.connections.to(4, HOST, started.port, false));

        assertThat(holder.put(ByteBuffer.allocate(4 * MAX_CLIENT_BYTES)).thenApply(ByteBuffer::getInt))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(4 * MAX_CLIENT_BYTES);
        assertThat(holder.get(ByteBuffer.allocate(8).putLong(0, 17)).thenApply(ByteBuffer::getLong))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(17L);
    }

    @Test
    void unusedConnectionsAreClosed() {
        Started started = start("PLAINTEXT");
        Replica first = started.connections.to(4, HOST, started.port, false);
        started.connections.closeUnused();
        assertThat(started.put()).succeedsWithin(TIMEOUT);
        started.connections.closeUnused();
        assertThat(first.status()).succeedsWithin(TIMEOUT);

        started.connections.closeUnused();
        await().atMost(TIMEOUT)
                .until(() -> meters.get("freshet.network.connections").gauge().value() == 0);
        assertThat(started.put()).succeedsWithin(TIMEOUT);
    }

    private Started start(String protocol) {
        ServerConfig config = ServerConfig.of(
                Map.ofEntries(
                        Map.entry("process.roles", "broker"),
                        Map.entry("node.id", "4"),
                        Map.entry("listeners", LISTENER + "://" + HOST + ":0"),
                        Map.entry("inter.broker.listener.name", LISTENER),
                        Map.entry("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,INTERNAL:" + protocol),
                        Map.entry("controller.listener.names", "CONTROLLER"),
                        Map.entry("controller.quorum.bootstrap.servers", HOST + ":1"),
                        Map.entry("sasl.enabled.mechanisms", "PLAIN"),
                        Map.entry("sasl.mechanism.inter.broker.protocol", "PLAIN"),
                        Map.entry("connections.max.reauth.ms", "2000"),
                        Map.entry(
                                "listener.name.internal.plain.sasl.jaas.config",
                                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" password=\"secret\" user_node=\"secret\";")));
        Clock clock = Clock.system();
        NodeSecurity security = opened.add("security", NodeSecurity.of(config, clock, meters));
        ScramUsers users = new ScramUsers(new DelegationTokens(config.kafka(), clock));
        ListenerSecurities listeners =
                opened.add("listeners", ListenerSecurities.open(security, config.clientListeners(), users, clock));
        KafkaServerConfig defaults = KafkaServerConfig.defaults(
                List.of(new Listener(LISTENER, HOST, 0, listeners.of(LISTENER)), new Listener("CLIENT", HOST, 0)));
        KafkaServer server = opened.add(
                "server",
                KafkaServers.start(
                        defaults.withLimits(defaults.limits()
                                .withMaxFrameBytes(MAX_CLIENT_BYTES)
                                .withRequestMemoryBytes(1)),
                        new ReplicaGate(
                                new Recipient("cluster", 4), FinalizedFeatures::unknown, this, this, this, clients),
                        EnabledApis.stableWithEnvelopes(),
                        meters,
                        clock));
        server.reserveForBulk(LISTENER);
        ReplicaConnections connections = opened.add(
                "connections",
                new ReplicaConnections(
                        "cluster", 1, isVoter -> PeerConnections.to(config.brokerPeers(), security), clock));
        return new Started(server, Objects.requireNonNull(server.boundPorts().get(LISTENER)), connections);
    }

    private Socket connect(int port) throws IOException {
        Socket socket = opened.add("client", new Socket(HOST, port));
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    private static void assertIsDropped(Socket client) throws IOException {
        send(client, listGroups());
        assertThat(client.getInputStream().read()).isNegative();
    }

    private static AbstractRequest listGroups() {
        return new ListGroupsRequest.Builder(new ListGroupsRequestData()).build((short) 4);
    }

    private static RequestHeader send(Socket client, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "test", 0);
        ByteBuffer body = request.serializeWithHeader(header);
        client.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + body.remaining())
                        .putInt(body.remaining())
                        .put(body)
                        .array());
        return header;
    }

    @Override
    public CompletableFuture<Status> status() {
        return CompletableFuture.completedFuture(new Status("mark", "", false, false));
    }

    @Override
    public CompletableFuture<Void> copy(Key wal, long slot, List<ByteBuffer> body) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> put(Key wal, long slot, List<ByteBuffer> body) {
        lastThread = Thread.currentThread().getName();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> checkFence(Key wal) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Contents> list(Key wal, boolean fences) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<ByteBuffer> read(Key wal, long slot) {
        return CompletableFuture.completedFuture(ByteBuffer.allocate(1));
    }

    @Override
    public CompletableFuture<ByteBuffer> put(ByteBuffer frames) {
        return CompletableFuture.completedFuture(ByteBuffer.allocate(4).putInt(0, frames.remaining()));
    }

    @Override
    public CompletableFuture<ByteBuffer> get(ByteBuffer ends) {
        return CompletableFuture.completedFuture(ends);
    }

    @Override
    public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
        return isAuthorized || operation != AclOperation.CLUSTER_ACTION;
    }

    @Override
    public boolean shows(Caller caller, AclOperation operation, ResourceType type, String name) {
        return allows(caller, operation, type, name);
    }

    @Override
    public boolean allowsSome(Caller caller, AclOperation operation, ResourceType type) {
        return true;
    }

    @Override
    public int operations(Caller caller, ResourceType type, String name) {
        return 0;
    }
}
