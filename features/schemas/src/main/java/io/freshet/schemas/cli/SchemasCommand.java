// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.cli;

import picocli.CommandLine.Command;

/** {@code freshet schemas}: the group of commands for the schema registry. */
@Command(
        name = "schemas",
        description = "Lists, registers, checks and imports the schemas of the built-in schema registry.",
        mixinStandardHelpOptions = true,
        subcommands = {
            ListCommand.class,
            ShowCommand.class,
            SubmitCommand.Register.class,
            SubmitCommand.Check.class,
            ImportCommand.class
        },
        synopsisSubcommandLabel = "COMMAND")
public final class SchemasCommand {}
