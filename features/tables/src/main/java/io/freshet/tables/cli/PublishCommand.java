// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.client.StopSignal;
import io.freshet.command.output.CommandOutput;
import io.freshet.tables.engine.CommitListener;
import io.freshet.tables.engine.CommitReport;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.index.IndexProgress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table publish}: a topic becomes a table, and the table follows the topic. */
@Command(
        name = "publish",
        description = {
            "Writes the committed records of a topic to an Iceberg table exactly once, and follows the topic until it"
                    + " is stopped (Ctrl-C).",
            "You can restart the command at any time, even after a crash. It resumes from the table's committed"
                    + " offsets."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class PublishCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Mixin
    TopicOptions source;

    @Option(
            names = "--warehouse",
            paramLabel = "DIR",
            required = true,
            description = "The local directory for the tables and their catalog. It is created if it does not exist.")
    Path warehouse;

    @Option(
            names = "--table",
            paramLabel = "NAMESPACE.NAME",
            description = "The table name (default: topics.TOPIC, with each dot in the topic name replaced by _).")
    @Nullable
    String table;

    @Mixin
    RowOptions rows;

    @Option(
            names = "--until-caught-up",
            description = "Exit when the table contains all records that are currently in the topic.")
    boolean untilCaughtUp;

    @Option(
            names = "--accept-loss",
            description = "Continue even if unpublished records have been deleted from the topic.")
    boolean acceptLoss;

    @Option(
            names = "--index-dir",
            paramLabel = "DIR",
            description = "The directory that keeps the key index of an upsert table between runs. Without it, each run"
                    + " builds the index in a temporary directory.")
    @Nullable
    Path indexDirectory;

    private long added;

    @SuppressWarnings("NullAway.Init")
    PublishCommand() {}

    /** What a run has done, as JSON; {@code rows} are those that it has added. */
    private record Summary(String topic, String table, long rows) {}

    @Override
    public Integer call() {
        TableName name = tableName();
        PublishSettings settings = RegistryOptions.requireUrl(PublishSettings.of(source.topic, name, rows.settings()))
                .endingWhenCaughtUp(untilCaughtUp)
                .acceptingLoss(acceptLoss);
        try (StopSignal stop = StopSignal.listen()) {
            print.progress("Publishing " + source.topic + " to table " + name + " in " + warehouse
                    + (untilCaughtUp ? "" : "; press Ctrl-C to stop"));
            Tables.publish(
                    warehouse,
                    Optional.ofNullable(indexDirectory),
                    settings,
                    source.settings(),
                    stop::isGiven,
                    new Events());
            print.text("%d rows added to %s", added, name);
            print.json(new Summary(source.topic, name.toString(), added));
        }
        return 0;
    }

    private TableName tableName() {
        return table == null ? TableName.ofTopic(source.topic) : TableName.parse(table);
    }

    private final class Events implements CommitListener {
        private long reportedTenths = -1;

        @Override
        public void committed(CommitReport commit) {
            report(commit);
        }

        @Override
        public void indexing(IndexProgress progress) {
            long tenths = progress.remainingRows() == 0 ? -1 : 10 * progress.indexedRows() / progress.totalRows();
            if (progress.isRebuild() && tenths > reportedTenths) {
                print.progress("The key index is being " + progress.activity());
            }
            reportedTenths = tenths;
        }
    }

    private void report(CommitReport commit) {
        added += commit.rows();
        print.progress("Committed " + commit.rows() + " rows, " + commit.totalRows() + " in total"
                + (commit.deadLetters() == 0
                        ? ""
                        : "; " + commit.deadLetters() + " invalid records were written to table "
                                + tableName().deadLetters())
                + (commit.skipped() == 0 ? "" : "; " + commit.skipped() + " records were skipped"));
    }
}
