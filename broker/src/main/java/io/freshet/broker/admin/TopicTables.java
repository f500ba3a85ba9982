// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.config.TableKeys;
import io.freshet.common.FreshetException;
import io.freshet.common.table.TableEngines;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Checks what a topic's configuration says about its table, when it is set. */
final class TopicTables {
    private TopicTables() {}

    /** Throws InvalidConfigurationException, or Kafka's ConfigException, with the reason, if a table could not be made that way. */
    static void check(String topic, Map<String, String> configs) {
        Map<String, String> settings = TableKeys.settings(configs);
        if (settings.isEmpty()) {
            return;
        }
        TableKeys.checkTypes(settings);
        try {
            TableEngines.get().check(topic, settings);
        } catch (FreshetException e) {
            throw new InvalidConfigurationException(e.getMessage(), e);
        }
    }
}
