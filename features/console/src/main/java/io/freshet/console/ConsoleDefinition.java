// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;

import io.freshet.broker.FeatureDefinition;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import org.apache.kafka.common.config.ConfigDef;

/** The web console and its JSON API. */
public final class ConsoleDefinition implements FeatureDefinition {
    public static final String CONSOLE_SCHEMA_REGISTRY = "console.schema.registry";

    @Override
    public Feature start(FeatureContext context) {
        return new ConsoleFeature(context);
    }

    @Override
    public void defineKeys(ConfigDef keys) {
        keys.define(
                CONSOLE_SCHEMA_REGISTRY,
                PASSWORD,
                "",
                MEDIUM,
                "The URL of a Confluent-compatible schema registry. The console uses it to decode messages in"
                        + " topics that do not set table.schema.registry or a table format with schemas. If empty, it uses the"
                        + " built-in registry.");
    }
}
