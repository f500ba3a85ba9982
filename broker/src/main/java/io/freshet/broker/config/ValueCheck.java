// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** Validates each value separately, so that all invalid values are reported together, with explanations of common mistakes. */
final class ValueCheck {
    private static final Pattern WITH_UNIT = Pattern.compile("[0-9][0-9_.]* *[a-zA-Z]+");

    private ValueCheck() {}

    /** @throws FreshetException INVALID, naming each wrong value */
    static void check(Map<String, String> values, Map<String, ConfigDef.ConfigKey> definitions) {
        List<String> complaints = new ArrayList<>();
        new TreeMap<>(values).forEach((name, value) -> {
            ConfigDef.ConfigKey key = definitions.get(name);
            if (key == null) {
                return;
            }
            try {
                Object parsed = ConfigDef.parseType(name, value, key.type);
                if (key.validator != null) {
                    key.validator.ensureValid(name, parsed);
                }
            } catch (ConfigException e) {
                complaints.add(e.getMessage() + hint(key.type, value));
            }
        });
        if (!complaints.isEmpty()) {
            throw new FreshetException(ErrorKind.INVALID, "Invalid configuration: " + String.join("; ", complaints));
        }
    }

    private static String hint(ConfigDef.Type type, String value) {
        if (value.startsWith("\"") || value.startsWith("'")) {
            return " (remove the quotation marks)";
        }
        if (value.contains("#")) {
            return " (a comment must be on its own line)";
        }
        boolean isNumber = type == ConfigDef.Type.INT || type == ConfigDef.Type.LONG;
        return isNumber && WITH_UNIT.matcher(value).matches()
                ? " (use a number without a unit; the suffix of the key gives the unit)"
                : "";
    }
}
