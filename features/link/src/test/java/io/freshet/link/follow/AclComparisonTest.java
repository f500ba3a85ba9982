// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import static io.freshet.link.follow.AclPlanTest.acls;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.config.AuthorizerSettings;
import io.freshet.link.access.AclCommands;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourcePattern;
import org.junit.jupiter.api.Test;

class AclComparisonTest {
    private static final AuthorizerSettings STRICT = new AuthorizerSettings(Set.of("User:root"), false);

    private static AclComparison compare(List<AclBinding> source, List<AclBinding> here) {
        return new AclComparison(
                List.of("orders"), List.of("(a|b)-app"), List.of("a-app", "other"), source, here, acl -> false);
    }

    @Test
    void wildcardsApplyToTheSelectedGroupsThatExist() {
        List<AclBinding> source = acls("ALLOW bob READ GROUP *", "ALLOW root ALL TOPIC *", "ALLOW eve READ TOPIC pay");
        assertThat(compare(source, List.of()).missing(STRICT)).isEqualTo(acls("ALLOW bob READ GROUP a-app"));
        assertThat(compare(source, acls("ALLOW * ALL GROUP a+")).missing(STRICT))
                .isEmpty();
    }

    @Test
    void onlyADenyThatTheSourceLacksBlocks() {
        assertThat(compare(
                                acls("ALLOW * READ TOPIC *", "DENY bob ALL TOPIC ord+"),
                                acls("DENY bob READ TOPIC *", "DENY eve READ TOPIC *"))
                        .blocking(STRICT))
                .isEqualTo(acls("DENY eve READ TOPIC *"));
    }

    @Test
    void aFencedProducerStillNeedsItsTransactionalIds() {
        assertThat(compare(
                                acls("ALLOW bob WRITE TRANSACTIONAL_ID t+", "ALLOW eve WRITE TRANSACTIONAL_ID u"),
                                acls("ALLOW bob WRITE TOPIC orders"))
                        .missing(STRICT))
                .isEqualTo(acls("ALLOW bob WRITE TRANSACTIONAL_ID t+"));
    }

    @Test
    void theUsersOfASourceWithoutAclsAreUnknown() {
        assertThat(compare(List.of(), acls("ALLOW * ALL GROUP *")).unknown(STRICT, "User:*"))
                .extracting(ResourcePattern::name)
                .containsExactly("orders", "*");
    }

    @Test
    void commandsAreQuotedForAShell() {
        assertThat(AclCommands.of("--add", acls("ALLOW o'hara READ GROUP $a+")))
                .containsExactly(
                        "kafka-acls.sh --bootstrap-server HOST:PORT --command-config FILE"
                                + " --add --allow-principal 'User:o'\\''hara' --operation Read --resource-pattern-type prefixed --group '$a'");
    }
}
