// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclChangeTest {
    @Test
    void aResourceIsNeverWithoutAnAcl() {
        List<AclBinding> present = new ArrayList<>(List.of(acl("alice", ALLOW)));

        new AclChange(List.of(acl("bob", ALLOW)), List.copyOf(present)).apply(present::addAll, acls -> {
            present.removeAll(acls);
            assertThat(present).isNotEmpty();
        });

        assertThat(present).containsExactly(acl("bob", ALLOW));
    }

    @Test
    void aFailedAdditionRevokesPermissionsButKeepsDenials() {
        List<AclBinding> present = new ArrayList<>(List.of(acl("alice", ALLOW), acl("eve", DENY)));
        AclChange change = new AclChange(List.of(acl("bob", DENY)), List.copyOf(present));

        assertThatThrownBy(() -> change.apply(
                        acls -> {
                            throw new IllegalStateException("rejected");
                        },
                        present::removeAll))
                .hasMessage("rejected");

        assertThat(present).containsExactly(acl("eve", DENY));
    }

    private static AclBinding acl(String user, AclPermissionType type) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", AclOperation.READ, type));
    }
}
