// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.PatternType.PREFIXED;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclScopeTest {
    private final AclScope scope = new AclScope(
            Set.of("orders", "orders-eu", "stock"),
            List.of("shop-.*", "audit", "job[0-9]"),
            List.of(acl(GROUP, "job1", LITERAL), acl(GROUP, "other", LITERAL)));

    private static AclBinding acl(ResourceType type, String name, PatternType pattern) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry("User:a", "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    @Test
    void narrowsTopicAclsToLinkedTopics() {
        assertThat(scope.narrow(acl(TOPIC, "orders", LITERAL))).containsExactly(acl(TOPIC, "orders", LITERAL));
        assertThat(scope.narrow(acl(TOPIC, "ord", PREFIXED)))
                .containsExactly(acl(TOPIC, "orders", LITERAL), acl(TOPIC, "orders-eu", LITERAL));
        assertThat(scope.narrow(acl(TOPIC, "*", LITERAL))).hasSize(3);
        assertThat(scope.narrow(acl(TOPIC, "payroll", LITERAL))).isEmpty();
    }

    @Test
    void narrowsGroupAclsToTheSelection() {
        assertThat(scope.narrow(acl(GROUP, "shop-eu", PREFIXED))).containsExactly(acl(GROUP, "shop-eu", PREFIXED));
        assertThat(scope.narrow(acl(GROUP, "*", LITERAL)))
                .containsExactlyInAnyOrder(
                        acl(GROUP, "shop-", PREFIXED), acl(GROUP, "audit", LITERAL), acl(GROUP, "job1", LITERAL));
        assertThat(scope.narrow(acl(GROUP, "shop", LITERAL))).isEmpty();
        assertThat(scope.narrow(acl(GROUP, "other", LITERAL))).isEmpty();
    }

    @Test
    void grantsNothingOnOtherResources() {
        assertThat(scope.narrow(acl(ResourceType.CLUSTER, "kafka-cluster", LITERAL)))
                .isEmpty();
        assertThat(scope.narrow(acl(ResourceType.TRANSACTIONAL_ID, "*", LITERAL)))
                .isEmpty();
    }
}
