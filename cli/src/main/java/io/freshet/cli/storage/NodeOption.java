// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.command.http.HttpAuthenticationOptions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How a command reaches a running broker. */
final class NodeOption {
    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            defaultValue = "localhost:8080",
            description = "The HTTP listener of a running broker (default: ${DEFAULT-VALUE}).")
    String http;

    @Mixin
    HttpAuthenticationOptions authentication;

    @SuppressWarnings("NullAway.Init")
    NodeOption() {}

    NodeClient client() {
        return new NodeClient(http, authentication);
    }
}
