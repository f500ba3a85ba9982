// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.table;

import io.freshet.cli.output.Printing;
import io.freshet.table.CommitReport;
import io.freshet.table.PublishSettings;
import io.freshet.table.Tables;
import io.freshet.table.catalog.TableName;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table publish}: a topic becomes a table, and the table follows the topic. */
@Command(
        name = "publish",
        description = {
            "Writes the committed records of a topic into an Iceberg table, each of them once, and follows the topic until it is"
                    + " stopped (Ctrl-C).",
            "Start it again at any time, also after a crash: it goes on from where the table is."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class PublishCommand implements Callable<Integer> {
    @Mixin
    Printing print;

    @Mixin
    TopicOptions source;

    @Option(
            names = "--warehouse",
            paramLabel = "DIR",
            required = true,
            description = "Local folder for tables and their catalog; made if it is new.")
    Path warehouse;

    @Option(
            names = "--table",
            paramLabel = "NAMESPACE.NAME",
            description = "The table (default: topics.TOPIC, with _ for each dot).")
    @Nullable
    String table;

    @Mixin
    RowOptions rows;

    @Option(names = "--until-caught-up", description = "Ends when the table has all that is in the topic now.")
    boolean untilCaughtUp;

    @Option(
            names = "--accept-loss",
            description = "Goes on although the topic has deleted records that were not published yet.")
    boolean acceptLoss;

    private long added;

    @SuppressWarnings("NullAway.Init")
    PublishCommand() {}

    /** What a run has done, as JSON; {@code rows} are those that it has added. */
    private record Summary(String topic, String table, long rows) {}

    @Override
    public Integer call() {
        TableName name = tableName();
        PublishSettings settings = PublishSettings.of(source.topic, name, rows.settings())
                .endingWhenCaughtUp(untilCaughtUp)
                .acceptingLoss(acceptLoss);
        try (StopSignal stop = StopSignal.listen()) {
            print.progress("Publishing " + source.topic + " to the table " + name + " in " + warehouse
                    + (untilCaughtUp ? "" : "; Ctrl-C ends it"));
            Tables.publish(warehouse, settings, source.settings(), stop::isGiven, this::tell);
            print.text("%d rows added to %s", added, name);
            print.json(new Summary(source.topic, name.toString(), added));
        }
        return 0;
    }

    private TableName tableName() {
        return table == null ? TableName.ofTopic(source.topic) : TableName.parse(table);
    }

    private void tell(CommitReport commit) {
        added += commit.rows();
        print.progress("Committed " + commit.rows() + " rows, " + commit.totalRows() + " in all"
                + (commit.deadLetters() == 0
                        ? ""
                        : "; " + commit.deadLetters() + " did not fit and are in the table "
                                + tableName().deadLetters())
                + (commit.skipped() == 0 ? "" : "; " + commit.skipped() + " did not fit and were skipped"));
    }
}
