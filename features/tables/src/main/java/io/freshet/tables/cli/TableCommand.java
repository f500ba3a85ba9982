// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import picocli.CommandLine.Command;

/** {@code freshet table}: the group of commands about tables. */
@Command(
        name = "table",
        description = "Publishes topics as Apache Iceberg tables, and verifies, maintains and repairs those tables.",
        mixinStandardHelpOptions = true,
        subcommands = {
            InfoCommand.class,
            PublishCommand.class,
            VerifyCommand.class,
            ReindexCommand.class,
            MaintainCommand.class,
            ConvertCommand.class,
            RollbackCommand.class,
            PauseCommand.class,
            ResumeCommand.class,
            DlqCommand.class,
            BackfillCommand.class,
            SeekCommand.class,
            RewriteCommand.class
        },
        synopsisSubcommandLabel = "COMMAND")
public final class TableCommand {}
