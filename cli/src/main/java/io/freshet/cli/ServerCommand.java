// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import io.freshet.broker.config.ServerConfig;
import io.freshet.recovery.AutoFormat;
import io.freshet.server.NodeServer;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code freshet server}: what freshet-server-start.sh runs. */
@Command(
        name = "server",
        description =
                "Starts a node from a server.properties file or environment variables. Format its directory with kafka-storage.sh first, or use --format-if-empty.",
        mixinStandardHelpOptions = true)
final class ServerCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Mixin
    ServerOptions options;

    @SuppressWarnings("NullAway.Init")
    ServerCommand() {}

    @Override
    public Integer call() throws InterruptedException {
        if (options.file == null && !options.fromEnvironment) {
            throw new ParameterException(spec.commandLine(), "Missing required parameter: 'FILE' (or use --from-env)");
        }
        ServerEnvironment environment = new ServerEnvironment(System.getenv());
        ServerConfig config = options.config(environment, new ImageConventions(Path.of("/")));
        options.formatting(environment).ifPresent(formatting -> new AutoFormat(config, formatting).run());
        NodeServer server = NodeServer.start(config);
        if (options.fromEnvironment) {
            // Testcontainers waits for this message of a Kafka broker.
            LoggerFactory.getLogger(ServerCommand.class).info("Transitioning from RECOVERY to RUNNING");
        }
        spec.commandLine().getOut().println("Ready: " + server.describe());
        spec.commandLine().getOut().flush();
        return ServerRun.untilStopped(server);
    }
}
