// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.config;

import io.freshet.broker.FeatureTopicKeys;
import io.freshet.broker.api.Permissions;
import io.freshet.common.FreshetException;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.schemas.access.AllowedRegistries;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.tables.api.BrokerPool;
import io.freshet.tables.api.ExternalCatalog;
import io.freshet.tables.api.TableEngine;
import io.freshet.tables.api.TableKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Validates and authorizes the table configurations of topics. */
public final class TableTopicKeys implements FeatureTopicKeys {
    private static final String NAMESPACE = "table.namespace";

    /** The broker creates the table and the namespace that these specify. */
    private static final Set<String> NAME_KEYS =
            Set.of("table.name", NAMESPACE, TableKeys.DEFAULT_NAMESPACE, "automq.table.topic.namespace");

    /** The keys that need {@link FreshetVersion#TABLE_LIMITS}. */
    private static final List<String> LIMIT_KEYS =
            List.of("table.json.mismatches", "table.exclude.fields", "table.row.retention.ms");

    /** A declaration of the type {@code none} or {@code variant}, for which earlier releases would pause the table. */
    private static final Pattern NEW_DECLARATION =
            Pattern.compile("(?i):[\\s\"'`]*+(?:none|variant)\\b|\\bvariant\\s*+>");

    /** Excludes the punctuation of a malformed password or of a parameter in the path. */
    private static final Pattern PLAIN_PATH = Pattern.compile("[^@;=&]*");

    /** Stands for the credentials in a description. All versions accept and ignore this property. */
    private static final String HIDDEN_CREDENTIALS = " basic.auth.credentials.source=HIDDEN";

    /** Stands for a URL in which any part could be a secret. The domain is reserved, and never resolves. */
    private static final String HIDDEN_URL = "https://hidden.invalid" + HIDDEN_CREDENTIALS;

    @Override
    public ConfigDef definition() {
        return TableKeys.TOPIC_CONFIG_DEF;
    }

    @Override
    public boolean owns(String name) {
        return TableKeys.isOne(name);
    }

    @Override
    public boolean needsAuthorization(String name) {
        return NAME_KEYS.contains(name);
    }

    @Override
    public Optional<String> denial(Change change, Permissions permissions, MetadataNode metadata) {
        Map<String, String> configs = new HashMap<>(change.configs());
        configs.computeIfAbsent(TableKeys.DEFAULT_NAMESPACE, change.existing()::get);
        boolean keepsName = TableKeys.tableName(change.topic(), configs)
                .equals(TableKeys.tableName(change.topic(), change.existing()));
        return keepsName
                ? Optional.empty()
                : new TableNameAuthorization(metadata, permissions).denial(change.caller(), change.topic(), configs);
    }

    /** The topic keeps its table. Publishing is paused if the caller or the topic lacks a permission for that. */
    @Override
    public Map<String, String> afterRename(
            String oldName, Change creation, Permissions permissions, MetadataNode metadata) {
        Map<String, String> settings = TableKeys.settings(creation.configs());
        if (!TableKeys.isEnabled(settings)) {
            return Map.of();
        }
        String table = TableKeys.tableName(oldName, settings);
        String name = table.substring(table.lastIndexOf('.') + 1);
        Map<String, String> added = new TreeMap<>();
        List<String> steps = new ArrayList<>();
        Map<String, String> continued = new TreeMap<>(creation.configs());
        continued.put("table.name", name);
        if (denial(new Change(creation.caller(), creation.topic(), continued, Map.of()), permissions, metadata)
                .isEmpty()) {
            added.put("table.name", name);
        } else {
            steps.add("have a user with the CREATE permission on the topic " + table + " set table.name=" + name);
        }
        // Records whose schemas the topic may not read would become dead letters.
        if (permissions.plugin().isPresent() && TableKeys.usesBuiltInRegistry(settings)) {
            steps.add("register the schemas of " + oldName + " under the subjects of " + creation.topic() + " too");
        }
        if (!steps.isEmpty()) {
            added.put(
                    TableKeys.PAUSE,
                    "since the undelete: to continue the table " + table + ", " + String.join(", and ", steps)
                            + "; then run freshet table resume");
        }
        return Map.copyOf(added);
    }

    @Override
    public void validate(AbstractConfig node, String topic, Map<String, String> configs, Map<String, String> existing) {
        validateRegistry(AllowedRegistries.of(node), configs, existing);
        TableKeys.checkUpsertAlias(configs, existing);
        Map<String, String> settings = TableKeys.settings(configs);
        if (settings.isEmpty()) {
            return;
        }
        TableKeys.checkTypes(settings);
        try {
            TableEngine.load().check(topic, settings);
            CatalogKeys.of(node).ifPresent(catalog -> validateFor(catalog, settings, TableKeys.settings(existing)));
        } catch (FreshetException e) {
            throw new InvalidConfigurationException(e.getMessage(), e);
        }
    }

    /** A setting that the topic already has does not block other changes. */
    private static void validateFor(
            ExternalCatalog catalog, Map<String, String> settings, Map<String, String> existing) {
        TableEngine engine = TableEngine.load();
        for (String reason : engine.rejections(catalog, settings)) {
            if (!engine.rejections(catalog, existing).contains(reason)) {
                throw new InvalidConfigurationException(reason);
            }
        }
    }

    @Override
    public Optional<String> impliedValue(AbstractConfig node, String name, Map<String, String> configs) {
        Map<String, String> settings = TableKeys.settings(configs);
        String namespace = node.getString(TableKeys.DEFAULT_NAMESPACE);
        if (!namespace.isEmpty() && !settings.containsKey(TableKeys.ENABLE)) {
            settings.putIfAbsent(NAMESPACE, namespace);
        }
        return Optional.ofNullable(settings.get(name));
    }

    @Override
    public Optional<String> withoutSecrets(String name, String value) {
        if (!name.equals(TableKeys.SCHEMA_REGISTRY)) {
            return Optional.empty();
        }
        if (value.isBlank() || value.strip().equals(TableKeys.BUILT_IN_REGISTRY)) {
            return Optional.of(value);
        }
        try {
            return Optional.of(RegistryAddress.parse(value))
                    .filter(address ->
                            PLAIN_PATH.matcher(address.url().getPath()).matches())
                    .map(address -> address.url().toString())
                    .map(url -> url.equals(value.strip()) ? url : url + HIDDEN_CREDENTIALS)
                    .or(() -> Optional.of(HIDDEN_URL));
        } catch (FreshetException e) {
            return Optional.of(HIDDEN_URL);
        }
    }

    /** A client that writes the described registry back keeps its credentials. */
    @Override
    public Map<String, String> additions(
            AbstractConfig node, Map<String, String> configs, Map<String, String> existing) {
        Map<String, String> added = new HashMap<>(defaultNamespace(node, configs, existing));
        String key = TableKeys.SCHEMA_REGISTRY;
        String registry = existing.getOrDefault(key, "");
        withoutSecrets(key, registry)
                .filter(described -> !described.equals(registry) && described.equals(configs.get(key)))
                .ifPresent(described -> added.put(key, registry));
        return added;
    }

    /** Stores the default namespace with the topic, so that its table stays where it is if the default changes. */
    private static Map<String, String> defaultNamespace(
            AbstractConfig node, Map<String, String> configs, Map<String, String> existing) {
        String key = TableKeys.DEFAULT_NAMESPACE;
        if (configs.containsKey(key)) {
            return Map.of();
        }
        if (existing.containsKey(key)) { // AlterConfigs removes the keys that it does not set
            return Map.of(key, existing.get(key));
        }
        boolean wasTable = TableKeys.settings(existing).containsKey(TableKeys.ENABLE);
        if (node.getString(key).isEmpty()
                || wasTable == TableKeys.settings(configs).containsKey(TableKeys.ENABLE)) {
            return Map.of();
        }
        return Map.of(key, wasTable ? "topics" : node.getString(key));
    }

    @Override
    public Map<String, String> storedDefaults() {
        return Map.of(NAMESPACE, TableKeys.DEFAULT_NAMESPACE);
    }

    /** An unchanged URL does not block other changes of the topic. It is checked again wherever it is used. */
    private static void validateRegistry(
            AllowedRegistries registries, Map<String, String> newConfigs, Map<String, String> existingConfigs) {
        Map<String, String> settings = TableKeys.settings(newConfigs);
        String url = settings.getOrDefault(TableKeys.SCHEMA_REGISTRY, "");
        String existingUrl = TableKeys.settings(existingConfigs).getOrDefault(TableKeys.SCHEMA_REGISTRY, "");
        if (!url.equals(existingUrl)) {
            registries.rejection(url).ifPresent(reason -> {
                throw new InvalidConfigurationException(reason);
            });
        }
        // A client that reads all configurations and writes them back may drop the URL, because it is sensitive.
        boolean isUrlDropped = !existingUrl.isBlank()
                && newConfigs.getOrDefault(TableKeys.SCHEMA_REGISTRY, "").isBlank();
        if (isUrlDropped && TableKeys.usesBuiltInRegistry(settings)) {
            throw new InvalidConfigurationException(TableKeys.SCHEMA_REGISTRY
                    + " cannot be removed while the topic has a format with schemas, because its schema IDs can belong"
                    + " to other schemas in the built-in registry. To change registries, run freshet schemas import,"
                    + " and then set " + TableKeys.SCHEMA_REGISTRY + "=" + TableKeys.BUILT_IN_REGISTRY);
        }
    }

    @Override
    public void validateLevel(Map<String, String> configs, short level) {
        try {
            if (configs.containsKey(TableKeys.DEFAULT_NAMESPACE)) {
                FreshetVersion.require(level, FreshetVersion.DEFAULT_NAMESPACE, TableKeys.DEFAULT_NAMESPACE);
            }
            LIMIT_KEYS.stream()
                    .filter(configs::containsKey)
                    .forEach(key -> FreshetVersion.require(level, FreshetVersion.TABLE_LIMITS, key));
            if (NEW_DECLARATION
                    .matcher(configs.getOrDefault("table.column.types", ""))
                    .find()) {
                FreshetVersion.require(
                        level, FreshetVersion.TABLE_LIMITS, "The type none or variant in table.column.types");
            }
            if (BrokerPool.parse(configs.getOrDefault(TableKeys.BROKERS, "")).hasRanges()) {
                FreshetVersion.require(level, FreshetVersion.BROKER_RANGES, "A range in " + TableKeys.BROKERS);
            }
        } catch (FreshetException e) {
            throw new InvalidConfigurationException(e.getMessage(), e);
        }
    }
}
