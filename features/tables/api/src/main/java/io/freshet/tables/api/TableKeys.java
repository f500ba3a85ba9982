// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.freshet.common.EditDistance;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** The configurations of topics that make them Iceberg tables, and names of another server for some of them. */
public final class TableKeys {
    public static final String PREFIX = "table.";
    public static final String ENABLE = "table.enable";

    /** The default of {@code table.namespace}. The controller copies this key from its configuration to that of a topic. */
    public static final String DEFAULT_NAMESPACE = "table.default.namespace";

    public static final String RETENTION_GUARD = "table.retention.guard";
    public static final String BROKERS = "table.brokers";
    public static final String PAUSE = "table.pause";
    public static final String SCHEMA_REGISTRY = "table.schema.registry";
    public static final String SCHEMA_SUBJECT = "table.schema.subject";

    /** The value of {@link #SCHEMA_REGISTRY} that confirms a change from an external registry to the built-in one. */
    public static final String BUILT_IN_REGISTRY = "built-in";

    public static final String SCHEMA_POLICY = "table.schema.policy";

    /** The read-only entry that DescribeConfigs returns for an undeleted topic: the ID to which its table is bound. */
    public static final String ORIGINAL_TOPIC_ID = "original.topic.id";

    private static final String FORMER_PREFIX = "automq.table.topic.";

    /** What topics may set; the module that makes tables checks the values. */
    public static final ConfigDef TOPIC_CONFIG_DEF = new ConfigDef()
            .define(ENABLE, BOOLEAN, false, MEDIUM, "Whether the topic is also published as an Iceberg table.")
            .define("table.namespace", STRING, "topics", LOW, "The namespace of the table.")
            .define(
                    "table.name",
                    STRING,
                    "",
                    LOW,
                    "The name of the table. If empty, the topic name is used, with each dot replaced by an"
                            + " underscore.")
            .define(
                    "table.key.format",
                    STRING,
                    "raw",
                    MEDIUM,
                    "The format of record keys: raw, string, json, avro, protobuf or jsonschema.")
            .define(
                    "table.value.format",
                    STRING,
                    "raw",
                    MEDIUM,
                    "The format of record values: raw, string, json, avro, protobuf or jsonschema.")
            .define(
                    "table.lag.ms",
                    LONG,
                    60_000L,
                    MEDIUM,
                    "The target delay before new records are visible in the table, in milliseconds.")
            .define(
                    "table.errors",
                    STRING,
                    "table",
                    MEDIUM,
                    "How to handle a record that cannot be converted to a row: table (write it to a dead-letter"
                            + " table), skip or halt.")
            .define(
                    RETENTION_GUARD,
                    BOOLEAN,
                    true,
                    MEDIUM,
                    "Whether retention and log compaction keep records until they are published to the table. If false,"
                            + " records that are deleted before they are published are skipped.")
            .define(
                    "table.mode",
                    STRING,
                    "append",
                    MEDIUM,
                    "The write mode. append: each record adds a row. upsert: a record replaces the row with the same"
                            + " key.")
            .define(
                    "table.key.columns",
                    STRING,
                    "",
                    LOW,
                    "The columns that identify a row in upsert mode. If empty, the record key is used.")
            .define(
                    "table.deletes",
                    STRING,
                    "",
                    LOW,
                    "How an upsert table removes replaced rows: positions (position deletes, or deletion vectors in"
                            + " format version 3) or keys (equality deletes). If empty, a new table uses positions"
                            + " and an existing table is unchanged.")
            .define(
                    "table.envelope",
                    STRING,
                    "none",
                    LOW,
                    "The envelope that wraps the fields of a record: none, connect (the rows of a Kafka Connect source"
                            + " connector), debezium (change events) or debezium-unwrapped (rows that were extracted from change"
                            + " events).")
            .define(
                    "table.partition.by",
                    STRING,
                    "",
                    MEDIUM,
                    "The partition spec of the table, for example day(created), bucket(16, id). If empty, the table keeps its partitioning; none removes it.")
            .define(
                    "table.sort.by",
                    STRING,
                    "",
                    LOW,
                    "The sort order of rows within a data file, for example created desc, id. If empty, the table keeps its order; none removes it.")
            .define(
                    "table.column.types",
                    STRING,
                    "",
                    MEDIUM,
                    "The declared column types by field path, for example price:decimal(18,2), created:timestamptz,"
                            + " attrs:map<string,string>, payload:json. They are added to the table's earlier declarations."
                            + " FIELD:none removes one, and none removes all.")
            .define(
                    "table.json.mismatches",
                    STRING,
                    "",
                    LOW,
                    "How to handle a JSON value that does not fit its column or cannot get one: keep (store it in the"
                            + " column _exact) or reject (the record is a bad record). If empty, a new table uses keep and an"
                            + " existing table is unchanged.")
            .define(
                    "table.exclude.fields",
                    STRING,
                    "",
                    LOW,
                    "The paths of the fields that are never written to the table, for example email, customer.phone. If empty, the table keeps its exclusions; none removes them.")
            .define(
                    "table.row.retention.ms",
                    LONG,
                    -1L,
                    LOW,
                    "The age at which rows are deleted from the table, by the timestamps of their records. With -1, rows"
                            + " are kept.")
            .define(
                    SCHEMA_REGISTRY,
                    PASSWORD,
                    "",
                    MEDIUM,
                    "The URL of an external, Confluent-compatible schema registry. If empty, the built-in registry is"
                            + " used. To change a topic from a URL to the built-in registry, set built-in.")
            .define(
                    SCHEMA_SUBJECT,
                    STRING,
                    "",
                    LOW,
                    "The subject whose versions decode record values that have no schema ID. If empty, each record must start"
                            + " with its own schema id.")
            .define(
                    SCHEMA_POLICY,
                    STRING,
                    "none",
                    MEDIUM,
                    "How brokers validate produced records, whether or not the topic has a table. none: no"
                            + " validation. id: each record must reference a schema that is registered under"
                            + " TOPIC-value (TOPIC-key for keys). full: each record must also be decodable with"
                            + " that schema.")
            .define(
                    PAUSE,
                    STRING,
                    "",
                    LOW,
                    "If not empty, the table is paused and brokers do not modify it. The value records when and why"
                            + " it was paused. Set by freshet table pause.")
            .define(
                    BROKERS,
                    STRING,
                    "",
                    LOW,
                    "The ids of the brokers that may write the table, for example 4,5, a range such as 100-199, or 100- for all ids from 100. If"
                            + " empty, the leader of partition 0 commits the table, and any broker may write rows.")
            .define(
                    "table.writers.min",
                    INT,
                    1,
                    LOW,
                    "The minimum number of writers of a commit, if there are enough partitions with new records and free writer slots.")
            .define(
                    "table.writers.max",
                    INT,
                    0,
                    LOW,
                    "The maximum number of writers of a commit. If 0, it is the number of partitions.")
            .define("table.format.version", INT, 2, LOW, "The Iceberg format version: 2 or 3.");

    /** What the names of AutoMQ are called here, with values made the same. */
    private static final Map<String, Alias> ALIASES = Map.of(
            "enable", new Alias(ENABLE, value -> value),
            "namespace", new Alias("table.namespace", value -> value),
            "commit.interval.ms", new Alias("table.lag.ms", value -> value),
            "convert.key.type", new Alias("table.key.format", value -> value),
            "convert.value.type", new Alias("table.value.format", value -> value),
            "id.columns", new Alias("table.key.columns", TableKeys::withoutBrackets),
            "partition.by", new Alias("table.partition.by", TableKeys::withoutBrackets),
            "upsert.enable", new Alias("table.mode", value -> value.equals("true") ? "upsert" : "append"),
            "errors.tolerance",
                    new Alias(
                            "table.errors",
                            value -> value.equals("none") ? "halt" : value.equals("all") ? "skip" : value));

    private record Alias(String name, UnaryOperator<String> value) {}

    private TableKeys() {}

    private static String withoutBrackets(String list) {
        return list.strip().replaceAll("^\\[|]$", "");
    }

    /** Whether a topic's configuration of this name is about its table. */
    public static boolean isOne(String name) {
        return name.startsWith(PREFIX) || name.startsWith(FORMER_PREFIX);
    }

    /**
     * Extracts the table settings from a topic's configuration, keyed by the names of {@link #TOPIC_CONFIG_DEF}, which take precedence over
     * aliases. Unknown names are retained. {@link #BUILT_IN_REGISTRY} becomes an empty URL.
     */
    public static Map<String, String> settings(Map<String, String> configs) {
        Map<String, String> settings = new TreeMap<>();
        configs.forEach((name, value) -> {
            Alias alias = name.startsWith(FORMER_PREFIX) ? ALIASES.get(name.substring(FORMER_PREFIX.length())) : null;
            if (alias != null) {
                if (!configs.containsKey(alias.name)) {
                    settings.put(alias.name, alias.value.apply(value));
                }
            } else if (isOne(name)) {
                settings.put(name, value);
            }
        });
        String namespace = settings.remove(DEFAULT_NAMESPACE);
        if (namespace != null) {
            settings.merge("table.namespace", namespace, (own, stored) -> own.isBlank() ? stored : own);
        }
        settings.computeIfPresent(SCHEMA_REGISTRY, (name, url) -> url.strip().equals(BUILT_IN_REGISTRY) ? "" : url);
        return settings;
    }

    /** The {@code NAMESPACE.NAME} of the table of a topic with these configurations. */
    public static String tableName(String topic, Map<String, String> configs) {
        Map<String, String> names = new HashMap<>(configs);
        names.values().removeIf(Objects::isNull);
        return new TopicTable(topic, "", settings(names)).tableName();
    }

    /** Whether the configurations give the table another name or namespace than the default. */
    public static boolean choosesTableName(String topic, Map<String, String> configs) {
        return !tableName(topic, configs).equals(tableName(topic, Map.of()));
    }

    /** Whether a topic with these {@link #settings} is to be a table. */
    public static boolean isEnabled(Map<String, String> settings) {
        return "true".equalsIgnoreCase(settings.getOrDefault(ENABLE, "").strip());
    }

    /** Whether this value of {@code table.key.format} or {@code table.value.format} is a format with schemas in a registry. */
    public static boolean hasSchemas(String format) {
        return List.of("avro", "protobuf", "jsonschema").contains(format.strip());
    }

    /** Whether a topic with these {@link #settings} has a format with schemas, and no external registry. */
    public static boolean usesBuiltInRegistry(Map<String, String> settings) {
        return settings.getOrDefault(SCHEMA_REGISTRY, "").isBlank()
                && Stream.of("table.key.format", "table.value.format")
                        .anyMatch(name -> hasSchemas(settings.getOrDefault(name, "")));
    }

    /** Throws InvalidConfigurationException for an unknown name, or Kafka's ConfigException for a value of the wrong type. */
    public static void checkTypes(Map<String, String> settings) {
        BrokerPool.parse(settings.getOrDefault(BROKERS, ""));
        settings.forEach((name, value) -> {
            ConfigDef.ConfigKey key = TOPIC_CONFIG_DEF.configKeys().get(name);
            if (key == null) {
                throw new InvalidConfigurationException("'" + name + "' is not a table configuration"
                        + nearest(name)
                                .map(near -> "; did you mean '" + near + "'?")
                                .orElse(""));
            }
            if (key.type != PASSWORD) {
                ConfigDef.parseType(name, value, key.type);
            }
        });
    }

    /**
     * Throws InvalidConfigurationException for a new value of the alias {@code upsert.enable} that would mean append although it is not
     * {@code false}. A stored value is accepted, because its table has been written in append mode.
     */
    public static void checkUpsertAlias(Map<String, String> configs, Map<String, String> existingConfigs) {
        String name = FORMER_PREFIX + "upsert.enable";
        String value = configs.get(name);
        if (value != null
                && !value.equals("true")
                && !value.strip().equalsIgnoreCase("false")
                && !value.equals(existingConfigs.get(name))) {
            throw new InvalidConfigurationException(
                    name + " must be true or false, in lower case, not '" + value + "'");
        }
    }

    private static Optional<String> nearest(String name) {
        // No key is nearly this long, and the edit distance of a long name is expensive.
        if (name.length() > 100) {
            return Optional.empty();
        }
        return TOPIC_CONFIG_DEF.names().stream()
                .min(Comparator.comparingInt(known -> EditDistance.between(name, known)))
                .filter(known -> EditDistance.between(name, known) <= name.length() / 3);
    }
}
