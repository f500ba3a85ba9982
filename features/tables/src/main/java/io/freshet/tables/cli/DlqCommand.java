// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import picocli.CommandLine.Command;

/** {@code freshet table dlq}: records that did not fit into a table. */
@Command(
        name = "dlq",
        description = "Lists, replays and discards dead letters: records that could not be written to a table.",
        mixinStandardHelpOptions = true,
        subcommands = {DlqListCommand.class, DlqReplayCommand.class, DlqDiscardCommand.class},
        synopsisSubcommandLabel = "COMMAND")
final class DlqCommand {}
