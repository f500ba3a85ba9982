// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.batch.Round;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.ProgressChange;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.rows.OffsetSet;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.rows.RowRemoval;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.topic.TopicLog;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** One attempt of a backfill: new rows in files of their own, and then the commit that puts them in the place of the old ones. */
final class Replacement {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final String REMOVED =
            "The row or dead letter was erased or has expired. To restore it, add --restore-erased";

    private final Table table;
    private final DeadLetters letters;
    private final Corrector corrector;
    private final TablePosition planned;
    private final Map<Integer, Counted> ranges;
    private final String commitId;
    private final String filesId;
    private final Round round;
    private final Map<Integer, OffsetSet> seen = new HashMap<>();
    private final Map<Integer, ProgressChange> kept = new HashMap<>();
    private long replacedRows;
    private long omitted;

    /**
     * A range of one partition.
     *
     * @param from what was counted up to its beginning, and {@code to}, up to its end
     * @param logStart the first offset that the topic still has
     */
    record Counted(PartitionProgress from, PartitionProgress to, long logStart) {
        boolean contains(long offset) {
            return offset >= from.next() && offset < to.next();
        }

        ProgressChange counted() {
            return ProgressChange.between(from, to);
        }
    }

    Replacement(
            Table table,
            DeadLetters letters,
            RowSettings settings,
            Corrector corrector,
            TablePosition planned,
            Map<Integer, Counted> ranges,
            String commitId,
            int attempt) {
        this.table = table;
        this.letters = letters;
        this.corrector = corrector;
        this.planned = planned;
        this.ranges = ranges;
        this.commitId = commitId;
        filesId = commitId + "-" + attempt;
        Decoders decoders = Decoders.of(table, settings, () -> false);
        round = new Round(table, settings, decoders, letters, filesId, Map.of());
    }

    /** Turns the records that make the writer fail into dead letters, at twice the cost. */
    void screen() {
        round.screen();
    }

    /** Reads the range, except for the {@code removed} records; false if {@code isStopped} ended it. */
    boolean read(
            TopicLog log, RemovedRecords removed, BooleanSupplier isStopped, Consumer<Backfill.Progress> listener) {
        Map<Integer, Long> starts = new HashMap<>();
        ranges.forEach((partition, range) -> starts.put(partition, range.logStart()));
        long all = ranges.values().stream()
                .mapToLong(range -> range.to().next() - range.logStart())
                .sum();
        log.seek(starts);
        long done = 0;
        while (done < all) {
            if (isStopped.getAsBoolean()) {
                return false;
            }
            var records = log.poll(POLL).stream().filter(this::isNew).toList();
            var wanted =
                    records.stream().filter(record -> !removed.omits(record)).toList();
            omitted += records.size() - wanted.size();
            round.add(wanted);
            done = 0;
            for (Map.Entry<Integer, Counted> range : ranges.entrySet()) {
                long position = Math.min(
                        log.position(range.getKey()), range.getValue().to().next());
                done += Math.max(0, position - range.getValue().logStart());
            }
            listener.accept(new Backfill.Progress(done, all));
        }
        return true;
    }

    private boolean isNew(ConsumerRecord<byte @Nullable [], byte @Nullable []> record) {
        Counted range = ranges.get(record.partition());
        return range != null
                && range.contains(record.offset())
                && seen.computeIfAbsent(record.partition(), ignored -> new OffsetSet())
                        .add(record.offset());
    }

    private boolean isReplaced(RowPlace place) {
        Counted range = ranges.get(place.partition());
        OffsetSet offsets = seen.get(place.partition());
        return range != null && range.contains(place.offset()) && offsets != null && offsets.contains(place.offset());
    }

    /** Replaces the old rows; empty if others have changed the table in another way than publishers do: then it is to begin again. */
    Optional<Backfill.Done> commit(Claim claim, boolean acceptsDeadLetters) {
        if (!acceptsDeadLetters) {
            requireNoMoreDeadLetters();
        }
        Optional<String> newLetters = round.finishLetters();
        TableChange rows = round.finish();
        TablePosition now = corrector.begin();
        if (!Correction.isPublishingOnly(table, planned)) {
            return Optional.empty();
        }
        RowRemoval removal = new RowRemoval(table, filesId + "-kept");
        removal.run(lowest(), highest(), this::isReplaced, this::keep);
        Optional<String> withdrawn = withdraw();
        Map<Integer, Correction.Range> corrections = corrections();
        List<DataFile> added = new ArrayList<>(rows.added());
        added.addAll(removal.kept());
        TableChange change = TableChange.correcting(
                rows.columns(),
                added,
                removal.removed(),
                new Correction(corrections, now.snapshotId(), Optional.of(claim)));
        return corrector.commit(commitId, now, change, newLetters, withdrawn).map(after -> report(corrections));
    }

    /** The table may have changed since the rows were made, and then it would lose them all. */
    private void requireNoMoreDeadLetters() {
        long before = ranges.values().stream()
                .mapToLong(range -> range.counted().deadLetters())
                .sum();
        long after = round.added().values().stream()
                .mapToLong(ProgressChange::deadLetters)
                .sum();
        if (after > before) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    (after - before)
                            + " records that are currently rows or skipped would become dead letters, so nothing was "
                            + "changed. "
                            + round.firstReason()
                            + ". Fix the table or the topic configuration first, or confirm with "
                            + "--accept-dead-letters");
        }
    }

    private long lowest() {
        return ranges.values().stream()
                .mapToLong(range -> range.from().next())
                .min()
                .orElse(0);
    }

    private long highest() {
        return ranges.values().stream()
                .mapToLong(range -> range.to().next())
                .max()
                .orElse(0);
    }

    /** Rows in the range whose records the topic has no more stay. */
    private void keep(RowPlace place, long digest) {
        Counted range = ranges.get(place.partition());
        if (range != null && range.contains(place.offset())) {
            kept.merge(place.partition(), new ProgressChange(1, digest, 0, 0, 0, 0, 0), ProgressChange::plus);
        }
    }

    /** Letters of records that were read again. The others in the range stay. */
    private Optional<String> withdraw() {
        Set<RowPlace> gone = new HashSet<>();
        letters.table().ifPresent(found -> {
            found.refresh();
            DeadLetterFilter.ALL.read(found, "", letter -> {
                RowPlace place = letter.place();
                Counted range = ranges.get(place.partition());
                if (isReplaced(place)) {
                    gone.add(place);
                } else if (range != null && range.contains(place.offset())) {
                    kept.merge(
                            place.partition(),
                            new ProgressChange(0, 0, 0, 1, letter.digest(), 0, 0),
                            ProgressChange::plus);
                }
            });
        });
        return gone.isEmpty() ? Optional.empty() : Optional.of(letters.withdraw(filesId, gone));
    }

    private Map<Integer, Correction.Range> corrections() {
        Map<Integer, ProgressChange> added = round.added();
        Map<Integer, Correction.Range> corrections = new TreeMap<>();
        ranges.forEach((partition, range) -> {
            ProgressChange before = range.counted();
            ProgressChange stays = kept.getOrDefault(partition, ProgressChange.NONE);
            ProgressChange after =
                    added.getOrDefault(partition, ProgressChange.NONE).plus(stays);
            // Negative if the topic has restored records that were lost.
            long missing = Math.max(-before.lost(), before.countRecords() - after.countRecords());
            // Erased and expired records are among the skipped ones.
            long stillSkipped = Math.max(0, Math.min(missing, before.skipped() - after.skipped()));
            corrections.put(
                    partition,
                    new Correction.Range(
                            range.from().next(),
                            range.to().next(),
                            new ProgressChange(
                                    after.rows() - before.rows(),
                                    after.digest() - before.digest(),
                                    missing - stillSkipped,
                                    after.deadLetters() - before.deadLetters(),
                                    after.deadLetterDigest() - before.deadLetterDigest(),
                                    after.skipped() + stillSkipped - before.skipped(),
                                    before.deadLetters() - stays.deadLetters())));
            replacedRows += before.rows() - stays.rows();
        });
        return corrections;
    }

    private Backfill.Done report(Map<Integer, Correction.Range> corrections) {
        Map<Integer, OffsetRange> replaced = new TreeMap<>();
        long lost = 0;
        for (Map.Entry<Integer, Correction.Range> one : corrections.entrySet()) {
            replaced.put(
                    one.getKey(),
                    new OffsetRange(one.getValue().from(), one.getValue().to()));
            lost += Math.max(0, one.getValue().change().lost());
        }
        ProgressChange all = round.added().values().stream().reduce(ProgressChange.NONE, ProgressChange::plus);
        return new Backfill.Done(
                replaced,
                all.rows(),
                replacedRows,
                all.deadLetters(),
                all.skipped(),
                lost,
                omitted == 0 ? Map.of() : Map.of(REMOVED, omitted));
    }
}
