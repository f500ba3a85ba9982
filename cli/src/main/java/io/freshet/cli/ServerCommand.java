// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.server.NodeServer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code freshet server FILE}: what freshet-server-start.sh runs. */
@Command(
        name = "server",
        description = "Starts a node from a server.properties file. Format its directory with kafka-storage.sh first.",
        mixinStandardHelpOptions = true)
final class ServerCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Parameters(index = "0", paramLabel = "FILE", description = "The node's server.properties file.")
    Path file;

    @Option(
            names = "--override",
            paramLabel = "key=value",
            description = "Override a property of the file. May be specified more than once.")
    Map<String, String> overrides = new LinkedHashMap<>();

    @SuppressWarnings("NullAway.Init")
    ServerCommand() {}

    @Override
    public Integer call() throws InterruptedException {
        ServerConfig config = ServerConfig.load(file, overrides);
        NodeServer server = NodeServer.start(config);
        spec.commandLine().getOut().println("Ready: " + server.describe());
        spec.commandLine().getOut().flush();
        return ServerRun.untilStopped(server, () -> NodeServer.start(config));
    }
}
