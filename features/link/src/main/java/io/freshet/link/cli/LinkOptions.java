// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import io.freshet.command.client.BrokerCommands;
import io.freshet.command.client.ClientConfig;
import io.freshet.link.admin.LinkRequests;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How to reach the Freshet cluster. */
final class LinkOptions {
    @Option(
            names = "--bootstrap-server",
            paramLabel = "HOST:PORT",
            defaultValue = "localhost:9092",
            description = "A broker of the Freshet cluster (default: ${DEFAULT-VALUE}).")
    String bootstrap;

    @Mixin
    ClientConfig client;

    @SuppressWarnings("NullAway.Init")
    LinkOptions() {}

    Map<String, Object> settings() {
        return client.settings(bootstrap);
    }

    <T> T run(String command, Object request, Class<T> resultType) {
        return new BrokerCommands(settings()).run(LinkRequests.encode(command, request), resultType);
    }
}
