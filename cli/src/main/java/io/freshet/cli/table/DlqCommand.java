// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.table;

import picocli.CommandLine.Command;

/** {@code freshet table dlq}: records that did not fit into a table. */
@Command(
        name = "dlq",
        description = "Lists and replays dead letters: records that could not be written to a table.",
        mixinStandardHelpOptions = true,
        subcommands = {DlqListCommand.class, DlqReplayCommand.class},
        synopsisSubcommandLabel = "COMMAND")
final class DlqCommand {}
