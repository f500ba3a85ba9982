// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.SaslConfigs;

/** SASL/PLAIN and SCRAM. */
record PasswordAuthentication(Class<?> module) implements SaslAuthentication {
    @Override
    public boolean supports(String key) {
        return Set.of(SourceSettings.USERNAME, SourceSettings.PASSWORD, SourceSettings.IS_TOKEN)
                .contains(key);
    }

    @Override
    public Map<String, String> forClient(Map<String, String> values) {
        if (!values.containsKey(SourceSettings.USERNAME) || !values.containsKey(SourceSettings.PASSWORD)) {
            throw SourceSettings.invalid("sasl.jaas.config must have a username and a password");
        }
        return Map.of(
                SaslConfigs.SASL_JAAS_CONFIG,
                SaslAuthentication.jaas(module.getName(), SaslAuthentication.options(values, this::supports)));
    }
}
