// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.TableRows;
import io.freshet.tables.engine.catalog.FaultyWarehouse;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.rows.RowFile;
import io.freshet.tables.engine.rows.RowLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.apache.iceberg.Table;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules by which commits follow one another, on a real catalog. */
class CommitStreamTest {
    private static final TableName NAME = TableName.parse("n.t");

    @TempDir
    Path directory;

    private final AtomicBoolean isResponseLost = new AtomicBoolean();
    private final List<Warehouse> warehouses = new ArrayList<>();
    private Writer writer;

    @BeforeEach
    void open() {
        writer = writer("first", 1);
    }

    @AfterEach
    void close() {
        warehouses.forEach(Warehouse::close);
    }

    /** A publisher of one partition, with its own connection and its own view of the table. */
    private static final class Writer {
        final String name;
        final long epoch;
        final Table table;
        final CommitStream stream;
        TablePosition position;
        int commits;

        Writer(String name, long epoch, Table table) {
            this.name = name;
            this.epoch = epoch;
            this.table = table;
            stream = new CommitStream(table);
            position = stream.read();
        }

        long next() {
            return progress().next();
        }

        private PartitionProgress progress() {
            return position.head().map(head -> head.partitions().get(0)).orElse(PartitionProgress.at(0));
        }

        /** Commits {@code count} rows after what it believes to be the end; false if the table has moved. */
        boolean write(int count) {
            commits++;
            PartitionProgress before = progress();
            String commitId = name + "-" + commits;
            RowFile file = RowFile.create(table, commitId);
            RowLayout layout = RowLayout.of(table.schema());
            long digest = 0;
            for (long offset = before.next(); offset < before.next() + count; offset++) {
                byte[] value = name.getBytes(StandardCharsets.UTF_8);
                digest += file.add(layout.row(new ConsumerRecord<>("t", 0, offset, null, value)));
            }
            PartitionProgress after = before.plus(before.next() + count, count, digest);
            StreamHead head = new StreamHead("t", "id", epoch, name, commitId, Map.of(0, after));
            Optional<TablePosition> committed = stream.commit(position, head, file.finish());
            committed.ifPresent(now -> position = now);
            return committed.isPresent();
        }
    }

    private Writer writer(String name, long epoch) {
        Warehouse warehouse = FaultyWarehouse.losingResponses(directory, isResponseLost);
        warehouses.add(warehouse);
        return new Writer(name, epoch, warehouse.openOrCreate(NAME, ColumnFormat.raw, ColumnFormat.string));
    }

    private void assertRowsUpTo(long end) throws Exception {
        assertThat(TableRows.of(writer.table))
                .extracting(row -> Long.parseLong(row.substring(2, row.indexOf(' '))))
                .containsExactlyElementsOf(LongStream.range(0, end).boxed().toList());
    }

    /** Another engine writes a snapshot without offsets. */
    private void foreignSnapshot() {
        writer.table.refresh();
        writer.table.newFastAppend().commit();
    }

    /** Leaves one snapshot, which does not directly follow a commit. */
    private void expireAllCommits() {
        foreignSnapshot();
        foreignSnapshot();
        expireAllButTheNewest();
    }

    private void expireAllButTheNewest() {
        writer.table.refresh();
        writer.table
                .expireSnapshots()
                .expireOlderThan(Long.MAX_VALUE)
                .retainLast(1)
                .commit();
    }

    @Test
    void anOldPublisherIsFencedByTheFirstCommitOfANewOne() throws Exception {
        writer.write(3);
        Writer next = writer("second", 2);
        assertThat(writer.write(2)).as("the new one has written nothing yet").isTrue();
        assertThat(next.write(4)).as("it began before those two").isFalse();
        next.position = next.stream.read();
        assertThat(next.write(4)).isTrue();
        assertThatThrownBy(() -> writer.write(1))
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.FENCED))
                .hasMessageContaining("has epoch 2, this publisher has epoch 1");
        assertRowsUpTo(9);
    }

    @Test
    void ofSeveralThatCommitTheSameOffsetsOneSucceeds() throws Exception {
        writer.write(3);
        List<Writer> racers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            racers.add(writer("racer" + i, 2 + i));
        }
        ExecutorService threads = Executors.newFixedThreadPool(racers.size());
        try {
            int committed = 0;
            for (Future<Boolean> outcome : threads.invokeAll(racers.stream()
                    .map(racer -> (Callable<Boolean>) () -> isCommitted(racer))
                    .toList())) {
                committed += outcome.get() ? 1 : 0;
            }
            assertThat(committed).isEqualTo(1);
        } finally {
            threads.shutdownNow();
        }
        assertRowsUpTo(8);
    }

    private static boolean isCommitted(Writer racer) {
        try {
            return racer.write(5);
        } catch (FreshetException e) {
            assertThat(e.kind()).as(e.toString()).isEqualTo(ErrorKind.FENCED);
            return false;
        }
    }

    @Test
    void aCommitWhoseResponseWasLostIsFoundInTheTable() throws Exception {
        writer.write(3);
        isResponseLost.set(true);
        assertThat(writer.write(2)).isTrue();
        assertThat(isResponseLost).isFalse();
        assertThat(writer.write(1)).isTrue();
        assertRowsUpTo(6);
    }

    @Test
    void snapshotsOfOthersInBetweenChangeNothing() throws Exception {
        writer.write(3);
        foreignSnapshot();
        assertThat(writer.write(2)).isTrue();
        foreignSnapshot();
        assertThat(writer("second", 2).next()).isEqualTo(5);
        assertRowsUpTo(5);
    }

    @Test
    void offsetsAreFoundWhenOthersHaveExpiredTheHistory() throws Exception {
        writer.write(3);
        expireAllCommits();
        assertThat(writer.write(1))
                .as("its position is not to be seen any more")
                .isFalse();
        Writer next = writer("second", 2);
        assertThat(next.next()).isEqualTo(3);
        assertThat(next.write(2)).isTrue();
        assertRowsUpTo(5);
    }

    @Test
    void aPositionFromAnExpiredCommitHoldsOnlyForTheSnapshotThatWasCompared() throws Exception {
        writer.write(3);
        expireAllCommits();
        Writer next = writer("second", 2);
        foreignSnapshot();
        assertThat(next.write(2)).isFalse();
        next.position = next.stream.read();
        assertThat(next.write(2)).isTrue();
        assertRowsUpTo(5);
    }

    @Test
    void offsetsGoBackWithTheRowsOfARollback() throws Exception {
        writer.write(3);
        long old = writer.table.currentSnapshot().snapshotId();
        writer.write(4);
        writer.table.manageSnapshots().rollbackTo(old).commit();
        assertThat(writer.write(1)).isFalse();
        Writer next = writer("second", 2);
        assertThat(next.next()).isEqualTo(3);
        next.write(2);
        assertRowsUpTo(5);
    }

    @Test
    void rowsWithoutAnyOffsetsAreNotGuessedAbout() {
        foreignSnapshot();

        assertThatThrownBy(() -> writer.stream.read()).hasMessageContaining("Publish to a new table with --table");
    }
}
