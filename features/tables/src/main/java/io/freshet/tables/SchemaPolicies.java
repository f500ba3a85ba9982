// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.broker.partition.RecordPolicy;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataNode.ImageListener;
import io.freshet.schemas.access.AllowedRegistries;
import io.freshet.schemas.api.RegistryTransport;
import io.freshet.schemas.api.SchemaChecks;
import io.freshet.schemas.api.SchemaChecks.Rule;
import io.freshet.schemas.api.SchemaSource;
import io.freshet.tables.api.TableKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which topics want schemas of their records. Fed by the metadata thread; asked on each append, which costs a look into a map. */
final class SchemaPolicies implements ImageListener, Function<String, @Nullable RecordPolicy> {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaPolicies.class);

    private final AllowedRegistries registries;
    private final Function<String, RegistryTransport> builtIn;

    /** Replaced whole. */
    private volatile Map<String, RecordPolicy> all = Map.of();

    SchemaPolicies(AllowedRegistries registries, Function<String, RegistryTransport> builtIn) {
        this.builtIn = builtIn;
        this.registries = registries;
    }

    @Override
    public @Nullable RecordPolicy apply(String topic) {
        return all.get(topic);
    }

    @Override
    public void onChange(MetadataDelta delta, MetadataImage image) {
        if (delta.configsDelta() == null) {
            return;
        }
        Map<String, RecordPolicy> changed = new HashMap<>(all);
        for (ConfigResource resource : delta.configsDelta().changes().keySet()) {
            if (resource.type() == ConfigResource.Type.TOPIC) {
                RecordPolicy policy = policy(
                        resource.name(), TableKeys.settings(image.configs().configMapForResource(resource)));
                if (policy == null) {
                    changed.remove(resource.name());
                } else {
                    changed.put(resource.name(), policy);
                }
            }
        }
        all = changed;
    }

    private @Nullable RecordPolicy policy(String topic, Map<String, String> settings) {
        String wanted = settings.getOrDefault(TableKeys.SCHEMA_POLICY, "none").strip();
        if (wanted.isEmpty() || wanted.equals("none")) {
            return null;
        }
        Optional<String> rejection = registries.rejection(settings.getOrDefault(TableKeys.SCHEMA_REGISTRY, ""));
        if (rejection.isPresent()) {
            return records -> {
                throw new PolicyViolationException("The records cannot be validated. " + rejection.get());
            };
        }
        SchemaSource source =
                SchemaSource.of(settings.getOrDefault(TableKeys.SCHEMA_REGISTRY, ""), builtIn.apply(topic));
        TopicSubjects subjects = new TopicSubjects(topic, settings);
        boolean isDecoded = wanted.equals("full");
        try {
            return new SchemaPolicy(
                    SchemaChecks.load(),
                    subjects.hasSchemas(TopicSubjects.KEY_FORMAT) ? new Rule(source, topic + "-key", isDecoded) : null,
                    subjects.hasSchemas(TopicSubjects.VALUE_FORMAT)
                            ? new Rule(source, topic + "-value", isDecoded)
                            : null);
        } catch (FreshetException e) {
            LOG.error("Records of {} are accepted without schema validation: {}", topic, e.getMessage());
            return null;
        }
    }
}
