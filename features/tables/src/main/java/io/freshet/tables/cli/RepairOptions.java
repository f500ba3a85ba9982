// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.http.HttpAuthenticationOptions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The table of a topic in a cluster, to be changed from outside. */
final class RepairOptions {
    @Mixin
    TopicOptions topic;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            defaultValue = InfoCommand.LOCAL,
            description = "The HTTP listener of any broker (default: ${DEFAULT-VALUE}).")
    String http;

    @Mixin
    RegistryOptions registry;

    @SuppressWarnings("NullAway.Init")
    RepairOptions() {}

    TopicRepair open() {
        HttpAuthenticationOptions authentication = HttpAuthenticationOptions.of(topic.client.file);
        return new TopicRepair(
                topic.settings(),
                Catalogs.at(http, authentication),
                topic.topic,
                registry.settings(),
                new ClusterRegistry(http, authentication));
    }
}
