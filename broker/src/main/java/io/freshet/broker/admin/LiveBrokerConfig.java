// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.admin;

import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.image.ConfigurationsImage;
import org.jspecify.annotations.Nullable;

/**
 * A broker configuration that includes dynamic values: each read of a key in {@link DynamicKeys#LIVE} returns the latest value. All other
 * values come from the file. Thread-safe.
 */
final class LiveBrokerConfig extends AbstractConfig {
    private final BrokerConfigs broker;

    LiveBrokerConfig(BrokerConfigs broker) {
        super(broker.definition(), broker.values().originals(), false);
        this.broker = broker;
    }

    @Override
    protected @Nullable Object get(String name) {
        String changed = DynamicKeys.LIVE.contains(name) ? changed(name) : null;
        ConfigDef.ConfigKey key = broker.definition().configKeys().get(name);
        return changed == null || key == null ? super.get(name) : ConfigDef.parseType(name, changed, key.type);
    }

    private @Nullable String changed(String name) {
        ConfigurationsImage image = broker.image();
        String own = broker.dynamicValues(image).get(name);
        return own == null ? broker.dynamicDefaults(image).get(name) : own;
    }
}
