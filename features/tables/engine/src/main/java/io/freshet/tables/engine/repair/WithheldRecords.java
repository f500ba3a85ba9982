// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.columns.Arrangement;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.commit.Erasures;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.formats.ConvertedRecord;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.RowConverter;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.KeyGroups;
import io.freshet.tables.engine.rows.OffsetRuns;
import io.freshet.tables.engine.rows.Origin;
import io.freshet.tables.engine.rows.RowChange;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.settings.Envelope;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.topic.TopicLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Table;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link RemovedRecords} that a seek moves the table back over. The seek deletes the other rows too, so the table must list these
 * records for its publishers. Used by one thread, once.
 */
final class WithheldRecords {
    private static final int MAX_KEYS_IN_MEMORY = 200_000;

    /** The kinds of writes: a complete row, and one that takes values from the previous row. */
    private static final int ROW = 0;

    private static final int UPDATE = 1;

    private final Table table;
    private final RowSettings settings;
    private final RemovedRecords removed;
    private final RecordSet found = new RecordSet();
    private boolean hasKeyChanges;

    private WithheldRecords(Table table, RowSettings settings, RemovedRecords removed) {
        this.table = table;
        this.settings = settings;
        this.removed = removed;
    }

    /**
     * The change of the table's properties for a seek to {@code starts}. INVALID if the records cannot be listed.
     *
     * @param position the latest result of {@link Corrector#begin}
     */
    static Map<String, String> properties(
            Corrector corrector,
            TablePosition position,
            RowSettings settings,
            TopicLog log,
            Map<Integer, Long> starts) {
        Table table = corrector.table();
        Map<Integer, PartitionProgress> published =
                position.head().orElseThrow().partitions();
        OffsetRuns offsets = Erasures.withheld(table)
                .from(partition -> published
                        .getOrDefault(partition, PartitionProgress.at(0))
                        .next());
        if (!Erasures.of(table).coversNothing()) {
            RemovedRecords removed = RemovedRecords.of(corrector, position, Collections.min(starts.values()));
            Map<Integer, PartitionProgress> ends = new HashMap<>();
            published.forEach((partition, now) ->
                    ends.put(partition, PartitionProgress.at(0).skippingTo(now.next())));
            offsets = offsets.plus(
                    new WithheldRecords(table, settings, removed).find(new PublishedLog(log, ends), starts));
        }
        if (!offsets.isExact()) {
            throw rejected("they are in more than " + OffsetRuns.MAX_RUNS + " ranges of offsets");
        }
        return Erasures.withholding(table, offsets);
    }

    private static FreshetException rejected(String reason) {
        return new FreshetException(
                ErrorKind.INVALID,
                "The seek would publish erased or expired rows again, and cannot omit them because " + reason
                        + ". Nothing was changed. Seek to a later offset, or use freshet table backfill or rewrite");
    }

    private OffsetRuns find(PublishedLog log, Map<Integer, Long> starts) {
        if (!KeyColumns.of(table).isPresent()) {
            log.readFrom(starts, (_, _) -> {}, () -> false, this::withoutOmitted);
            return found.runs();
        }
        RowConverter converter = new RowConverter(
                new GrowingTable(table, Arrangement.NONE),
                Decoders.of(table, settings, () -> true),
                settings.envelope() == Envelope.debezium);
        try (KeyGroups keys = new KeyGroups(MAX_KEYS_IN_MEMORY)) {
            log.readFrom(
                    starts,
                    (_, _) -> {},
                    () -> false,
                    records -> converter.convert(withoutOmitted(records)).forEach(converted -> add(keys, converted)));
            keys.<List<KeyGroups.Entry>>fold(ArrayList::new, List::add, (_, writes) -> withholdVersions(writes));
        }
        if (hasKeyChanges && found.size() > 0) {
            throw rejected("the topic has events that change a row's key");
        }
        return found.runs();
    }

    private List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> withoutOmitted(
            List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        records.stream().filter(removed::omits).map(KeyHistory::place).forEach(found::add);
        return records.stream().filter(record -> !removed.omits(record)).toList();
    }

    private void add(KeyGroups keys, ConvertedRecord converted) {
        if (converted.change() instanceof RowChange.Write write) {
            hasKeyChanges |= write.oldKey() != null;
            keys.add(KeyGroups.Entry.of(write.key(), write.unchanged() == null ? ROW : UPDATE, write.origin()));
        } else if (!converted.isFitting() && removed.mayHaveBeenRemoved(converted.record())) {
            found.add(KeyHistory.place(converted.record()));
        }
    }

    /** Withholds a removed row with its earlier versions, unless the key's present row may need their values. */
    private void withholdVersions(List<KeyGroups.Entry> writes) {
        List<Origin> origins = writes.stream().map(KeyGroups.Entry::origin).toList();
        Optional<Origin> last =
                origins.stream().filter(removed::wasRow).reduce((one, other) -> other.isBefore(one) ? one : other);
        boolean isNeeded = writes.stream().anyMatch(write -> write.kind() == UPDATE)
                && !origins.stream().allMatch(this::isAbsent);
        if (last.isPresent() && !isNeeded) {
            origins.stream()
                    .filter(origin -> !last.get().isBefore(origin) && isAbsent(origin))
                    .forEach(origin -> found.add(new RowPlace(origin.partition(), origin.offset())));
        }
    }

    private boolean isAbsent(Origin origin) {
        return removed.isAbsent(origin.partition(), origin.offset());
    }
}
