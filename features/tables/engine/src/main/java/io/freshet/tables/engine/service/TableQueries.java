// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.tables.api.TableProblem;
import io.freshet.tables.api.TableProblems;
import io.freshet.tables.api.TableState;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.CatalogErrors;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.columns.MismatchPolicy;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.maintenance.Erasure;
import io.freshet.tables.engine.retype.MismatchAdvice;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.shape.UnknownFields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;

/** Reads status information from tables. Blocking and thread-safe. */
final class TableQueries {
    private final Warehouse warehouse;
    private final TableProblems problems;

    TableQueries(Warehouse warehouse, TableProblems problems) {
        this.warehouse = warehouse;
        this.problems = problems;
    }

    Map<Integer, Long> publishedOffsets(TopicTable topic) {
        return offsets(
                topic,
                warehouse.findOwned(TopicSettings.of(topic).table(), topic).flatMap(CommitStream::recorded));
    }

    private static Map<Integer, Long> offsets(TopicTable topic, Optional<StreamHead> recorded) {
        Map<Integer, Long> next = new HashMap<>();
        recorded.filter(head -> head.topicId().equals(topic.topicId()))
                .ifPresent(head ->
                        head.partitions().forEach((partition, progress) -> next.put(partition, progress.next())));
        return next;
    }

    /** The state according to the table's metadata alone. A failure is part of the result, so that it does not hide other tables. */
    TableState state(TopicTable topic) {
        try {
            return read(topic);
        } catch (RuntimeException e) {
            return unreadable(topic, String.valueOf(CatalogErrors.of(e).getMessage()));
        }
    }

    static TableState unreadable(TopicTable topic, String cause) {
        return TableState.unreadable(
                topic, "This broker cannot read " + topic.tableName() + ": " + TopicSettings.inSettings(cause));
    }

    /** Adds what publishers and operators have reported, which needs only the metadata quorum. */
    List<TableState> withProblems(List<TopicTable> topics, List<TableState> states) {
        Map<String, TableProblem> reported = problems.all();
        return IntStream.range(0, topics.size())
                .mapToObj(i -> problem(topics.get(i), reported)
                        .map(states.get(i)::with)
                        .orElse(states.get(i)))
                .toList();
    }

    private TableState read(TopicTable topic) {
        TableName name = TopicSettings.of(topic).table();
        Optional<Table> table = warehouse.findOwned(name, topic);
        Optional<StreamHead> head = table.flatMap(CommitStream::recorded);
        long letters = head.map(new DeadLetters(Tables.letters(warehouse, name))::remaining)
                .orElse(0L);
        RowSettings rows = TopicSettings.of(topic).rows();
        String command = TableInspector.rewriteCommand(topic, rows);
        String incomplete = Stream.concat(
                        letters > 0
                                ? Stream.of(incomplete(letters, command)
                                        + table.map(TableQueries::policyAdvice).orElse(""))
                                : Stream.empty(),
                        table.flatMap(found -> MismatchAdvice.of(found, rows, command)).stream())
                .collect(Collectors.joining(". "));
        String reason = table.flatMap(found -> UnknownFields.of(found, rows))
                .map(unknown -> unknown + "." + (incomplete.isEmpty() ? "" : " " + incomplete))
                .orElse(incomplete);
        return new TableState(
                topic.topic(),
                name.toString(),
                table.map(Table::location).orElse(""),
                !incomplete.isEmpty() ? "incomplete" : head.isPresent() ? "published" : "new",
                Stream.of(reason, table.map(Erasure::obstacle).orElse(""))
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining(". ")),
                head.map(TableQueries::rows).orElse(0L),
                table.map(Table::currentSnapshot).map(Snapshot::timestampMillis).orElse(0L),
                offsets(topic, head));
    }

    private static String incomplete(long letters, String rewriteCommand) {
        return (letters == 1 ? "1 record is a dead letter" : letters + " records are dead letters")
                + ". freshet table dlq list shows the reasons, dlq replay retries the records, and dlq discard removes them."
                + " If the type of a column has changed in their schema, run: "
                + rewriteCommand;
    }

    private static String policyAdvice(Table table) {
        return RowLayout.of(table).value() == ColumnFormat.json && MismatchPolicy.of(table) == MismatchPolicy.reject
                ? ". To accept all valid JSON, set " + MismatchPolicy.SETTING + "=keep before the replay"
                : "";
    }

    private static Optional<TableProblem> problem(TopicTable topic, Map<String, TableProblem> reported) {
        String byOperator = TopicSettings.pause(topic);
        return byOperator.isEmpty()
                ? Optional.ofNullable(reported.get(topic.topicId()))
                : Optional.of(new TableProblem(
                        true,
                        "Paused by an operator " + byOperator + ". To resume, run freshet table resume --topic "
                                + topic.topic()));
    }

    private static long rows(StreamHead head) {
        return head.partitions().values().stream()
                .mapToLong(PartitionProgress::rows)
                .sum();
    }
}
