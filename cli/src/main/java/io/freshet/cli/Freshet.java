// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli;

import io.freshet.broker.InstalledFeatures;
import io.freshet.broker.config.Secrets;
import io.freshet.cli.local.BrokerCommand;
import io.freshet.cli.natives.UnpackNativesCommand;
import io.freshet.cli.storage.StorageCommand;
import io.freshet.cli.topic.TopicCommand;
import io.freshet.command.client.ClientErrors;
import io.freshet.common.FreshetException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code freshet}: the root of the command line. */
@Command(
        name = "freshet",
        description = "A Kafka-compatible streaming server that stores its data on shared storage.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        synopsisSubcommandLabel = "COMMAND")
public final class Freshet {
    private static final Map<String, Class<?>> COMMANDS = commands();

    private Freshet() {}

    private static Map<String, Class<?>> commands() {
        List<Class<?>> classes = new ArrayList<>(List.of(
                UpCommand.class,
                TopicCommand.class,
                BrokerCommand.class,
                BalanceCommand.class,
                ServerCommand.class,
                StorageCommand.class));
        InstalledFeatures.ALL.forEach(feature -> classes.addAll(feature.commands()));
        classes.addAll(List.of(UnpackNativesCommand.class, TrainCommand.class, CommandLine.HelpCommand.class));
        Map<String, Class<?>> commands = new LinkedHashMap<>();
        for (Class<?> command : classes) {
            commands.put(command.getAnnotation(Command.class).name(), command);
        }
        return commands;
    }

    /** Runs the command and exits with its code: 0 done, 1 failed, 2 wrong arguments. */
    public static void main(String[] arguments) {
        try {
            ServerProcess.prepare(arguments);
        } catch (FreshetException e) {
            System.err.println("freshet: " + e.getMessage());
            System.exit(1);
        }
        System.exit(run(arguments));
    }

    /** The command with all that it can do. */
    static CommandLine commandLine() {
        CommandLine line = new CommandLine(new Freshet());
        COMMANDS.forEach(line::addSubcommand);
        return line;
    }

    /** The same for these arguments: the others' options, which take a tenth of a second to read, are left out. */
    private static CommandLine commandLine(String... arguments) {
        Class<?> named = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
        if (named == null || named == CommandLine.HelpCommand.class) {
            return commandLine();
        }
        return new CommandLine(new Freshet()).addSubcommand(arguments[0], named);
    }

    /** Like picocli's own handler, but the message can quote an argument that contains credentials. */
    static int rejectArguments(ParameterException error) {
        CommandLine command = error.getCommandLine();
        command.getErr()
                .println(command.getColorScheme().errorText(Secrets.redact(String.valueOf(error.getMessage()))));
        if (!UnmatchedArgumentException.printSuggestions(error, command.getErr())) {
            command.usage(command.getErr(), command.getColorScheme());
        }
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    static int run(String... arguments) {
        return execute(commandLine(arguments), arguments);
    }

    static int execute(CommandLine line, String... arguments) {
        line.setParameterExceptionHandler((error, all) -> rejectArguments(error));
        line.setExecutionExceptionHandler((error, command, parsed) -> {
            FreshetException known = ClientErrors.of(error);
            command.getErr().println(Secrets.redact("freshet: " + known.getMessage()));
            if (known.kind() == io.freshet.common.ErrorKind.INTERNAL) {
                StringWriter trace = new StringWriter(); // printed at once, so that it is one event of a JSON log
                known.printStackTrace(new PrintWriter(trace));
                command.getErr().println(Secrets.redact(trace.toString().stripTrailing()));
            }
            return command.getCommandSpec().exitCodeOnExecutionException();
        });
        if (arguments.length == 0) {
            line.usage(line.getOut());
            return 2;
        }
        return line.execute(arguments);
    }
}
