// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Resolves configuration variables, such as <code>${file:/etc/secrets:password}</code>, with Kafka's config providers. */
public final class ConfigVariables {
    private static final String PROVIDERS = AbstractConfig.CONFIG_PROVIDERS_CONFIG;

    private ConfigVariables() {}

    /**
     * The same configuration without variables and without providers.
     *
     * @throws FreshetException INVALID if a provider or a value is not there
     */
    public static Map<String, String> resolve(Map<String, String> values) {
        String names = values.getOrDefault(PROVIDERS, "").strip();
        if (names.isEmpty()) {
            return values;
        }
        List<String> providers = List.of(names.split("\\s*,\\s*"));
        Map<String, String> requested = new HashMap<>(values);
        requested.put(PROVIDERS, String.join(",", providers)); // Kafka takes spaces for a part of the names
        Map<String, String> resolved = new HashMap<>();
        try {
            new AbstractConfig(new ConfigDef(), requested, false)
                    .originals()
                    .forEach((key, value) -> resolved.put(key, value.toString()));
        } catch (KafkaException e) {
            throw new FreshetException(ErrorKind.INVALID, "Invalid configuration: " + e.getMessage(), e);
        }
        resolved.keySet().removeIf(key -> key.startsWith(PROVIDERS));
        resolved.forEach((key, value) -> requireComplete(key, value, providers));
        return resolved;
    }

    /** Kafka leaves a variable in its place if the provider has no such value. */
    private static void requireComplete(String key, String value, List<String> providers) {
        Matcher left = Pattern.compile("\\$\\{([^:}]+):[^}]*\\}").matcher(value);
        while (left.find()) {
            if (providers.contains(left.group(1))) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "Invalid configuration: " + key + " refers to " + left.group()
                                + ", which cannot be resolved. Either the value does not exist or its provider"
                                + " is not configured with " + PROVIDERS + "." + left.group(1)
                                + ".class");
            }
        }
    }
}
