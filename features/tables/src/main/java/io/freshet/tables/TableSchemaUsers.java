// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.MetadataNode;
import io.freshet.schemas.api.SchemaUsers;
import io.freshet.tables.api.TableKeys;
import io.freshet.tables.api.TopicTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;

/** Protects tables and schema policies from changes in the built-in registry. Thread-safe. */
final class TableSchemaUsers implements SchemaUsers {
    /** Less than the 10 seconds after which the registry fails the request. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final MetadataNode metadata;
    private final TableTopics tables;
    private final LazyTableService service;
    private final TableChecks checks;

    TableSchemaUsers(FeatureContext context, TableTopics tables, LazyTableService service) {
        this.metadata = context.metadata();
        this.checks = new TableChecks(context.services().clock(), TIMEOUT);
        this.tables = tables;
        this.service = service;
    }

    @Override
    public Optional<String> rejection(String qualified, String type, String text, Map<String, String> references) {
        String subject = TopicSubjects.unqualified(qualified);
        List<TopicTable> users = tables.all().stream()
                .filter(table -> subjectsOf(table).isOfTableKeys(subject)
                        || subjectsOf(table).isOfValues(subject))
                .toList();
        return checks.rejection(List.of(subject, type, text, references), users, (table, timeout) -> {
            boolean isKey = subjectsOf(table).isOfTableKeys(subject);
            return Waiting.on(
                    "Reading the table",
                    timeout,
                    service.query(running -> running.rejection(table, isKey, type, text, references)));
        });
    }

    private static TopicSubjects subjectsOf(TopicTable table) {
        return new TopicSubjects(table.topic(), table.settings());
    }

    /** Catches up with the quorum first, because a permanent deletion cannot be undone. */
    @Override
    public Optional<String> need(String qualified) {
        Waiting.on(
                "Reading topics from the metadata quorum",
                TIMEOUT,
                metadata.controller().barrier());
        MetadataImage image = metadata.image();
        for (String topic : image.topics().topicsByName().keySet()) {
            Map<String, String> settings = TableKeys.settings(
                    image.configs().configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
            TopicSubjects subjects = new TopicSubjects(topic, settings);
            Optional<String> need = need(subjects, TopicSubjects.unqualified(qualified));
            if (need.isPresent()) {
                return need;
            }
        }
        return Optional.empty();
    }

    private static Optional<String> need(TopicSubjects subjects, String subject) {
        List<String> users = new ArrayList<>();
        List<String> changes = new ArrayList<>();
        boolean isOfValues = subjects.isOfValues(subject);
        if (TableKeys.isEnabled(subjects.settings()) && (isOfValues || subjects.isOfTableKeys(subject))) {
            users.add("the table");
            changes.add(TableKeys.ENABLE + "=false");
        }
        if (subjects.hasPolicy() && (isOfValues || subjects.isOfKeys(subject))) {
            users.add("the schema policy");
            changes.add(TableKeys.SCHEMA_POLICY + "=none");
        }
        return users.isEmpty()
                ? Optional.empty()
                : Optional.of("It is used by " + String.join(" and ", users) + " of topic " + subjects.topic()
                        + ". To release it, delete the topic, or set " + String.join(" and ", changes) + " on it");
    }
}
