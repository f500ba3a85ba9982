// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.commit.CommitPriority;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.DraftTable;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.RewriteCommit;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.commit.UpsertEffects;
import io.freshet.tables.engine.deadletters.DeadLetter;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.index.KeyIndexes;
import io.freshet.tables.engine.rows.Origin;
import io.freshet.tables.engine.rows.RowKeys;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.rows.Truncation;
import io.freshet.tables.engine.settings.Envelope;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.topic.TopicLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.Transaction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to backfill an upsert table or to replay its dead letters. It takes the keys of the selected records, reads the topic up to
 * the table's offsets for later changes of those keys, and commits the latest state of each at exactly those offsets. Used by one thread.
 */
final class UpsertRepair implements AutoCloseable {
    private static final int COMMITS = 20;
    private static final int LETTERS_AT_A_TIME = 500;
    private static final long LETTER_BYTES_AT_A_TIME = 4 << 20;

    private final Table table;
    private final DeadLetters letters;
    private final RowSettings settings;
    private final Corrector corrector;
    private final TopicLog log;
    private final RemovedRecords removed;
    private final BooleanSupplier isStopped;
    private final String commitId;
    private final String filesId;
    private final TableMetadata planned;
    private final KeySpill spill = new KeySpill();
    private final KeyHistory history;
    private final RepairedRanges ranges;
    private final UpsertCounts counts;
    /** The selected dead letters whose records the topic still has. */
    private final RecordSet retained = new RecordSet();

    private TablePosition position;
    private long recordsRead;
    private long oldestSelectedMs = Long.MAX_VALUE;

    /** @param position the latest result of {@link Corrector#begin} */
    UpsertRepair(
            Corrector corrector,
            TablePosition position,
            RemovedRecords removed,
            RowSettings settings,
            TopicLog log,
            BooleanSupplier isStopped,
            String commitId,
            int attempt) {
        this.corrector = corrector;
        this.position = position;
        this.settings = settings;
        this.log = log;
        this.removed = removed;
        this.isStopped = isStopped;
        this.commitId = commitId;
        table = corrector.table();
        letters = corrector.letters();
        filesId = commitId + "-" + attempt;
        planned = TopicBinding.metadata(table);
        history = new KeyHistory(table, settings, spill, head().partitions().size(), log.isCompacted());
        ranges = new RepairedRanges(spill, head().topic(), filesId);
        counts = new UpsertCounts(letters, head());
    }

    private StreamHead head() {
        return position.head().orElseThrow();
    }

    /** Empty if it was stopped, or if others have changed the table in another way than publishers do. */
    Optional<UpsertCounts.Result> replay(DeadLetterFilter filter) {
        if (!RowKeys.of(table).exists()) {
            select(filter); // letters have no order, and a delete has no key until a write has added the key columns
        }
        Map<Integer, Long> starts = select(filter);
        if (!counts.hasSelected()) {
            return Optional.of(counts.result(List.of()));
        }
        otherStarts().forEach((partition, start) -> starts.merge(partition, start, Math::min));
        return follow(starts, progress -> {}) ? commit(Optional.empty()) : Optional.empty();
    }

    /** Returns the offset of the first selected dead letter of each partition. */
    private Map<Integer, Long> select(DeadLetterFilter filter) {
        List<DeadLetter> some = new ArrayList<>();
        Map<Integer, Long> starts = new HashMap<>();
        long[] bytes = new long[1];
        letters.table()
                .ifPresent(found -> filter.read(found, head().topic(), letter -> {
                    RowPlace place = letter.place();
                    if (place.offset() < progress(place.partition()).next()) {
                        starts.merge(place.partition(), place.offset(), Math::min);
                        some.add(letter);
                        bytes[0] += letter.record().serializedKeySize()
                                + (long) letter.record().serializedValueSize();
                    }
                    if (some.size() == LETTERS_AT_A_TIME || bytes[0] >= LETTER_BYTES_AT_A_TIME) {
                        selectLetters(some);
                        some.clear();
                        bytes[0] = 0;
                    }
                }));
        selectLetters(some);
        return starts;
    }

    private void selectLetters(List<DeadLetter> some) {
        select(LetterRecords.complete(some, () -> log, counts::selected).stream()
                .map(DeadLetter::record)
                .toList());
    }

    private void select(List<ConsumerRecord<byte @Nullable [], byte @Nullable []>> records) {
        records.stream()
                .filter(record -> record.timestamp() >= 0)
                .forEach(record -> oldestSelectedMs = Math.min(oldestSelectedMs, record.timestamp()));
        history.select(records, counts::isLetter, counts::selected);
    }

    /** Like {@link #replay}. */
    Optional<UpsertCounts.Result> backfill(
            Map<Integer, Replacement.Counted> selected, Claim claim, Consumer<Backfill.Progress> listener) {
        counts.backfill(selected);
        Map<Integer, Long> starts = new HashMap<>();
        Map<Integer, PartitionProgress> ends = new HashMap<>();
        long all = 0;
        for (Map.Entry<Integer, Replacement.Counted> range : selected.entrySet()) {
            starts.put(range.getKey(), range.getValue().logStart());
            ends.put(range.getKey(), range.getValue().to());
            all += progress(range.getKey()).next() - range.getValue().logStart();
        }
        long later = selected.entrySet().stream()
                .mapToLong(range ->
                        progress(range.getKey()).next() - range.getValue().to().next())
                .sum();
        long total = all;
        PublishedLog range = new PublishedLog(log, ends, removed::omits);
        boolean isRead = range.readFrom(starts, history::deletedBefore, isStopped, records -> {
            records.forEach(record -> retain(KeyHistory.place(record)));
            select(records);
            listener.accept(new Backfill.Progress(total - later - range.remaining(), total));
        });
        Map<Integer, Long> rest = otherStarts();
        ends.forEach((partition, end) -> rest.put(partition, end.next()));
        Consumer<Long> remaining =
                offsets -> listener.accept(new Backfill.Progress(total - Math.min(later, offsets), total));
        return isRead && follow(rest, remaining) ? commit(Optional.of(claim)) : Optional.empty();
    }

    private void retain(RowPlace place) {
        if (counts.isLetter(place)) {
            retained.add(place);
        }
    }

    /** Where later changes of the selected keys can begin in other partitions, if partitions were added. */
    private Map<Integer, Long> otherStarts() {
        return head().partitions().size() == 1 || oldestSelectedMs == Long.MAX_VALUE
                ? new HashMap<>()
                : new HashMap<>(log.offsetsAt(oldestSelectedMs));
    }

    private PartitionProgress progress(int partition) {
        return head().partitions().getOrDefault(partition, PartitionProgress.at(0));
    }

    /** Reads the later changes, and then the table's rows. */
    private boolean follow(Map<Integer, Long> starts, Consumer<Long> remaining) {
        if (!read(starts, (key, event) -> {}, remaining)) {
            return false;
        }
        history.readRows(origin -> counts.found(origin, history.isTruncated(origin)));
        counts.keepUnapplied(history.truncates());
        return true;
    }

    private boolean read(Map<Integer, Long> starts, BiConsumer<byte[], KeyEvent> listener, Consumer<Long> remaining) {
        PublishedLog published = new PublishedLog(log, head().partitions(), removed::omits);
        boolean isRead = published.readFrom(starts, history::deletedBefore, isStopped, records -> {
            records.forEach(record -> retain(KeyHistory.place(record)));
            recordsRead += records.size();
            history.follow(
                    records.stream()
                            .filter(record -> !counts.isLetter(KeyHistory.place(record)))
                            .toList(),
                    counts::unfit,
                    listener);
            remaining.accept(published.remaining());
        });
        counts.forEachUnreadable(history::unreadable);
        truncation().ifPresent(history::truncate);
        return isRead;
    }

    private Optional<Origin> truncation() {
        return Truncation.of(table, partition -> progress(partition).rows()).map(Truncation::origin);
    }

    private Optional<UpsertCounts.Result> commit(Optional<Claim> claim) {
        boolean mayBeInTable = false;
        // A request that has timed out can still reach the catalog.
        boolean mayArrive = false;
        try (KeyIndexes indexes = KeyIndexes.temporary()) {
            // The slow steps precede the first attempt, after which publishers wait.
            if (!write() || (hasKeyFiles() && !indexes.update(table, isStopped, progress -> {}))) {
                return Optional.empty();
            }
            for (int attempt = 0; attempt < COMMITS; attempt++) {
                if (!catchUp(corrector.begin()) || !write()) {
                    return Optional.empty();
                }
                UpsertCounts.Result result = counts.result(ranges.all());
                if (result.corrections().isEmpty()) {
                    return Optional.of(result);
                }
                Map<Integer, PartitionProgress> after = Correction.apply(result.corrections(), head().partitions());
                Optional<String> withdrawn = result.corrections().values().stream()
                                .anyMatch(range -> range.change().withdrawn() > 0)
                        ? Optional.of(letters.withdraw(filesId + "-" + attempt, result.withdrawn()))
                        : Optional.empty();
                mayBeInTable = true;
                if (corrector.commitAt(indexes, commitId, position, change(result, claim), withdrawn, after)) {
                    return Optional.of(result);
                }
                mayArrive |= corrector.lastFailure().isPresent();
                corrector.begin();
                if (Correction.isIn(table, commitId)) {
                    return Optional.of(result);
                }
                mayBeInTable = !TableTraits.of(table).hasHistory(); // another correction may have followed it
            }
            throw corrector
                    .lastFailure()
                    .orElseGet(() -> new FreshetException(
                            ErrorKind.UNAVAILABLE,
                            "The publisher of " + table.name() + " committed ahead of the repair " + COMMITS
                                    + " times; pause the table with freshet table pause, or select fewer records"));
        } finally {
            new CommitPriority(table).end();
            if (!mayBeInTable && !mayArrive) {
                ranges.all().forEach(RepairedKeys::discard);
            }
        }
    }

    private boolean hasKeyFiles() {
        return ranges.all().stream().anyMatch(keys -> !keys.deletes().isEmpty());
    }

    /** Adds what publishers have committed meanwhile; false if it was stopped, or if the repair must begin again. */
    private boolean catchUp(TablePosition now) {
        if (!Correction.isPublishingOnly(table, position) || !RewriteCommit.hasSameDefinition(table, planned)) {
            return false;
        }
        StreamHead before = head();
        position = now;
        if (before.partitions().equals(head().partitions())) {
            return true;
        }
        Map<Integer, Long> starts = new HashMap<>();
        head().partitions()
                .forEach((partition, progress) -> starts.put(
                        partition,
                        before.partitions()
                                .getOrDefault(partition, PartitionProgress.at(progress.start()))
                                .next()));
        counts.advance(head());
        long readBefore = recordsRead;
        Object version = history.version();
        boolean isRead = read(starts, this::published, offsets -> {});
        if (!version.equals(history.version())) {
            ranges.outdateAll();
        }
        // Records that the topic has removed right after they were published have changed unknown rows.
        return isRead && recordsRead - readBefore >= countRecords(head()) - countRecords(before);
    }

    private static long countRecords(StreamHead head) {
        return head.partitions().values().stream()
                .mapToLong(progress -> progress.rows() + progress.deadLetters() + progress.skipped())
                .sum();
    }

    private void published(byte[] key, KeyEvent event) {
        spill.setRow(key, event.kind().isDelete() ? null : new KeySpill.Row(event.origin(), 1));
        ranges.outdate(key);
    }

    private boolean write() {
        Table draft = DraftTable.copy(table).table();
        history.columns().ifPresent(change -> {
            Transaction transaction = draft.newTransaction();
            change.applyTo(transaction);
            transaction.commitTransaction();
        });
        return ranges.write(
                row -> new KeyOutcome(row, history::isTruncated, removed::wasRow, this::doubt),
                () -> new RepairedKeys(
                        draft, history.decoders(), settings.envelope() == Envelope.debezium, counts::isLetter),
                isStopped);
    }

    private String doubt(KeyEvent event) {
        return history.doubt(event, !counts.isLetter(event.place()) || retained.contains(event.place()));
    }

    private TableChange change(UpsertCounts.Result result, Optional<Claim> claim) {
        // A TRUNCATE that was rolled back must not become valid again because the counts grow.
        boolean isRolledBack = table.properties().containsKey(Truncation.PROPERTY)
                && truncation().isEmpty();
        return new TableChange(
                        history.columns(),
                        ranges.all().stream()
                                .flatMap(keys -> keys.rows().stream())
                                .toList(),
                        ranges.all().stream()
                                .flatMap(keys -> keys.deletes().stream())
                                .toList(),
                        List.of(),
                        Optional.of(new Correction(result.corrections(), null, claim)))
                .with(new UpsertEffects(false, Map.of(), isRolledBack ? Map.of(Truncation.PROPERTY, "") : Map.of()));
    }

    @Override
    public void close() {
        spill.close();
    }
}
