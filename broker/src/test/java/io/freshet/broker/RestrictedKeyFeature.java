// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.metadata.MetadataNode;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** The only feature in the tests of this module: a topic configuration that needs authorization. */
public final class RestrictedKeyFeature implements FeatureDefinition, FeatureTopicKeys {
    public static final String KEY = "restricted.key";

    @Override
    public Feature start(FeatureContext context) {
        return () -> {};
    }

    @Override
    public Optional<FeatureTopicKeys> topicKeys() {
        return Optional.of(this);
    }

    @Override
    public ConfigDef definition() {
        return new ConfigDef();
    }

    @Override
    public boolean owns(String name) {
        return name.equals(KEY);
    }

    @Override
    public void validate(
            AbstractConfig node, String topic, Map<String, String> configs, Map<String, String> existing) {}

    @Override
    public void validateLevel(Map<String, String> configs, short level) {}

    @Override
    public boolean needsAuthorization(String name) {
        return owns(name);
    }

    @Override
    public Optional<String> denial(Change change, Permissions permissions, MetadataNode metadata) {
        return Optional.empty();
    }
}
