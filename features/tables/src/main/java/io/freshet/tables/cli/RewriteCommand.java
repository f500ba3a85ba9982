// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.command.client.StopSignal;
import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.FreshetVersion;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.api.WrongColumn;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.DeclaredTypes;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.topic.ConsumerLog;
import io.freshet.tables.engine.topic.TopicLog;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet table rewrite}: gives a table the column types that a new table would have. */
@Command(
        name = "rewrite",
        description = {
            "Replaces the columns that have wrong types and re-creates all rows from the topic, in one commit."
                    + " Rows whose records the topic has deleted are kept. Publishing continues during the rewrite."
                    + " --column-types adds to the types that are declared for the table.",
            "Preview the effect with --dry-run first. If the command is stopped or killed, the table is unchanged."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class RewriteCommand implements Callable<Integer> {
    private static final int STOPPED = 1;

    @Mixin
    CommandOutput print;

    @Mixin
    TopicOptions topic;

    @ArgGroup
    @Nullable
    TableLocationOptions location;

    @Option(
            names = "--table",
            paramLabel = "NAMESPACE.NAME",
            description = "With --warehouse, the table name (default: the topic's default table name).")
    @Nullable
    String table;

    @Mixin
    RowOptions rows;

    @Option(names = "--dry-run", description = "Show the effect without changing anything.")
    boolean isDryRun;

    @Option(
            names = "--accept-dead-letters",
            description = "Continue even if records that are currently rows would become dead letters.")
    boolean acceptsDeadLetters;

    @Option(
            names = "--accept-loss",
            description = "In an upsert table, discard the rows whose key cannot be converted and whose records the"
                    + " topic has deleted, and let outdated rows return.")
    boolean acceptsLoss;

    @Option(names = "--include-skipped", description = "Continue even if skipped records would become rows.")
    boolean includesSkipped;

    @SuppressWarnings("NullAway.Init")
    RewriteCommand() {}

    @Override
    public Integer call() {
        Path directory = location == null ? null : location.warehouse;
        if (directory != null) {
            TableName name = table == null ? TableName.ofTopic(topic.topic) : TableName.parse(table);
            try (Warehouse warehouse = Warehouse.open(directory)) {
                return run(warehouse, name, rows.settings(), RegistryOptions::requireUrl);
            }
        }
        Map<String, String> options = rows.settings();
        String types = options.remove(RowSettings.COLUMN_TYPES);
        if (table != null || !options.equals(rows.registry.settings())) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The cluster's tables are rewritten with the configuration of their topic; change that with"
                            + " kafka-configs.sh, or add --warehouse for a table of freshet table publish");
        }
        TopicTable source;
        try (TopicTables topics = new TopicTables(topic.settings())) {
            source = topics.get(topic.topic);
            if (!isDryRun) {
                topics.requireLevel(topic.topic, FreshetVersion.TYPE_MAPPING, "Rewriting a table");
            }
        }
        source = TopicRepair.withRegistry(source, rows.registry.settings());
        TableName name = TopicRepair.settings(source).table();
        HttpAuthenticationOptions authentication = HttpAuthenticationOptions.of(topic.client.file);
        ClusterRegistry builtIn = new ClusterRegistry(TableLocationOptions.address(location), authentication);
        try (Warehouse warehouse = TableLocationOptions.open(location, authentication)) {
            return run(
                    warehouse.forTopic(source),
                    name,
                    types == null ? source.settings() : withTypes(source, types),
                    settings -> builtIn.addTo(settings, topic.settings()));
        }
    }

    /** The table stores these declarations. The topic's setting is applied after them, so it must not contradict them. */
    private static Map<String, String> withTypes(TopicTable source, String types) {
        Map<String, String> all = new HashMap<>(source.settings());
        all.put(RowSettings.COLUMN_TYPES, types);
        DeclaredTypes added = RowSettings.of(all).columnTypes().orElse(null);
        DeclaredTypes setting =
                TopicRepair.settings(source).rows().columnTypes().orElse(null);
        if (added == null) {
            return source.settings();
        }
        if (setting != null && setting.conflictsWith(added)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "--column-types contradicts the topic's " + RowSettings.COLUMN_TYPES + "=" + setting
                            + "; change that setting with kafka-configs.sh, and run the command without the option");
        }
        all.put(RowSettings.COLUMN_TYPES, (setting == null ? added : setting.with(added)).text());
        return all;
    }

    private int run(
            Warehouse warehouse,
            TableName name,
            Map<String, String> settings,
            UnaryOperator<PublishSettings> withRegistry) {
        Rewrite rewrite = new Rewrite(warehouse, topic.topic, name, settings, Randomness.secure(), withRegistry);
        Rewrite.Accepted accepted = new Rewrite.Accepted(acceptsDeadLetters, acceptsLoss, includesSkipped);
        try (StopSignal stop = StopSignal.listen();
                TopicLog log = ConsumerLog.open(topic.topic, topic.settings())) {
            Optional<?> result = isDryRun
                    ? rewrite.plan(log, stop::isGiven).map(plan -> print(name, plan))
                    : Warehouse.changing(() -> rewrite.run(log, accepted, stop::isGiven, print::progress))
                            .map(done -> print(name, done));
            result.ifPresentOrElse(print::json, () -> print.progress("Stopped. The table is unchanged"));
            return result.isPresent() ? 0 : STOPPED;
        }
    }

    private Rewrite.Plan print(TableName name, Rewrite.Plan plan) {
        printColumns(plan.columns());
        print.text(
                "%s: %d records would be converted again; %d rows whose records the topic has deleted would be kept",
                name, plan.records(), plan.keptRows());
        if (plan.skipped() > 0) {
            print.text("%d skipped offsets would be read again", plan.skipped());
        }
        print.text("Nothing was changed. Omit --dry-run to apply the change");
        return plan;
    }

    private Rewrite.Done print(TableName name, Rewrite.Done done) {
        printColumns(done.columns());
        print.text(
                "Rewrote %s: %d rows, of which %d were kept from deleted records; %d dead letters",
                name, done.rows(), done.keptRows(), done.deadLetters());
        if (!done.oldColumns().isEmpty()) {
            print.text("Values that could not be converted exactly are in %s", String.join(", ", done.oldColumns()));
        }
        if (done.discardedRows() > 0) {
            print.text("%d rows were discarded because their keys could not be converted", done.discardedRows());
        }
        return done;
    }

    private void printColumns(List<WrongColumn> columns) {
        if (columns.isEmpty()) {
            print.text("No column has a wrong type");
        } else {
            print.table(InfoCommand.columns(columns));
        }
    }
}
