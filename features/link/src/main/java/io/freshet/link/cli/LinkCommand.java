// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cli;

import picocli.CommandLine.Command;

/** {@code freshet link}: the group of commands for cluster links. */
@Command(
        name = "link",
        description = "Migrates topics from another Kafka cluster with the same offsets.",
        mixinStandardHelpOptions = true,
        subcommands = {
            ChangeCommand.Create.class,
            ChangeCommand.Add.class,
            ChangeCommand.Remove.class,
            ChangeCommand.Exclude.class,
            ChangeCommand.Update.class,
            UsersCommand.class,
            StatusCommand.class,
            RehearseCommand.class,
            MoveCommand.Check.class,
            MoveCommand.Switch.class,
            MoveCommand.Return.class,
            MoveCommand.Finish.class,
            ChangeCommand.Delete.class
        },
        synopsisSubcommandLabel = "COMMAND")
public final class LinkCommand {}
