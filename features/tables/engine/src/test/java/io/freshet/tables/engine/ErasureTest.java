// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.repair.TableRepair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.StreamSupport;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.util.SnapshotUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another engine deletes rows and expires snapshots. */
@Tag("slow")
@Tag("tables")
class ErasureTest extends RewriteFixture {
    /** Each row gets its own file. Returns the snapshot of the first. */
    private long publishThree(String mode) {
        if (mode.equals("upsert")) {
            upsertBy("id");
        }
        for (int id = 0; id < 3; id++) {
            write(id, 0);
            publish();
        }
        return SnapshotUtil.oldestAncestor(table()).snapshotId();
    }

    /** Returns the newest file, which it deletes. */
    private static Path deleteNewest(Table table) {
        DataFile newest = StreamSupport.stream(table.newScan().planFiles().spliterator(), false)
                .map(FileScanTask::file)
                .max(Comparator.comparing(DataFile::dataSequenceNumber))
                .orElseThrow();
        table.newDelete().deleteFile(newest).commit();
        Path file = Path.of(newest.location().replaceFirst("^file:", ""));
        assertThat(file).exists();
        return file;
    }

    private static void expire(Table table) {
        table.expireSnapshots().expireOlderThan(Long.MAX_VALUE).retainLast(1).commit();
    }

    private void rollBackAndExpire(long snapshotId) {
        table().manageSnapshots().rollbackTo(snapshotId).commit();
        table().newFastAppend().commit();
        table().newFastAppend().commit();
        expire(table());
    }

    private void deleteEarlierMetadata() {
        Table table = table();
        TopicBinding.metadata(table).previousFiles().forEach(entry -> table.io().deleteFile(entry.file()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "upsert"})
    void theFilesAreDeletedAndTheTableContinues(String mode) throws IOException {
        publishThree(mode);
        Claim.take(table(), "abandoned");

        List<Path> erased = List.of(deleteNewest(table()), deleteNewest(table()));
        table().newFastAppend().commit(); // Iceberg deletes a file with the snapshot that removed it
        expire(table());

        assertThat(erased).noneMatch(Files::exists);
        write(3, 0);
        publish();
        assertThat(rows()).containsExactly(old(0, 0, 0), old(3, 3, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "upsert"})
    void aRollbackThatLeavesTheSameFilesIsPublishedAgain(String mode) throws IOException {
        rollBackAndExpire(publishThree(mode));

        publish();

        assertThat(rows()).containsExactly(old(0, 0, 0), old(1, 1, 0), old(2, 2, 0));
        assertValid();
    }

    @Test
    void anExpiredRollbackOfARewriteRestoresTheColumns() throws IOException {
        long first = publishThree("append");
        rewrite(NOTHING);
        rollBackAndExpire(first);

        publish();

        assertThat(rows()).containsExactly(old(0, 0, 0), old(1, 1, 0), old(2, 2, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "upsert"})
    void withoutEarlierMetadataTheOperatorDecides(String mode) throws IOException {
        publishThree(mode);
        deleteNewest(table());
        deleteNewest(table());
        expire(table());
        deleteEarlierMetadata();

        assertThatThrownBy(this::publish).hasMessageContainingAll("may have been rolled back", "freshet.history=false");

        table().updateProperties().set("freshet.history", "false").commit();
        publish();
        table().updateProperties().remove("freshet.history").commit();
        write(3, 0);
        publish();
        assertThat(rows()).containsExactly(old(0, 0, 0), old(3, 3, 0));
    }

    @Test
    void anIdleRoundRemovesTheReferencesOfAnEarlierRelease() {
        orders.topic.add(0, "k", "not JSON");
        publishThree("append");
        List<TableName> names = List.of(NAME, NAME.deadLetters());
        table().newAppend()
                .toBranch("freshet-backfill")
                .set("freshet.backfill", "abandoned")
                .commit();
        List<Path> erased = new ArrayList<>();
        for (TableName name : names) {
            Table table = warehouse.open(name);
            table.manageSnapshots()
                    .createTag("stream-head", table.currentSnapshot().snapshotId())
                    .commit();
            table.updateProperties().remove("freshet.head").commit();
            erased.add(deleteNewest(table));
            table.newFastAppend().commit();
            expire(table);
        }

        publish();

        names.forEach(name -> expire(warehouse.open(name)));
        assertThat(erased).noneMatch(Files::exists);
    }

    @Test
    void anErasedFileOfDeadLettersIsAnOrphan() {
        orders.topic.add(0, "k", "not JSON");
        publish();
        Table letters = warehouse.open(NAME.deadLetters());
        Path erased = deleteNewest(letters);
        letters.expireSnapshots()
                .expireOlderThan(Long.MAX_VALUE)
                .retainLast(1)
                .deleteWith(file -> {})
                .commit();

        Tables.maintain(warehouse, NAME, new TableMaintenance.Limits(1 << 20, Duration.ofDays(-1)));

        assertThat(erased).doesNotExist();
    }

    @Test
    void aRunningRewriteDoesNotRestoreErasedRows() throws IOException {
        publishThree("append");
        orders.topic.deleteBefore(0, 3);
        write(3, 0);
        publish();
        AtomicBoolean isErased = new AtomicBoolean();

        command().run(orders.topic.open(), new Rewrite.Accepted(true, true, true), () -> false, message -> {
            if (message.equals("Writing the new rows") && !isErased.getAndSet(true)) {
                table().newDelete()
                        .deleteFromRowFilter(Expressions.equal("id", 1L))
                        .commit();
            }
        });

        assertThat(rows()).containsExactly(right(0, 0, 0), right(2, 2, 0), right(3, 3, 0));
    }

    @Test
    void verifyReportsTheChangeOfAnotherEngineAfterItsSnapshotHasExpired() {
        publishThree("append");
        Deletions.update(table(), row -> row.setField("id", 9L)).commit();
        long update = table().currentSnapshot().snapshotId();
        publish();
        expire(table());

        List<String> findings = Tables.verify(warehouse, NAME, TableRange.WHOLE, Optional.empty(), Map.of())
                .findings();

        assertThat(findings)
                .hasSize(2)
                .startsWith(
                        "Partition 0: the row count is correct, but the rows differ from those that were published");
        assertThat(findings.get(1)).contains("Another engine", "overwrite in snapshot " + update);
    }

    @Test
    void aPausedTableCanBeRepairedAfterAnErasure() throws IOException {
        publishThree("upsert");
        deleteNewest(table());
        table().newFastAppend().commit();
        expire(table());
        TableRepair repair = new TableRepair(warehouse, settings(), Randomness.secure());

        repair.backfill()
                .run(orders.topic.open(), LogPoint.parse("1"), LogPoint.parse("latest"), () -> false, progress -> {});
        assertThat(rows()).containsExactly(old(0, 0, 0), old(1, 1, 0));
        repair.seek().startOver(orders.topic.open(), LogPoint.parse("latest"), false);
        assertThat(rows()).isEmpty();
    }
}
