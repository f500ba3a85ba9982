// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.topic;

import io.freshet.broker.undo.UndoCommands;
import io.freshet.broker.undo.UndoReport;
import io.freshet.broker.undo.UndoReport.RestoredRecords;
import io.freshet.metadata.undo.RetentionLimits;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "topic",
        description = "Restores deleted topics and records, or deletes them permanently.",
        mixinStandardHelpOptions = true,
        subcommands = {
            TopicCommand.ListDeleted.class,
            UndeleteCommand.class,
            TopicCommand.RestoreRecords.class,
            TopicCommand.Purge.class
        },
        synopsisSubcommandLabel = "COMMAND")
public final class TopicCommand {
    @Command(
            name = "deleted",
            description = "Lists the deleted topics and records that can be restored.",
            mixinStandardHelpOptions = true)
    static final class ListDeleted extends TopicSubcommand {
        @Override
        public void run() {
            UndoReport report = kept();
            if (report.topics().isEmpty() && report.records().isEmpty()) {
                print.text("No deleted topics or records are kept.");
            }
            printReport(report);
            print.json(report);
        }
    }

    @Command(
            name = "restore-records",
            description = "Restores the records that DeleteRecords or a lowered retention has removed from a topic.",
            mixinStandardHelpOptions = true)
    static final class RestoreRecords extends TopicSubcommand {
        @Parameters(paramLabel = "NAME", arity = "1..*", description = "The topics.")
        List<String> topics = List.of();

        @Override
        public void run() {
            forEach(topics, this::restore);
        }

        private RestoredRecords restore(String topic) {
            RestoredRecords restored =
                    send(UndoCommands.RESTORE, Map.of(UndoCommands.TOPIC, topic), RestoredRecords.class);
            restored.partitions()
                    .forEach(one -> print.text(
                            "Restored offsets %d to %d of %s-%d.",
                            one.startOffset(), one.endOffset() - 1, topic, one.partition()));
            print.text(
                    "Groups keep their offsets. To read these records again, reset them with kafka-consumer-groups.sh.");
            RetentionLimits limits = restored.retention();
            if (limits.isApplied() && Math.max(limits.ms(), limits.bytes()) >= 0) {
                print.text(
                        "Records beyond retention.ms=%d or retention.bytes=%d expire again in the next retention check.",
                        limits.ms(), limits.bytes());
            }
            return restored;
        }
    }

    @Command(
            name = "purge",
            description =
                    "Permanently deletes the deleted topics of this name, and the deleted records of the existing one, and erases all removed records from the object store. It also starts a postponed log compaction. This cannot be undone.",
            mixinStandardHelpOptions = true)
    static final class Purge extends TopicSubcommand {
        @Parameters(paramLabel = "NAME", arity = "1..*", description = "Topic names, or IDs of deleted topics.")
        List<String> topics = List.of();

        @Override
        public void run() {
            forEach(topics, this::purge);
        }

        private UndoReport purge(String topic) {
            UndoReport purged = send(UndoCommands.PURGE, Map.of(UndoCommands.TOPIC, topic), UndoReport.class);
            printReport(purged);
            print.text(
                    "Purged. The objects are deleted in the background; see freshet_erasure_oldest_age_seconds. Tables and backups keep their own copies.");
            return purged;
        }
    }
}
