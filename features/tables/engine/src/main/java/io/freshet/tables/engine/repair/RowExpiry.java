// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.commit.CommitPriority;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.Erasures;
import io.freshet.tables.engine.commit.ForeignDeletes;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.commit.UpsertEffects;
import io.freshet.tables.engine.deadletters.DeadLetter;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.deadletters.DeadLetterTable;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.FileShape;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.OffsetRuns;
import io.freshet.tables.engine.rows.Origin;
import io.freshet.tables.engine.rows.RowDigest;
import io.freshet.tables.engine.rows.RowFiles;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.store.TableFiles;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the rows and dead letters whose record timestamps are older than {@code table.row.retention.ms}, and counts them as skipped. A file
 * that has only such rows is dropped. Another one is rewritten when its oldest row is overdue by a tenth of the retention, and so at most ten
 * times in that period. Publishers continue meanwhile. Used by one thread.
 */
public final class RowExpiry {
    private static final Logger LOG = LoggerFactory.getLogger(RowExpiry.class);

    /** The setting, for commands that do not read the topic's configuration. */
    private static final String PROPERTY = "freshet.row-retention-ms";

    private static final String TIMESTAMP = RowLayout.KAFKA + "." + RowLayout.TIMESTAMP;
    private static final int REWRITES_PER_RETENTION = 10;
    private static final long MICROS_PER_MS = 1_000;

    /** A commit restarts a running backfill or rewrite, and a killed one keeps its claim. */
    private static final Duration WAIT_FOR_REPAIR = Duration.ofDays(1);

    private static final int MAX_CONFLICTS = 4;
    private static final long BYTES_PER_COMMIT = 128L << 20;
    private static final int LETTERS_PER_COMMIT = 200_000;

    private final Table table;
    private final DeadLetters letters;
    private final Corrector corrector;
    private final Randomness randomness;
    private final long beforeMs;
    private final long overdueMs;
    private long expiredRows;

    private RowExpiry(Corrector corrector, Randomness randomness, long nowMs, long retentionMs) {
        this.corrector = corrector;
        this.randomness = randomness;
        table = corrector.table();
        letters = corrector.letters();
        beforeMs = Math.max(0, nowMs - retentionMs);
        overdueMs = Math.max(0, beforeMs - retentionMs / REWRITES_PER_RETENTION);
    }

    /** Stores the retention of {@code settings} in the table, if it has changed. */
    public static void configure(Table table, RowSettings settings) {
        Optional<String> wanted = settings.rowRetention().map(age -> Long.toString(age.toMillis()));
        if (!wanted.equals(Optional.ofNullable(table.properties().get(PROPERTY)))) {
            UpdateProperties update = table.updateProperties();
            wanted.ifPresentOrElse(text -> update.set(PROPERTY, text), () -> update.remove(PROPERTY));
            update.commit();
        }
    }

    /**
     * Records what other engines have erased, while their snapshots still show it, and then expires rows. Returns their number.
     *
     * @param expires false if the stored retention may be outdated
     */
    public static long run(
            Table table, DeadLetterTable letterTable, long nowMs, boolean expires, Randomness randomness) {
        Optional<StreamHead> head = CommitStream.recorded(table);
        DeadLetters letters = new DeadLetters(letterTable);
        long retentionMs = expires ? retentionMs(table) : -1;
        if (head.isEmpty()
                || (retentionMs < 0 && ForeignDeletes.of(table).isEmpty() && !letters.mayLackSome(head.get()))) {
            return 0;
        }
        if (!TableTraits.of(table).isSelfMaintained()) {
            TableFiles.requireExclusive(table);
        }
        Corrector corrector = new Corrector(table, letters, randomness);
        corrector.begin();
        if (retentionMs < 0) {
            return 0;
        }
        RowExpiry expiry = new RowExpiry(corrector, randomness, nowMs, retentionMs);
        expiry.run();
        return expiry.expiredRows;
    }

    /** Whether the table has stored a retention. */
    public static boolean isConfigured(Table table) {
        return retentionMs(table) >= 0;
    }

    private static long retentionMs(Table table) {
        String text = table.properties().getOrDefault(PROPERTY, "-1");
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table property " + PROPERTY + " is '" + text + "'; remove it, and set "
                            + RowSettings.ROW_RETENTION_MS + " on the topic",
                    e);
        }
    }

    private void run() {
        long waitedMs = Math.max(0, overdueMs - WAIT_FOR_REPAIR.toMillis());
        if (Claim.of(table).isPresent() && files(table, waitedMs).isEmpty() && !hasLetters(waitedMs)) {
            return;
        }
        CommitPriority priority = new CommitPriority(table);
        int conflicts = 0;
        while (conflicts < MAX_CONFLICTS) {
            TablePosition position = corrector.begin();
            Batch batch = new Batch(randomness.nextUuid().toString());
            if (!batch.collect(position.head().orElseThrow())) {
                return;
            }
            if (batch.commit(position)) {
                expiredRows += batch.rows;
            } else if (++conflicts < MAX_CONFLICTS) {
                priority.request(); // the publisher of an upsert table has deleted rows of the same files
            }
        }
        LOG.info(
                "Postponing the expiration of rows of {} after {} conflicts with other commits",
                table.name(),
                conflicts);
    }

    /** The files that may have rows from before {@code timestampMs}. */
    private static List<FileScanTask> files(Table table, long timestampMs) {
        return StoredPlaces.files(table.newScan()
                .includeColumnStats(List.of(TIMESTAMP))
                .filter(Expressions.lessThan(TIMESTAMP, timestampMs * MICROS_PER_MS)));
    }

    private boolean hasLetters(long timestampMs) {
        return letters.table()
                .filter(found -> !files(found, timestampMs).isEmpty())
                .isPresent();
    }

    private boolean isDue(FileScanTask file) {
        int id = table.schema().findField(TIMESTAMP).fieldId();
        OptionalLong oldestMs = boundMs(file.file().lowerBounds(), id);
        if (oldestMs.isPresent()) {
            return oldestMs.getAsLong() < overdueMs
                    || boundMs(file.file().upperBounds(), id).orElse(Long.MAX_VALUE) < beforeMs;
        }
        LongSummaryStatistics times = new LongSummaryStatistics();
        FileRows.read(table, file, table.schema().select(RowLayout.KAFKA), row -> {
            long timestampMs = Origin.of(row).timestampMs();
            times.accept(timestampMs < 0 ? Long.MAX_VALUE : timestampMs);
        });
        return times.getMin() < overdueMs || times.getMax() < beforeMs;
    }

    private static OptionalLong boundMs(@Nullable Map<Integer, ByteBuffer> bounds, int id) {
        ByteBuffer bound = bounds == null ? null : bounds.get(id);
        long micros = bound == null ? -1 : Conversions.<Long>fromByteBuffer(Types.TimestampType.withZone(), bound);
        return micros < 0 ? OptionalLong.empty() : OptionalLong.of(micros / MICROS_PER_MS);
    }

    /** What one commit removes. */
    private final class Batch {
        private final String commitId;
        private final boolean isUpsert = KeyColumns.of(table).isPresent();
        private final List<FileScanTask> due = new ArrayList<>();
        private final Set<RowPlace> withdrawn = new HashSet<>();
        private final Recount counts = new Recount();
        private long rows;

        Batch(String commitId) {
            this.commitId = commitId;
        }

        /** False if nothing is due. */
        boolean collect(StreamHead head) {
            long bytes = 0;
            for (FileScanTask file : files(table, beforeMs)) {
                if (bytes < BYTES_PER_COMMIT && isDue(file)) {
                    due.add(file);
                    bytes += file.file().fileSizeInBytes();
                }
            }
            if (hasLetters(overdueMs)) {
                DeadLetterFilter.ALL.read(letters.table().orElseThrow(), "", letter -> add(letter, head));
            }
            return !due.isEmpty() || !withdrawn.isEmpty();
        }

        private void add(DeadLetter letter, StreamHead head) {
            RowPlace place = letter.place();
            long next = head.partitions()
                    .getOrDefault(place.partition(), PartitionProgress.at(0))
                    .next();
            if (hasExpired(letter.record().timestamp())
                    && place.offset() < next
                    && withdrawn.size() < LETTERS_PER_COMMIT
                    && withdrawn.add(place)) {
                counts.skipLetter(letter);
            }
        }

        private boolean hasExpired(long timestampMs) {
            return timestampMs >= 0 && timestampMs < beforeMs;
        }

        /** False after a conflict. The files that it has written are then orphans. */
        boolean commit(TablePosition position) {
            OffsetRuns letterOffsets = new OffsetRuns();
            if (isUpsert) { // such a record must not be taken for the latest version of its key
                withdrawn.forEach(place -> letterOffsets.add(place.partition(), place.offset(), place.offset() + 1));
            }
            Erasures erasures = Erasures.of(table).expiring(beforeMs, letterOffsets);
            List<DataFile> kept = writeKeptRows();
            TableChange change = TableChange.correcting(
                            Optional.empty(),
                            kept,
                            due.stream().map(FileScanTask::file).toList(),
                            new Correction(counts.ranges(), position.snapshotId(), Optional.empty()))
                    .with(new UpsertEffects(false, Erasures.BARRIER, erasures.property()));
            Optional<String> letterList =
                    withdrawn.isEmpty() ? Optional.empty() : Optional.of(letters.withdraw(commitId, withdrawn));
            return corrector
                    .commit(commitId, position, change, Optional.empty(), letterList)
                    .isPresent();
        }

        /** A file that is dropped is read too, because its rows leave the table's digest. */
        private List<DataFile> writeKeptRows() {
            FileShape shape = FileShape.of(table);
            boolean hasFields = RowLayout.of(table).value().hasColumns();
            RowFiles kept = new RowFiles(commitId);
            FileRows.read(table, due, shape.schema(), row -> {
                if (!hasExpired(Origin.of(row).timestampMs())) {
                    kept.add(table, shape, row, 0);
                    return;
                }
                rows++;
                if (!isUpsert) {
                    counts.skipRow(RowPlace.of(row), RowDigest.of(row, hasFields));
                }
            });
            return kept.finish();
        }
    }
}
