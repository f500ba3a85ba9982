// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.tables.api.TableKeys;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The subjects of the built-in registry that a topic's records use.
 *
 * @param settings as {@link TableKeys#settings} returns them
 */
record TopicSubjects(String topic, Map<String, String> settings) {
    static final String KEY_FORMAT = "table.key.format";
    static final String VALUE_FORMAT = "table.value.format";

    /** Whether the format in this setting has schemas in a registry. */
    boolean hasSchemas(String formatSetting) {
        return TableKeys.hasSchemas(setting(formatSetting));
    }

    boolean hasPolicy() {
        return !Set.of("", "none").contains(setting(TableKeys.SCHEMA_POLICY));
    }

    boolean isOfKeys(String subject) {
        return isBuiltIn() && hasSchemas(KEY_FORMAT) && withoutContext(subject).equals(topic + "-key");
    }

    boolean isOfValues(String subject) {
        String latestOf = unqualified(setting("table.schema.subject"));
        return isBuiltIn()
                && hasSchemas(VALUE_FORMAT)
                && (latestOf.isEmpty() ? withoutContext(subject).equals(topic + "-value") : subject.equals(latestOf));
    }

    /** A Debezium table without a key format can read its keys like its values. */
    boolean isOfTableKeys(String subject) {
        return isOfKeys(subject)
                || (isBuiltIn()
                        && hasSchemas(VALUE_FORMAT)
                        && setting(KEY_FORMAT).isEmpty()
                        && readsKeysLikeValues()
                        && withoutContext(subject).equals(topic + "-key"));
    }

    private boolean readsKeysLikeValues() {
        String envelope = setting("table.envelope").toLowerCase(Locale.ROOT);
        return envelope.contains("unwrapped")
                || (envelope.contains("debezium")
                        && setting("table.mode").equals("upsert")
                        && setting("table.key.columns").isEmpty());
    }

    /** The subject without the prefix of the default context. */
    static String unqualified(String subject) {
        return subject.startsWith(":.:") ? subject.substring(":.:".length()) : subject;
    }

    /** A lookup by ID finds a topic's subject in any context. */
    private static String withoutContext(String subject) {
        return subject.startsWith(":.") ? subject.substring(subject.indexOf(':', 1) + 1) : subject;
    }

    private boolean isBuiltIn() {
        return setting(TableKeys.SCHEMA_REGISTRY).isEmpty();
    }

    private String setting(String name) {
        return settings.getOrDefault(name, "").strip();
    }
}
