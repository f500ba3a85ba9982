// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.index;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.rows.UpsertFiles;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commits one change that has key files, in the way that the table's {@link DeleteMode} requires at the time of the commit. */
final class UpsertCommit {
    private static final Logger LOG = LoggerFactory.getLogger(UpsertCommit.class);

    private static final int MAX_ATTEMPTS = 20;

    private final KeyIndexes indexes;
    private final Table table;
    private final TableChange change;
    private final Randomness randomness;
    private final Consumer<IndexProgress> listener;

    /** Of the current attempt. */
    private @Nullable KeyFileConversion conversion;

    private boolean hasOfferedKeyFiles;
    private boolean hasReplacedKeyFiles;

    UpsertCommit(
            KeyIndexes indexes,
            Table table,
            TableChange change,
            Randomness randomness,
            Consumer<IndexProgress> listener) {
        this.indexes = indexes;
        this.table = table;
        this.change = change.with(change.effects()
                .withSummary(UpsertFiles.TOMBSTONES, Boolean.toString(UpsertFiles.hasTombstones(change.deletes()))));
        this.randomness = randomness;
        this.listener = listener;
    }

    Optional<TablePosition> run(TablePosition from, StreamHead to) {
        CommitStream stream = new CommitStream(table);
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            conversion = null;
            CommitStream.Attempt attempt;
            try {
                attempt = stream.attempt(from, to, () -> prepare(to.commitId()));
            } catch (FreshetException e) {
                if (e.kind() == ErrorKind.FENCED || e.kind() == ErrorKind.MISSING) {
                    discardRejected();
                }
                throw e;
            }
            if (attempt.after().isPresent()) {
                deleteKeyFiles();
                return attempt.after();
            }
            discardRejected();
            if (!attempt.isStale()) {
                return Optional.empty();
            }
            LOG.debug("The table {} has changed; finding the positions of the replaced rows again", table.name());
        }
        throw new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Other applications changed the table " + table.name() + " during " + MAX_ATTEMPTS
                        + " consecutive attempts to commit upserts. If this persists, make them commit less often");
    }

    private CommitStream.Prepared prepare(String commitId) {
        if (DeleteMode.of(table) == DeleteMode.keys) {
            hasOfferedKeyFiles = true;
            return new CommitStream.Prepared(change, now -> DeleteMode.of(now) == DeleteMode.keys);
        }
        if (!change.removed().isEmpty()
                || change.deletes().stream().anyMatch(file -> file.content() != FileContent.EQUALITY_DELETES)) {
            throw new FreshetException(
                    ErrorKind.INTERNAL, "A commit with key files cannot remove data files or delete positions");
        }
        hasReplacedKeyFiles = true;
        Snapshot snapshot = table.currentSnapshot();
        Long snapshotId = snapshot == null ? null : (Long) snapshot.snapshotId();
        int formatVersion = TableUtil.formatVersion(table);
        return new CommitStream.Prepared(
                snapshot == null || change.removesAll() ? change.withoutDeletes() : convert(snapshot, commitId),
                now -> Objects.equals(snapshotId, idOf(now.currentSnapshot()))
                        && TableUtil.formatVersion(now) == formatVersion);
    }

    private static @Nullable Long idOf(@Nullable Snapshot snapshot) {
        return snapshot == null ? null : snapshot.snapshotId();
    }

    private TableChange convert(Snapshot snapshot, String commitId) {
        KeyFileConversion next = new KeyFileConversion(table, change, commitId + "-" + randomness.nextUuid());
        conversion = next;
        try {
            return indexes.use(table, index -> {
                index.follow(table, snapshot, () -> false, listener);
                return next.write(index, next.find(index), snapshot.snapshotId());
            });
        } catch (RuntimeException e) {
            next.discard();
            throw e;
        }
    }

    /** Without a history, a commit that succeeded and was followed by another one looks like a rejected one, so its files must stay. */
    private void discardRejected() {
        if (conversion != null && TableTraits.of(table).hasHistory()) {
            conversion.discard();
        }
    }

    private void deleteKeyFiles() {
        if (!hasReplacedKeyFiles || hasOfferedKeyFiles) {
            return;
        }
        for (DeleteFile keyFile : change.deletes()) {
            try {
                table.io().deleteFile(keyFile.location());
            } catch (RuntimeException e) {
                LOG.debug("Failed to delete the key file {}; it is left as an orphan", keyFile.location(), e);
            }
        }
    }
}
