// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AclCommandsTest {
    @TempDir
    Path directory;

    private TestNode node;

    @BeforeEach
    void start() {
        TestNode.format(directory);
        node = TestNode.start(directory).register();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void keepsAclsOverARestartWithAndWithoutASnapshot() {
        AclBinding first = acl("User:ann", "orders");
        AclBinding second = acl("User:bob", "orders");
        create(first);
        assertThat(TestNode.get(node.node.snapshotNow())).isTrue();
        create(second);

        node.close();
        node = TestNode.start(directory);

        assertThat(present()).containsExactlyInAnyOrder(first, second);
    }

    @Test
    void writesAnAclThatIsThereAlreadyNoSecondTime() {
        AclBinding acl = acl("User:ann", "orders");
        assertThat(errors(create(acl, acl))).containsExactly(Errors.NONE, Errors.NONE);
        assertThat(errors(create(acl))).containsExactly(Errors.NONE);
        assertThat(present()).containsExactly(acl);
    }

    @Test
    void rejectsWhatIsNoAclIndividuallyAndTakesTheRest() {
        AclBinding good = acl("User:ann", "orders");
        CreateAclsResponseData response = create(acl("ann", "orders"), good, acl("User:ann", ""));
        assertThat(errors(response)).containsExactly(Errors.INVALID_REQUEST, Errors.NONE, Errors.INVALID_REQUEST);
        assertThat(response.results().get(0).errorMessage()).contains("no colon");
        assertThat(present()).containsExactly(good);
    }

    @Test
    void reportsForEachFilterWhatItMatchedAndDeletesThatOnce() {
        AclBinding ann = acl("User:ann", "orders");
        AclBinding bob = acl("User:bob", "orders");
        AclBinding other = acl("User:bob", "bills");
        create(ann, bob, other);

        List<DeleteAclsFilterResult> results =
                delete(filter("orders", null), filter(null, "User:ann"), filter("absent", null));

        assertThat(results)
                .extracting(result -> result.matchingAcls().size())
                .as("a filter is told of all that it matches, also what another one matched")
                .containsExactly(2, 1, 0);
        assertThat(present()).containsExactly(other);
    }

    @Test
    void deletesNothingIfTheFiltersMatchTooManyAclsInTotal() {
        create(IntStream.range(0, 101)
                .mapToObj(i -> acl("User:u" + i, "orders"))
                .toArray(AclBinding[]::new));
        AclBindingFilter[] filters =
                Collections.nCopies(1_000, filter("orders", null)).toArray(AclBindingFilter[]::new);

        assertThatThrownBy(() -> delete(filters)).hasMessageContaining("match more than 100000 ACLs");
        assertThat(present()).hasSize(101);
    }

    private CreateAclsResponseData create(AclBinding... acls) {
        return TestNode.get(node.controller.createAcls(new CreateAclsRequestData()
                .setCreations(
                        Stream.of(acls).map(CreateAclsRequest::aclCreation).toList())));
    }

    private List<DeleteAclsFilterResult> delete(AclBindingFilter... filters) {
        return TestNode.get(node.controller.deleteAcls(new DeleteAclsRequestData()
                        .setFilters(Stream.of(filters)
                                .map(DeleteAclsRequest::deleteAclsFilter)
                                .toList())))
                .filterResults();
    }

    private static List<Errors> errors(CreateAclsResponseData response) {
        return response.results().stream()
                .map(result -> Errors.forCode(result.errorCode()))
                .toList();
    }

    private List<AclBinding> present() {
        return node.node.image().acls().acls().values().stream()
                .map(StandardAcl::toBinding)
                .toList();
    }

    private static AclBinding acl(String principal, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static AclBindingFilter filter(@Nullable String topic, @Nullable String principal) {
        return new AclBindingFilter(
                new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.ANY),
                new AccessControlEntryFilter(principal, null, AclOperation.ANY, AclPermissionType.ANY));
    }
}
