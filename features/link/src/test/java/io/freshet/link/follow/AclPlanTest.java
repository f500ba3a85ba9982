// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.link.access.Acls;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclPlanTest {
    @Test
    void aKeptAllowKeepsItsExceptionsButAdministrationIsRevoked() {
        List<AclBinding> own = acls("ALLOW * READ TOPIC a", "DENY bob READ TOPIC a", "ALLOW bob DELETE TOPIC a");
        AclPlan plan = AclPlan.of(Set.of(), Set.copyOf(own), own, acl -> true);
        assertThat(plan.kept()).isEqualTo(own.subList(0, 2));
        assertThat(plan.change().revoked()).containsExactly(own.get(2));
    }

    @Test
    void nothingIsKeptForWhatHasLeftTheLink() {
        List<AclBinding> own = acls("ALLOW * READ TOPIC a", "DENY bob READ TOPIC a");
        assertThat(AclPlan.of(Set.of(), Set.copyOf(own), own, acl -> false)
                        .change()
                        .revoked())
                .isEqualTo(own);
    }

    @Test
    void aBanFromBeforeTheFirstCopyIsCopied() {
        List<AclBinding> wanted = acls("ALLOW bob WRITE TOPIC a", "DENY bob WRITE TOPIC a");

        assertThat(AclPlan.of(Set.copyOf(wanted), Set.of(), List.of(), acl -> true)
                        .change()
                        .missing())
                .hasSameElementsAs(wanted);
    }

    @Test
    void everyDenyOfAnEarlyFenceIsListed() {
        List<AclBinding> all = acls(
                "DENY bob DESCRIBE TOPIC a",
                "DENY bob READ GROUP g",
                "ALLOW bob WRITE TOPIC a",
                "ALLOW bob READ GROUP g");

        assertThat(AclPlan.possibleFences(Set.of("a"), new Acls(all), all)).isEqualTo(all.subList(0, 2));
    }

    /** From text such as {@code ALLOW bob READ TOPIC ord+}, where a plus marks a prefix. */
    static List<AclBinding> acls(String... lines) {
        return Stream.of(lines)
                .map(line -> line.split(" ", -1))
                .map(words -> new AclBinding(
                        new ResourcePattern(
                                ResourceType.valueOf(words[3]),
                                words[4].replace("+", ""),
                                words[4].endsWith("+") ? PatternType.PREFIXED : PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:" + words[1],
                                "*",
                                AclOperation.valueOf(words[2]),
                                AclPermissionType.valueOf(words[0]))))
                .toList();
    }
}
