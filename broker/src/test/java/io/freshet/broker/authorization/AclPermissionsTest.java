// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authorization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AuthorizationChecks;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.MemoryCluster;
import io.freshet.broker.fake.MemoryPartitionLogs;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.CatalogEntries;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchSnapshotRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.UpdateRaftVoterRequestData;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.metadata.AccessControlEntryRecord;
import org.apache.kafka.common.metadata.RemoveAccessControlEntryRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class AclPermissionsTest {
    private final MemoryPartitionLogs partitions = new MemoryPartitionLogs();
    private final MemoryCluster cluster = new MemoryCluster(1, partitions);
    private final AclPermissions permissions = new AclPermissions(Map.of("super.users", "User:root"), Clock.system());
    private final FakeRequest ann = request("ann");
    private volatile CatalogEntries links = CatalogEntries.NONE;

    @AfterEach
    void close() {
        partitions.close();
    }

    @Test
    void aLinksAclAppliesOnlyToItsTopicsUntilItIsReleased() {

        cluster.addListener((delta, image) -> permissions.onChange(delta, image, links));
        permissions.loaded();
        acl("own", PatternType.LITERAL, AclPermissionType.ALLOW);
        acl("t", PatternType.PREFIXED, AclPermissionType.ALLOW);
        String fingerprint = AclScopes.fingerprint(permissions.acls(cluster.image(), AclBindingFilter.ANY).stream()
                .filter(acl -> acl.pattern().name().equals("t"))
                .findAny()
                .orElseThrow());
        links = links.with("made/old/acls-scoped/0", fingerprint)
                .with("topic/t1", "{\"link\":\"old\"}")
                .with("topic/t2", "{\"link\":\"old\"}")
                .with("topic/t3", "{\"link\":\"other\"}");
        acl("t2", PatternType.LITERAL, AclPermissionType.DENY);
        assertThat(Stream.of("own", "t1", "t2", "t3", "t4").filter(topic -> mayRead(ann, topic)))
                .containsExactly("own", "t1");

        links = CatalogEntries.NONE;
        acl("t3", PatternType.LITERAL, AclPermissionType.DENY);

        assertThat(Stream.of("own", "t1", "t2", "t3", "t4").filter(topic -> mayRead(ann, topic)))
                .containsExactly("own", "t1", "t4");
    }

    @Test
    void aWithheldAclAppliesOnlyOutsideItsLinkUntilAnOperatorAddsIt() {
        cluster.addListener((delta, image) -> permissions.onChange(delta, image, links));
        permissions.loaded();
        acl("t", PatternType.PREFIXED, AclPermissionType.ALLOW);
        var withheld = permissions.acls(cluster.image(), AclBindingFilter.ANY);
        links = links.with("made/old/acls-withheld/0", AclScopes.fingerprint(withheld.getFirst()))
                .with("topic/t1", "{\"link\":\"old\"}");
        acl("own", PatternType.LITERAL, AclPermissionType.ALLOW);
        assertThat(Stream.of("t1", "t2").filter(topic -> mayRead(ann, topic))).containsExactly("t2");

        AclScopes.forget(links, withheld).forEach(change -> links = links.with(change.name(), change.next()));
        acl("more", PatternType.LITERAL, AclPermissionType.ALLOW);

        assertThat(Stream.of("t1", "t2").filter(topic -> mayRead(ann, topic))).containsExactly("t1", "t2");
    }

    @Test
    void aLinksDenyOfAllTopicsLeavesThePermissionOnSomeTopic() {
        cluster.addListener((delta, image) -> permissions.onChange(delta, image, links));
        permissions.loaded();
        acl("*", PatternType.LITERAL, AclPermissionType.DENY);
        links = links.with(
                "made/old/acls-scoped/0",
                AclScopes.fingerprint(permissions
                        .acls(cluster.image(), AclBindingFilter.ANY)
                        .iterator()
                        .next()));
        Uuid own = acl("own", PatternType.LITERAL, AclPermissionType.ALLOW);
        assertThat(permissions.allowsSome(ann, AclOperation.READ, ResourceType.TOPIC))
                .isTrue();

        remove(own);
        assertThat(permissions.allowsSome(ann, AclOperation.READ, ResourceType.TOPIC))
                .isFalse();
    }

    @Test
    void letsInOnlySuperUsersBeforeTheAclsAreThere() {
        acl("t", PatternType.LITERAL, AclPermissionType.ALLOW);
        cluster.addListener(permissions);
        assertThat(mayRead(request("root"), "t")).isTrue();
        assertThatThrownBy(() -> mayRead(ann, "t")).isInstanceOf(AuthorizerNotReadyException.class);

        ApiRouter router = new ApiRouter(permissions, AuthorizationChecks::ofBroker);
        router.register(ApiKeys.HEARTBEAT, served -> served.disconnect("served"));
        router.handle(ann);
        assertThat(ann.disconnected()).isCompletedWithValueMatching(reason -> reason.contains("not loaded yet"));

        permissions.loaded();
        assertThat(mayRead(ann, "t")).isTrue();
        assertThat(mayRead(ann, "u")).isFalse();
    }

    @Test
    void followsWhatIsCreatedAndDeleted() {
        cluster.addListener(permissions);
        permissions.loaded();
        Uuid prefixed = acl("sales-", PatternType.PREFIXED, AclPermissionType.ALLOW);
        assertThat(mayRead(ann, "sales-eu")).isTrue();
        assertThat(mayRead(ann, "sale")).isFalse();

        Uuid denied = acl("sales-eu", PatternType.LITERAL, AclPermissionType.DENY);
        assertThat(mayRead(ann, "sales-eu")).isFalse();
        assertThat(mayRead(ann, "sales-us")).isTrue();

        remove(denied);
        assertThat(mayRead(ann, "sales-eu")).isTrue();
        remove(prefixed);
        assertThat(mayRead(ann, "sales-eu")).isFalse();

        acl("*", PatternType.LITERAL, AclPermissionType.ALLOW);
        assertThat(mayRead(ann, "anything")).isTrue();
    }

    @Test
    void takesASnapshotThatRepeatsWhatItKnows() {
        cluster.addListener(permissions);
        acl("t", PatternType.LITERAL, AclPermissionType.ALLOW);
        cluster.addListener(permissions);
        permissions.loaded();
        assertThat(mayRead(ann, "t")).isTrue();
    }

    @Test
    void looksATopicUpOncePerRequest() {
        cluster.addListener(permissions);
        permissions.loaded();
        var isReadable = permissions.topics(ann, AclOperation.READ);
        assertThat(isReadable.test("t")).isFalse();
        acl("t", PatternType.LITERAL, AclPermissionType.ALLOW);
        assertThat(isReadable.test("t")).as("what this request was told before").isFalse();
        assertThat(permissions.topics(ann, AclOperation.READ).test("t")).isTrue();
    }

    static List<ApiMessage> requestsBetweenNodes() {
        List<ApiMessage> requests = new ArrayList<>(List.of(
                new VoteRequestData(),
                new BeginQuorumEpochRequestData(),
                new EndQuorumEpochRequestData(),
                new FetchRequestData(),
                new FetchSnapshotRequestData(),
                new UpdateRaftVoterRequestData(),
                new EnvelopeRequestData().setRequestData(ByteBuffer.allocate(1)).setClientHostAddress(new byte[4])));
        Stream.of(
                        new AddRaftVoterRequestData(),
                        new RemoveRaftVoterRequestData(),
                        new DescribeQuorumRequestData(),
                        new DescribeClusterRequestData())
                .forEach(requests::add);
        return requests;
    }

    @ParameterizedTest
    @MethodSource("requestsBetweenNodes")
    void keepsOthersFromTheListenerOfTheNodes(ApiMessage body) throws Exception {
        cluster.addListener(permissions);
        permissions.loaded();
        ApiRouter router = new ApiRouter(permissions, AuthorizationChecks::ofController);
        ApiKeys api = ApiKeys.forId(body.apiKey());
        router.register(api, request -> request.disconnect("served"));

        FakeRequest ofNobody = request(body, "ann");
        router.handle(ofNobody);
        assertThat(ofNobody.response().get(20, TimeUnit.SECONDS).errorCounts())
                .containsOnlyKeys(Errors.CLUSTER_AUTHORIZATION_FAILED);
        FakeRequest ofNode = request(body, "root");
        router.handle(ofNode);
        assertThat(ofNode.disconnected()).isCompletedWithValue("served");
    }

    @Test
    void registersNoApiOfWhichNothingSpecifiesWhoMayCallIt() {
        assertThatThrownBy(() ->
                        new ApiRouter(permissions, AuthorizationChecks::ofBroker).register(ApiKeys.VOTE, request -> {}))
                .hasMessageContaining("No authorization rule is defined");
        assertThatThrownBy(() -> new ApiRouter(permissions, AuthorizationChecks::ofController)
                        .register(ApiKeys.PRODUCE, request -> {}))
                .hasMessageContaining("No authorization rule is defined");
    }

    private static FakeRequest request(String user) {
        return request(new HeartbeatRequestData().setGroupId("g"), user);
    }

    private static FakeRequest request(ApiMessage body, String user) {
        ApiKeys api = ApiKeys.forId(body.apiKey());
        short version = api.latestVersion(false);
        AbstractRequest request =
                AbstractRequest.parseRequest(api, version, MessageUtil.toByteBufferAccessor(body, version)).request;
        return new FakeRequest(request, new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user));
    }

    private boolean mayRead(FakeRequest caller, String topic) {
        return permissions.allows(caller, AclOperation.READ, ResourceType.TOPIC, topic);
    }

    private Uuid acl(String topic, PatternType pattern, AclPermissionType permission) {
        Uuid id = Uuid.randomUuid();
        cluster.replay(List.of(new AccessControlEntryRecord()
                .setId(id)
                .setResourceType(ResourceType.TOPIC.code())
                .setResourceName(topic)
                .setPatternType(pattern.code())
                .setPrincipal("User:ann")
                .setHost("*")
                .setOperation(AclOperation.READ.code())
                .setPermissionType(permission.code())));
        return id;
    }

    private void remove(Uuid id) {
        cluster.replay(List.of(new RemoveAccessControlEntryRecord().setId(id)));
    }
}
