// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas;

import io.freshet.broker.FeatureDefinition;
import io.freshet.broker.MetricGroup;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.schemas.access.AllowedRegistries;
import io.freshet.schemas.access.RegistryKeys;
import io.freshet.schemas.cli.SchemasCommand;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** The built-in schema registry. */
public final class SchemasDefinition implements FeatureDefinition {

    @Override
    public Feature start(FeatureContext context) {
        return RegistryFeature.start(context);
    }

    @Override
    public void defineKeys(ConfigDef keys) {
        RegistryKeys.addTo(keys);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(SchemasCommand.class);
    }

    @Override
    public List<String> validate(AbstractConfig config) {
        Map<String, Object> given = config.originals();
        boolean hasAuthorizer =
                !given.getOrDefault("authorizer.class.name", "").toString().isBlank();
        return hasAuthorizer && !given.containsKey(AllowedRegistries.KEY)
                ? List.of(
                        AllowedRegistries.KEY + " is not set, so a user who may configure a topic can make this broker"
                                + " connect to any host. Set it to the URLs of your schema registries, or to an empty value.")
                : List.of();
    }

    @Override
    public List<MetricGroup> metrics() {
        return List.of(MetricGroup.of("Schema registry", """
                freshet_registry_requests_seconds | outcome | Latency of authenticated HTTP requests to the schema registry, by outcome: `success`, `not_found`, `rejected` (other 4xx statuses) or `error` (5xx)
                """));
    }
}
