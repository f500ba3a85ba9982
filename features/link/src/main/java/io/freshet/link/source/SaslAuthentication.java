// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Turns the inline settings of one kind of SASL mechanism into those of a Kafka client. The implementation chooses all classes. */
interface SaslAuthentication {
    boolean supports(String key);

    /** INVALID, without any secret in the message, if a value is missing or malformed. */
    Map<String, String> forClient(Map<String, String> values);

    /** @param options their names must have been validated */
    static String jaas(String module, Map<String, String> options) {
        StringBuilder text = new StringBuilder(module).append(" required");
        new TreeMap<>(options)
                .forEach((name, value) -> text.append(' ')
                        .append(name)
                        .append("=\"")
                        .append(value.replace("\\", "\\\\")
                                .replace("\"", "\\\"")
                                .replace("\n", "\\n")
                                .replace("\r", "\\r"))
                        .append('"'));
        return text.append(';').toString();
    }

    /** The settings that are JAAS options, by option name. */
    static Map<String, String> options(Map<String, String> values, Predicate<String> isOption) {
        Map<String, String> options = new TreeMap<>();
        values.forEach((key, value) -> {
            if (isOption.test(key)) {
                options.put(key.substring(SourceSettings.OPTION_PREFIX.length()), value);
            }
        });
        return options;
    }
}
