// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.table;

import io.freshet.table.settings.RowSettings;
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
                    "The URL of a Confluent-compatible schema registry, for the formats avro, protobuf and jsonschema.")
    void registry(String text) {
        settings.put(RowSettings.REGISTRY, text);
    }

    @Option(
            names = "--schema-subject",
            paramLabel = "SUBJECT",
            description =
                    "Decode all values with the latest schema of this subject; the values must not have a schema ID"
                            + " prefix (default: each value starts with its schema ID).")
    void subject(String text) {
        settings.put(RowSettings.SUBJECT, text);
    }

    /** By the names of {@link RowSettings}. */
    Map<String, String> settings() {
        return Map.copyOf(settings);
    }
}
