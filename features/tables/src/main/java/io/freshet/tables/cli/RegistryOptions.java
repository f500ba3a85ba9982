// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.settings.RowSettings;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** Where schemas come from. */
final class RegistryOptions {
    private final Map<String, String> settings = new HashMap<>();

    RegistryOptions() {}

    @Option(
            names = "--schema-registry",
            paramLabel = "URL",
            description =
                    "The URL of a Confluent-compatible schema registry, for the formats avro, protobuf and jsonschema."
                            + " A table that the cluster publishes with its built-in registry does not need it.")
    void registry(String text) {
        settings.put(RowSettings.REGISTRY, text);
    }

    @Option(
            names = "--schema-subject",
            paramLabel = "SUBJECT",
            description = "Decode all values with the versions of this subject; the values must not have a schema ID"
                    + " prefix (default: each value starts with its schema ID).")
    void subject(String text) {
        settings.put(RowSettings.SUBJECT, text);
    }

    /** For a table in a local warehouse, whose topic may be in any Kafka cluster. INVALID if it needs a registry and has none. */
    static PublishSettings requireUrl(PublishSettings settings) {
        if (settings.rows().usesBuiltInRegistry()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The formats avro, protobuf and jsonschema require a schema registry; set its URL with --schema-registry,"
                            + " such as http://localhost:8080/registry for the built-in registry of a local broker");
        }
        return settings;
    }

    /** By the names of {@link RowSettings}. */
    Map<String, String> settings() {
        return Map.copyOf(settings);
    }
}
