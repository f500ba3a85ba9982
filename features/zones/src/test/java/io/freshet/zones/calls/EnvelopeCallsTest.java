// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.calls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AuthorizationChecks;
import io.freshet.broker.api.Permissions;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.log.PeerRequests;
import io.freshet.protocol.Caller;
import io.freshet.protocol.EnabledApis;
import io.freshet.protocol.KafkaServer;
import io.freshet.protocol.KafkaServerConfig;
import io.freshet.protocol.KafkaServers;
import io.freshet.protocol.Listener;
import io.freshet.zones.calls.BrokerCalls.Subject;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls over real sockets. */
class EnvelopeCallsTest {
    private static final int MAX_FRAME_BYTES = 8 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<KafkaServer> servers = new ArrayList<>();
    private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();
    private final EnvelopeCalls caller = calls(new ApiRouter());

    @AfterEach
    void stop() {
        caller.close();
        servers.forEach(KafkaServer::close);
    }

    @Test
    void carriesEmptyAndLargeBodiesAndRejectsWhatTheListenerWould() {
        start(Permissions.ALL).serve(Subject.RELAY, CompletableFuture::completedFuture);
        for (int size : new int[] {0, 1, MAX_FRAME_BYTES - 256}) {
            byte[] bytes = new byte[size];
            new Random(size).nextBytes(bytes);
            assertThat(caller.call(1, Subject.RELAY, ByteBuffer.wrap(bytes)))
                    .succeedsWithin(TIMEOUT)
                    .matches(ByteBuffer.wrap(bytes)::equals);
        }
        assertThat(failure(caller.call(1, Subject.RELAY, ByteBuffer.allocate(MAX_FRAME_BYTES))))
                .startsWith("INVALID")
                .contains("socket.request.max.bytes");
    }

    @Test
    void requestsStartInOrderAndAWaitingSubjectDoesNotBlockAnother() {
        List<String> arrived = new CopyOnWriteArrayList<>();
        CompletableFuture<ByteBuffer> release = new CompletableFuture<>();
        BrokerCalls broker = start(Permissions.ALL);
        broker.serve(Subject.WATCH, request -> {
            arrived.add(UTF_8.decode(request).toString());
            return release;
        });
        broker.serve(Subject.LOCATE, CompletableFuture::completedFuture);
        List<CompletableFuture<String>> waiting = List.of(call(Subject.WATCH, "a"), call(Subject.WATCH, "b"));

        assertThat(call(Subject.LOCATE, "c")).succeedsWithin(TIMEOUT).isEqualTo("c");
        await().untilAsserted(() -> assertThat(arrived).containsExactly("a", "b"));
        caller.close();
        waiting.forEach(call -> assertThat(failure(call)).startsWith("INDETERMINATE"));
        release.complete(ByteBuffer.allocate(0));
    }

    @Test
    void reportsWhyACallFailed() {
        assertThat(failure(call(Subject.RELAY, ""))).startsWith("UNAVAILABLE");
        start(Permissions.ALL).serve(Subject.RELAY, request -> {
            throw new FreshetException(ErrorKind.FENCED, "Old epoch");
        });
        assertThat(failure(call(Subject.RELAY, ""))).isEqualTo("FENCED Old epoch");
        assertThat(failure(call(Subject.WATCH, ""))).startsWith("INVALID Unknown subject");
    }

    @Test
    void subjectsAndErrorKindsKeepTheirReleasedNumbers() {
        List<String> subjects = List.of("RELAY", "WATCH", "LOCATE", "FORWARD", "PING", "QUOTA");
        List<String> kinds = List.of(
                "UNAVAILABLE",
                "THROTTLED",
                "FENCED",
                "INDETERMINATE",
                "MISSING",
                "INVALID",
                "DENIED",
                "CORRUPT",
                "INTERNAL");
        BrokerCalls broker = start(Permissions.ALL);
        subjects.forEach(name -> broker.serve(Subject.valueOf(name), request -> {
            throw new FreshetException(ErrorKind.valueOf(kinds.get(request.get())), name);
        }));
        try (PeerRequests requests = connect()) {
            for (int kind = 0; kind < kinds.size(); kind++) {
                int subject = kind % subjects.size();
                ByteBuffer data = ByteBuffer.wrap(new byte[] {2, (byte) subject, (byte) kind});
                EnvelopeResponse response = (EnvelopeResponse) requests.send(
                                requireNonNull(nodes.get(1)),
                                new EnvelopeRequest.Builder(data, new byte[0], new byte[0]))
                        .join();

                assertThat(response.error()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
                assertThat(response.responseData()).isEqualTo(UTF_8.encode((char) kind + subjects.get(subject)));
            }
        }
    }

    @Test
    void followsABrokerToItsNewAddress() {
        for (String process : List.of("old", "new")) {
            start(Permissions.ALL)
                    .serve(Subject.RELAY, request -> CompletableFuture.completedFuture(UTF_8.encode(process)));
            assertThat(call(Subject.RELAY, "")).succeedsWithin(TIMEOUT).isEqualTo(process);
        }
    }

    @Test
    void needsClusterAction() {
        start(new AllBut(AclOperation.CLUSTER_ACTION)).serve(Subject.RELAY, CompletableFuture::completedFuture);
        assertThat(failure(call(Subject.RELAY, "a"))).startsWith("DENIED").contains("ClusterAction");
    }

    private CompletableFuture<String> call(Subject subject, String text) {
        return caller.call(1, subject, UTF_8.encode(text))
                .thenApply(body -> UTF_8.decode(body).toString());
    }

    private static String failure(CompletableFuture<?> call) {
        FreshetException error = call.handle((value, thrown) -> FreshetException.of(requireNonNull(thrown)))
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        return error.kind() + " " + error.getMessage();
    }

    private BrokerCalls start(Permissions permissions) {
        ApiRouter router = new ApiRouter(permissions, AuthorizationChecks::ofBroker);
        EnvelopeCalls calls = calls(router);
        KafkaServerConfig config = KafkaServerConfig.defaults(List.of(new Listener("BROKERS", "127.0.0.1", 0)))
                .withLimits(KafkaServerConfig.Limits.defaults().withMaxFrameBytes(MAX_FRAME_BYTES));
        KafkaServer server = KafkaServers.start(
                config, router, EnabledApis.stableWithEnvelopes(), new SimpleMeterRegistry(), Clock.system());
        servers.add(server);
        nodes.put(1, new Node(1, "127.0.0.1", requireNonNull(server.boundPorts().get("BROKERS"))));
        return calls;
    }

    private EnvelopeCalls calls(ApiRouter router) {
        router.registerUnlisted(ApiKeys.ENVELOPE, request -> request.disconnect("not a call"));
        return new EnvelopeCalls(
                router, id -> Optional.ofNullable(nodes.get(id)), EnvelopeCallsTest::connect, MAX_FRAME_BYTES);
    }

    private static PeerRequests connect() {
        PlaintextChannelBuilder connections = new PlaintextChannelBuilder(null);
        connections.configure(Map.of());
        return PeerRequests.openUnlisted(connections, "zones-0", 16, Clock.system());
    }

    private record AllBut(AclOperation denied) implements Permissions {
        @Override
        public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
            return operation != denied;
        }

        @Override
        public boolean shows(Caller caller, AclOperation operation, ResourceType type, String name) {
            return operation != denied;
        }

        @Override
        public boolean allowsSome(Caller caller, AclOperation operation, ResourceType type) {
            return operation != denied;
        }

        @Override
        public int operations(Caller caller, ResourceType type, String name) {
            return 0;
        }
    }
}
