// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/**
 * The changes that make a topic's configuration follow the source's. Only Kafka's keys are touched, so the source cannot
 * set or remove those of Freshet. A key that the source does not know is kept too.
 *
 * @param skipped keys that are set on the source's topic, but are unknown, invalid or meaningless here
 */
record ConfigPlan(Map<String, String> set, Set<String> remove, Set<String> skipped) {
    private static final Map<String, ConfigDef.ConfigKey> KEYS =
            LogConfig.configDefCopy().configKeys();

    /** These decide which records a topic accepts and keeps, so the source's defaults are copied too. */
    private static final Set<String> WITH_DEFAULTS = Set.of(
            "cleanup.policy",
            "retention.ms",
            "retention.bytes",
            "delete.retention.ms",
            "min.compaction.lag.ms",
            "max.compaction.lag.ms",
            "max.message.bytes",
            "compression.type",
            "message.timestamp.type",
            "message.timestamp.before.max.ms",
            "message.timestamp.after.max.ms");

    /** Kafka 3.6 replaced it with one limit for each direction. */
    private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";

    /**
     * @param own what the local topic sets
     * @param effective the local topic's parsed values, including defaults
     */
    static ConfigPlan of(Config source, Map<String, String> own, Map<String, ?> effective) {
        ConfigPlan plan = new ConfigPlan(new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
        own.keySet().stream()
                .filter(key -> isCopied(key) && !WITH_DEFAULTS.contains(key) && source.get(key) != null)
                .forEach(plan.remove::add);
        for (ConfigEntry entry : source.entries()) {
            boolean isFormerLimit =
                    entry.name().equals(TIMESTAMP_DIFFERENCE) && source.get("message.timestamp.after.max.ms") == null;
            List<String> keys = isFormerLimit
                    ? List.of("message.timestamp.before.max.ms", "message.timestamp.after.max.ms")
                    : List.of(entry.name());
            keys.forEach(key -> plan.add(key, entry, own, effective));
        }
        return plan;
    }

    private void add(String key, ConfigEntry entry, Map<String, String> own, Map<String, ?> effective) {
        boolean isExplicit = entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
        if (!isExplicit && !WITH_DEFAULTS.contains(key)) {
            return;
        }
        remove.remove(key);
        Object parsed = parse(key, entry.value());
        if (parsed == null) {
            skipped.add(key);
        } else if (!parsed.equals(effective.get(key)) || (isExplicit && !own.containsKey(key))) {
            set.put(key, entry.value());
        }
    }

    static boolean isCopied(String name) {
        ConfigDef.ConfigKey key = KEYS.get(name);
        return key != null
                && !key.internalConfig
                && !name.startsWith("remote.")
                && !name.startsWith("local.retention.")
                && !name.endsWith(".throttled.replicas");
    }

    private static @Nullable Object parse(String name, @Nullable String value) {
        ConfigDef.ConfigKey key = KEYS.get(name);
        if (key == null || value == null || !isCopied(name)) {
            return null;
        }
        try {
            Object parsed = ConfigDef.parseType(name, value, key.type);
            if (key.validator != null) {
                key.validator.ensureValid(name, parsed);
            }
            return parsed;
        } catch (ConfigException e) {
            return null;
        }
    }

    List<AlterConfigOp> operations() {
        List<AlterConfigOp> operations = new ArrayList<>();
        set.forEach((key, value) ->
                operations.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        remove.forEach(key -> operations.add(new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE)));
        return operations;
    }
}
