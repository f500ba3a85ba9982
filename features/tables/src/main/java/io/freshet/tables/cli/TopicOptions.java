// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.client.ClientConfig;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A topic of a cluster, and how to reach it. */
final class TopicOptions {
    @Option(
            names = "--bootstrap-server",
            paramLabel = "HOST:PORT",
            defaultValue = "localhost:9092",
            description = "The broker to connect to (default: ${DEFAULT-VALUE}).")
    String bootstrap;

    @Mixin
    ClientConfig client;

    @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "The source topic of the table.")
    String topic;

    @SuppressWarnings("NullAway.Init")
    TopicOptions() {}

    Map<String, Object> settings() {
        return client.settings(bootstrap);
    }
}
