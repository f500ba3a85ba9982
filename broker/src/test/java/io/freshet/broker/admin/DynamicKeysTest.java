// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.junit.jupiter.api.Test;

class DynamicKeysTest {
    /** Accepting one of these without applying it would mislead an operator about who can connect, or which plugins run. */
    @Test
    void rejectsOnlyTheDynamicKeysOfKafkaThatMustNotBeIgnored() {
        assertThat(DynamicBrokerConfig.ALL_DYNAMIC_CONFIGS)
                .filteredOn(name -> !DynamicKeys.isAccepted(name) && !name.startsWith("ssl."))
                .containsExactlyInAnyOrder(
                        "config.providers",
                        "listener.security.protocol.map",
                        "listeners",
                        "metric.reporters",
                        "principal.builder.class",
                        "sasl.enabled.mechanisms",
                        "sasl.jaas.config",
                        "sasl.kerberos.kinit.cmd",
                        "sasl.kerberos.principal.to.local.rules",
                        "sasl.kerberos.service.name",
                        "sasl.mechanism.inter.broker.protocol");
    }

    @Test
    void acceptsTheRenewalSettingsOfOneListener() {
        assertThat(DynamicKeys.isAccepted("listener.name.secure.sasl.login.refresh.window.factor"))
                .isTrue();
        assertThat(DynamicKeys.isAccepted("listener.name.secure.sasl.enabled.mechanisms"))
                .isFalse();
        assertThat(DynamicKeys.isAccepted("listener.name.secure.log.retention.ms"))
                .isFalse();
    }
}
