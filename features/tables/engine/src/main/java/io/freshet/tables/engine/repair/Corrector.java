// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.CommitPriority;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.Erasures;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.Rewrites;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.commit.UpsertEffects;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.index.KeyIndexes;
import io.freshet.tables.engine.maintenance.ColumnIdRepair;
import io.freshet.tables.engine.topic.TopicLog;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.iceberg.Table;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.ValidationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits corrections while publishers go on. A correction takes over the epoch and the name of the newest publisher: that one sees that
 * the table has moved, reads it again and goes on. All attempts of one have the same id, so it is in the table once or not at all. Used by
 * one thread.
 */
final class Corrector {
    private static final Logger LOG = LoggerFactory.getLogger(Corrector.class);
    private static final int ATTEMPTS = 50;

    private final Table table;
    private final CommitStream stream;
    private final CommitPriority commitPriority;
    private final DeadLetters letters;
    private final Randomness randomness;
    private @Nullable FreshetException lastFailure;

    Corrector(Table table, DeadLetters letters, Randomness randomness) {
        this.table = table;
        this.letters = letters;
        this.randomness = randomness;
        stream = new CommitStream(table);
        commitPriority = new CommitPriority(table);
    }

    /** Where the table is, with all dead letters in their table and all {@link Erasures} recorded. INVALID if nothing is published yet. */
    TablePosition begin() {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            TablePosition position = readAndSettle();
            // That can refresh the table, and callers plan from both the table and the position.
            String commitId = position.head().orElseThrow().commitId();
            boolean isCurrent = CommitStream.recorded(table)
                    .map(head -> head.commitId().equals(commitId))
                    .orElse(true);
            if (isCurrent && !recordErasures(position)) {
                return position;
            }
        }
        throw busy();
    }

    /** Tries to commit what other engines have erased; false if there is nothing new. */
    private boolean recordErasures(TablePosition position) {
        ErasureScan scan = new ErasureScan(table, letters, position.head().orElseThrow());
        if (!scan.isNew()) {
            return false;
        }
        String commitId = randomness.nextUuid().toString();
        Optional<String> withdrawn = Optional.empty();
        if (scan.hasLetters()) {
            // A rollback of the counts needs a snapshot of the dead letters that has them.
            letters.table().ifPresent(found -> new CommitStream(found).resume());
            withdrawn = Optional.of(letters.withdraw(commitId, Set.of()));
        }
        Correction correction = new Correction(scan.corrections(), null, Optional.empty());
        TableChange change = TableChange.correcting(Optional.empty(), List.of(), List.of(), correction)
                .with(new UpsertEffects(
                        false,
                        scan.hasLetters() ? Erasures.BARRIER : Map.of(),
                        scan.erasures(commitId).property()));
        commit(commitId, position, change, Optional.empty(), withdrawn);
        return true;
    }

    private TablePosition readAndSettle() {
        TablePosition position = stream.read();
        if (position.head().isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID, "Nothing has been published to the table " + table.name() + " yet");
        }
        if (!stream.contains(position.head().orElseThrow().commitId())) {
            position = stream.resume(); // another engine has expired the snapshots with offsets
        }
        Rewrites.align(table);
        if (ColumnIdRepair.isDueByFiles(table)) {
            new ColumnIdRepair(table, randomness).run();
            position = stream.read();
        }
        settle(position);
        return position;
    }

    Table table() {
        return table;
    }

    DeadLetters letters() {
        return letters;
    }

    void requireSameTopic(TopicLog log, TablePosition position) {
        String id = position.head().orElseThrow().topicId();
        if (!log.identity().id().equals(id)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table " + table.name() + " belongs to a topic with ID " + id + ", but topic "
                            + log.identity().name() + " has a different ID because it was deleted and re-created");
        }
    }

    /**
     * Commits {@code change}, which was made for {@code planned}. Its correction applies to what is counted at the moment of the commit.
     *
     * @param letterFile of new dead letters, and {@code withdrawn}, with those that are none any more
     * @return the position after it; empty if others have changed the same files or columns, or corrected something: plan again
     */
    Optional<TablePosition> commit(
            String commitId,
            TablePosition planned,
            TableChange change,
            Optional<String> letterFile,
            Optional<String> withdrawn) {
        try {
            return race(commitId, planned, change, letterFile, withdrawn);
        } finally {
            commitPriority.end();
        }
    }

    private Optional<TablePosition> race(
            String commitId,
            TablePosition planned,
            TableChange change,
            Optional<String> letterFile,
            Optional<String> withdrawn) {
        TablePosition position = planned;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            StreamHead head = position.head().orElseThrow();
            StreamHead to = new StreamHead(
                    head.topic(),
                    head.topicId(),
                    head.epoch(),
                    head.writer(),
                    commitId,
                    Correction.apply(change.correction().orElseThrow().ranges(), head.partitions()),
                    letterFile,
                    withdrawn);
            Optional<TablePosition> after;
            try {
                after = stream.commit(position, to, change);
            } catch (FreshetException e) {
                throwIfForbidden(e);
                if (e.kind() == ErrorKind.UNAVAILABLE) {
                    if (!isOvertaken(position, e)) {
                        return Optional.empty();
                    }
                } else if (e.kind() != ErrorKind.FENCED) {
                    throw e;
                }
                after = Optional.empty(); // a publisher was faster, or has just started
            }
            if (after.isPresent()) {
                settleSoon(after.get());
                return after;
            }
            if (attempt > 0) { // the first one is as old as the plan
                commitPriority.request();
            }
            position = stream.read();
            if (!Correction.isPublishingOnly(table, planned)) {
                return Optional.empty();
            }
            settle(position);
        }
        throw busy();
    }

    private FreshetException busy() {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The table " + table.name() + " is being written continuously, and the repair failed to commit in "
                        + ATTEMPTS + " attempts; pause the table with freshet table pause and retry");
    }

    /** Without history, any concurrent commit fails Iceberg's validation. */
    private boolean isOvertaken(TablePosition position, FreshetException failure) {
        return failure.getCause() instanceof ValidationException
                && !TableTraits.of(table).hasHistory()
                && !Objects.equals(table.currentSnapshot().snapshotId(), position.snapshotId());
    }

    /** Commits only if the table is unchanged since {@code position}. Otherwise returns false, and publishers wait for the next attempt. */
    boolean commitAt(
            String commitId,
            TablePosition position,
            TableChange change,
            Optional<String> withdrawn,
            Map<Integer, PartitionProgress> after) {
        return commitAt(to -> stream.commit(position, to, change), commitId, position, withdrawn, after);
    }

    /** The same for a change that deletes keys. */
    boolean commitAt(
            KeyIndexes indexes,
            String commitId,
            TablePosition position,
            TableChange change,
            Optional<String> withdrawn,
            Map<Integer, PartitionProgress> after) {
        return commitAt(to -> indexes.commit(table, position, to, change), commitId, position, withdrawn, after);
    }

    private boolean commitAt(
            Function<StreamHead, Optional<TablePosition>> commit,
            String commitId,
            TablePosition position,
            Optional<String> withdrawn,
            Map<Integer, PartitionProgress> after) {
        StreamHead head = position.head().orElseThrow();
        StreamHead to = new StreamHead(
                head.topic(),
                head.topicId(),
                head.epoch(),
                head.writer(),
                commitId,
                after,
                Optional.empty(),
                withdrawn);
        lastFailure = null;
        try {
            Optional<TablePosition> done = commit.apply(to);
            if (done.isPresent()) {
                settleSoon(done.get());
                commitPriority.end();
                return true;
            }
        } catch (FreshetException e) {
            throwIfForbidden(e);
            if (e.kind() != ErrorKind.UNAVAILABLE && e.kind() != ErrorKind.FENCED) {
                throw e;
            }
            lastFailure = e.kind() == ErrorKind.UNAVAILABLE ? e : null;
        }
        commitPriority.request();
        return false;
    }

    /** Why the latest {@code commitAt} has failed; empty if another commit was faster. */
    Optional<FreshetException> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    private static void throwIfForbidden(FreshetException e) {
        if (e.getCause() instanceof ForbiddenException forbidden) {
            throw forbidden;
        }
    }

    /** A failure here does not fail the correction, which is already committed. The next writer retries this step. */
    void settleSoon(TablePosition position) {
        try {
            settle(position);
        } catch (FreshetException e) {
            LOG.info(
                    "Failed to update the dead letters of {}; the next write will update them: {}",
                    table.name(),
                    e.getMessage());
        }
    }

    private void settle(TablePosition position) {
        position.head()
                .ifPresent(head ->
                        letters.settle(stream, head, randomness.nextUuid().toString()));
    }
}
