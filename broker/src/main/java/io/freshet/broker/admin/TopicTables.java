// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import io.freshet.broker.config.BrokerPool;
import io.freshet.broker.config.TableKeys;
import io.freshet.common.FreshetException;
import io.freshet.common.table.TableEngines;
import io.freshet.metadata.FreshetVersion;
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

    /** Throws InvalidConfigurationException if a broker at this level of {@link FreshetVersion} could not read a setting. */
    static void checkLevel(Map<String, String> configs, short level) {
        try {
            if (BrokerPool.parse(configs.getOrDefault(TableKeys.BROKERS, "")).hasRanges()) {
                FreshetVersion.require(level, FreshetVersion.BROKER_RANGES, "A range in " + TableKeys.BROKERS);
            }
        } catch (FreshetException e) {
            throw new InvalidConfigurationException(e.getMessage(), e);
        }
    }
}
