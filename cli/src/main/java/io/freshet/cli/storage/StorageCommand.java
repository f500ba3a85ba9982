// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import picocli.CommandLine.Command;

/** {@code freshet storage}: the group of commands about storage. */
@Command(
        name = "storage",
        description = "Inspects, verifies and backs up storage, and recovers a cluster from a bucket.",
        mixinStandardHelpOptions = true,
        subcommands = {
            CheckCommand.class,
            DescribeCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            RestoreTopicCommand.class,
            FsckCommand.class,
            RepairCommand.class,
            MapCommand.class,
            DumpCommand.class,
            EndWalCommand.class,
            ClaimCommand.class
        },
        synopsisSubcommandLabel = "COMMAND")
public final class StorageCommand {}
