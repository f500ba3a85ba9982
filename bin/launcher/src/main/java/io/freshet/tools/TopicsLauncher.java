// SPDX-License-Identifier: Apache-2.0
package io.freshet.tools;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.tools.TopicCommand;

/**
 * Runs Kafka's {@link TopicCommand} and leaves the validation of unknown topic configuration keys to the broker.
 *
 * <p>{@code TopicCommand} checks each {@code --config} key against {@link LogConfig} before it sends the request, so it rejects keys
 * such as {@code table.enable}. This launcher first declares the unknown keys on the command line as strings. Kafka's own keys are
 * still validated on the client, and the broker rejects misspelled keys and invalid values.
 */
public final class TopicsLauncher {
    private static final List<String> CONFIG_OPTIONS = List.of("--config", "-config");

    private TopicsLauncher() {}

    public static void main(String[] arguments) throws ReflectiveOperationException {
        for (String key : configKeys(arguments)) {
            ConfigDef known = topicConfigDef();
            if (!known.names().contains(key)) {
                // Internal keys are left out of --help.
                known.defineInternal(key, ConfigDef.Type.STRING, "", ConfigDef.Importance.LOW);
            }
        }
        TopicCommand.main(arguments);
    }

    /** Returns the keys of all {@code --config key=value} and {@code --config=key=value} options. */
    private static List<String> configKeys(String[] arguments) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < arguments.length; i++) {
            String[] option = arguments[i].split("=", 2);
            if (!CONFIG_OPTIONS.contains(option[0])) {
                continue;
            }
            if (option.length == 2) {
                keys.add(keyOf(option[1]));
            } else if (i + 1 < arguments.length) {
                keys.add(keyOf(arguments[i + 1]));
            }
        }
        return keys;
    }

    private static String keyOf(String setting) {
        return setting.split("=", 2)[0].trim();
    }

    /** {@link LogConfig} has no public way to extend its definition. {@code ToolsST} fails if a Kafka upgrade renames the field. */
    private static ConfigDef topicConfigDef() throws ReflectiveOperationException {
        Field field = LogConfig.class.getDeclaredField("CONFIG");
        field.setAccessible(true);
        return (ConfigDef) field.get(null);
    }
}
