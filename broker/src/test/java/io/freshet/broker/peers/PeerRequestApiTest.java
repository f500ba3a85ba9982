// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AuthorizationChecks;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.common.ErrorKind;
import io.freshet.protocol.Caller;
import io.freshet.rpc.EnvelopeProtocol;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class PeerRequestApiTest {
    private final List<PeerRequest> requested = new ArrayList<>();

    /** A caller with one right on everything. */
    private record Only(AclOperation operation) implements Permissions {
        @Override
        public boolean allows(Caller caller, AclOperation wanted, ResourceType type, String name) {
            return wanted == operation;
        }

        @Override
        public boolean shows(Caller caller, AclOperation wanted, ResourceType type, String name) {
            return wanted == operation;
        }

        @Override
        public boolean allowsSome(Caller caller, AclOperation wanted, ResourceType type) {
            return wanted == operation;
        }

        @Override
        public int operations(Caller caller, ResourceType type, String name) {
            return 0;
        }
    }

    private EnvelopeResponse sendRequest(AclOperation right, byte[] data) {
        return send(right, new EnvelopeRequest.Builder(ByteBuffer.wrap(data), new byte[0], new byte[0]));
    }

    private EnvelopeResponse send(AclOperation right, EnvelopeRequest.Builder envelope) {
        ApiRouter router = new ApiRouter(new Only(right), AuthorizationChecks::ofBroker);
        PeerRequestRouter peerRequests = new PeerRequestRouter();
        for (String subject : List.of("topic", "clients")) {
            peerRequests.add(subject, this::handle);
        }
        peerRequests.addCommand("look", AclOperation.DESCRIBE, (caller, request) -> handle(request));
        peerRequests.addCommand("change", AclOperation.ALTER, (caller, request) -> handle(request));
        new PeerRequestApi(peerRequests, new Only(right)).register(router);
        assertThat(router.served()).as("clients are not told").isEmpty();
        FakeRequest request = new FakeRequest(envelope.build(ApiKeys.ENVELOPE.latestVersion()));
        router.handle(request);
        return request.response(EnvelopeResponse.class);
    }

    @Test
    void servesWhoMayActForTheCluster() {
        PeerRequest request = new PeerRequest("topic", Map.of("name", "orders"));
        EnvelopeResponse response = sendRequest(AclOperation.CLUSTER_ACTION, PeerRequest.encode(request));
        assertThat(response.error()).isEqualTo(Errors.NONE);
        assertThat(PeerRequest.decode(response.responseData(), Object.class)).isEqualTo(Map.of("answer", 42));
        assertThat(requested).containsExactly(request);
    }

    @Test
    void aResponseThatTheSenderCannotAcceptIsRejected() {
        int sizeBytes = "{\"answer\":42}".length();
        byte[] enough = PeerRequest.encode(new PeerRequest("topic", Map.of(), sizeBytes));
        byte[] tooLittle = PeerRequest.encode(new PeerRequest("topic", Map.of(), sizeBytes - 1));

        assertThat(Peers.read(sendRequest(AclOperation.CLUSTER_ACTION, enough), 3, Object.class))
                .isEqualTo(Map.of("answer", 42));
        assertThatThrownBy(() -> Peers.read(sendRequest(AclOperation.CLUSTER_ACTION, tooLittle), 3, Object.class))
                .hasMessage("The response of broker 3 is too large; increase the heap of the brokers");
    }

    @Test
    void theRequestsOfEarlierReleasesHaveNoLimit() {
        byte[] request = PeerRequest.encode(Map.of("about", "topic", "parameters", Map.of()));

        assertThat(sendRequest(AclOperation.CLUSTER_ACTION, request).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void reportsNothingToClients() {
        for (AclOperation right : List.of(AclOperation.READ, AclOperation.DESCRIBE, AclOperation.ALTER)) {
            assertThat(sendRequest(right, PeerRequest.encode(PeerRequest.about("clients")))
                            .error())
                    .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
        assertThat(requested).isEmpty();
    }

    @Test
    void rejectsMalformedRequests() {
        assertThat(sendRequest(AclOperation.CLUSTER_ACTION, new byte[] {1, 2, 3})
                        .error())
                .isNotEqualTo(Errors.NONE);
        assertThat(requested).isEmpty();
    }

    private CompletableFuture<Object> handle(PeerRequest request) {
        requested.add(request);
        return CompletableFuture.completedFuture(Map.of("answer", 42));
    }

    private CommandResponse runAsDescriber(String subject) {
        EnvelopeResponse response = send(
                AclOperation.DESCRIBE,
                EnvelopeProtocol.OPERATOR_COMMAND.wrap(PeerRequest.encode(PeerRequest.about(subject))));
        return PeerRequest.decode(response.responseData(), CommandResponse.class);
    }

    @Test
    void aCommandNeedsItsOwnPermission() {
        assertThat(send(
                                AclOperation.READ,
                                EnvelopeProtocol.OPERATOR_COMMAND.wrap(PeerRequest.encode(PeerRequest.about("look"))))
                        .error())
                .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
        assertThat(runAsDescriber("change").error()).isEqualTo(ErrorKind.DENIED);
        assertThat(requested).isEmpty();
        assertThat(runAsDescriber("look").result()).isEqualTo(Map.of("answer", 42));
    }

    @Test
    void aCommandDoesNotReachTheRequestsOfBrokers() {
        assertThat(runAsDescriber("topic").error()).isEqualTo(ErrorKind.INVALID);
        assertThat(runAsDescriber("x".repeat(PeerRequestApi.MAX_COMMAND_BYTES)).message())
                .contains("the maximum is");
        assertThat(requested).isEmpty();
    }
}
