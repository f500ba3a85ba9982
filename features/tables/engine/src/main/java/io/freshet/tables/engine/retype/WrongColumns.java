// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.retype;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tables.api.WrongColumn;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the columns that a rewrite would change. Only the publisher can reach the schema registry, so it decodes a sample of the topic once
 * for each schema of the table, and stores the result in a table property.
 */
public final class WrongColumns {
    private static final Logger LOG = LoggerFactory.getLogger(WrongColumns.class);
    private static final String PROPERTY = "freshet.wrong-columns";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int SAMPLE_PARTITIONS = 4;
    private static final int SAMPLE_RECORDS = 50;
    private static final int MAX_POLLS = 25;
    private static final Duration POLL = Duration.ofMillis(200);

    private WrongColumns() {}

    /** @param schemaId and {@code declarations} are those of the table when the sample was taken */
    record Findings(int schemaId, String declarations, List<WrongColumn> columns) {}

    /** Reads only the table's metadata. */
    public static List<WrongColumn> of(Table table, RowSettings settings) {
        Map<String, WrongColumn> wrong = new TreeMap<>();
        current(table, settings).forEach(column -> wrong.put(column.column(), column));
        declared(table, settings).forEach(change -> wrong.put(change.name(), change.describe()));
        return List.copyOf(wrong.values());
    }

    /** The columns that contradict {@code table.column.types}. */
    public static List<ColumnChange> declared(Table table, RowSettings settings) {
        List<ColumnChange> changes = new ArrayList<>();
        settings.declarations(table)
                .conflicts(table)
                .forEach((name, type) ->
                        changes.add(new ColumnChange(table.schema().findField(name), name, type)));
        if (!changes.isEmpty()) {
            // The formats raw and string have fixed columns.
            RowLayout layout = RowLayout.of(table);
            changes.removeIf(change ->
                    !(layout.isKey(change.name().split("\\.", -1)[0]) ? layout.key() : layout.value()).hasColumns());
        }
        return changes;
    }

    /** The findings that still apply. They outlive the records that showed them. */
    private static List<WrongColumn> current(Table table, RowSettings settings) {
        boolean isOld = TypeMapping.of(table) == TypeMapping.V1;
        return read(table, settings).map(Findings::columns).orElse(List.of()).stream()
                .filter(column -> isOld || !column.rightType().equals(WrongColumn.NO_TYPE))
                .filter(column -> {
                    Type type = table.schema().findType(column.column());
                    return type == null
                            ? isWaiting(table)
                            : ColumnChange.describe(type).equals(column.presentType());
                })
                .toList();
    }

    /** A table that is partitioned by a column of the wrong type is paused before it gets its first row, and its columns. */
    private static boolean isWaiting(Table table) {
        Snapshot snapshot = table.currentSnapshot();
        return TypeMapping.of(table) == TypeMapping.V1
                && (snapshot == null || "0".equals(snapshot.summary().get(SnapshotSummary.TOTAL_RECORDS_PROP)));
    }

    private static Optional<Findings> read(Table table, RowSettings settings) {
        try {
            String text = table.properties().get(PROPERTY);
            Findings found = text == null ? null : JSON.readValue(text, Findings.class);
            String declarations = settings.declarations(table).text();
            return Optional.ofNullable(found).filter(findings -> declarations.equals(findings.declarations()));
        } catch (JsonProcessingException e) {
            return Optional.empty(); // the next check replaces it
        }
    }

    /** Takes a sample if the table may have wrong columns and its schema has changed. A failure is only logged. */
    public static void check(Table table, TopicLog log, RowSettings settings) {
        int schemaId = table.schema().schemaId();
        if (!ColumnSurvey.hasOldMapping(table)
                || read(table, settings)
                        .filter(found -> found.schemaId() == schemaId)
                        .isPresent()) {
            return;
        }
        try {
            RowLayout layout = RowLayout.of(table);
            if (!layout.key().hasColumns() && !layout.value().hasColumns()) {
                return;
            }
            ColumnSurvey survey = ColumnSurvey.ofSample(table, settings);
            boolean hasRecords = sample(log, survey, true);
            if (hasRecords) {
                sample(log, survey, false);
                store(table, settings, schemaId, isWaiting(table) ? survey.expectedChanges() : survey.changes(table));
            }
        } catch (RuntimeException | JsonProcessingException e) {
            LOG.debug("Failed to check the column types of {}; the next publishing round retries", table.name(), e);
        }
    }

    private static void store(Table table, RowSettings settings, int schemaId, List<ColumnChange> changes)
            throws JsonProcessingException {
        Map<String, WrongColumn> wrong = new TreeMap<>();
        current(table, settings).forEach(column -> wrong.put(column.column(), column));
        changes.forEach(change -> wrong.put(change.name(), change.describe()));
        table.updateProperties()
                .set(
                        PROPERTY,
                        JSON.writeValueAsString(new Findings(
                                schemaId, settings.declarations(table).text(), List.copyOf(wrong.values()))))
                .commit();
        if (!wrong.isEmpty()) {
            LOG.warn(
                    "The columns {} of {} have other types than in a new table; see freshet table rewrite --dry-run",
                    wrong.keySet(),
                    table.name());
        }
    }

    /** Adds the first or last records of the largest partitions; returns whether there were any. */
    private static boolean sample(TopicLog log, ColumnSurvey survey, boolean isFirst) {
        Map<Integer, Long> starts = new HashMap<>();
        Map<Integer, Long> ends = new HashMap<>();
        log.ranges().entrySet().stream()
                .filter(one -> one.getValue().start() < one.getValue().end())
                .sorted(Comparator.comparingLong(
                        one -> one.getValue().start() - one.getValue().end()))
                .limit(SAMPLE_PARTITIONS)
                .forEach(one -> {
                    OffsetRange range = one.getValue();
                    long start = isFirst ? range.start() : Math.max(range.start(), range.end() - SAMPLE_RECORDS);
                    starts.put(one.getKey(), start);
                    ends.put(one.getKey(), range.end());
                });
        int records = 0;
        if (!starts.isEmpty()) {
            log.seek(starts);
        }
        int wanted = SAMPLE_RECORDS * starts.size();
        for (int poll = 0; poll < MAX_POLLS && records < wanted && !isAt(log, ends); poll++) {
            var some = log.poll(POLL).stream().limit(wanted - records).toList();
            survey.add(some);
            records += some.size();
        }
        return records > 0;
    }

    private static boolean isAt(TopicLog log, Map<Integer, Long> ends) {
        return ends.entrySet().stream().allMatch(end -> log.position(end.getKey()) >= end.getValue());
    }
}
