// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.maintenance.DeleteConversion;
import io.freshet.tables.engine.rows.FileRows;
import io.freshet.tables.engine.rows.FileShape;
import io.freshet.tables.engine.rows.RowFiles;
import java.util.Set;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.exceptions.ValidationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Conversion of upsert tables between equality deletes and position deletes, while their publishers go on. */
class DeleteConversionTest extends PositionMaintenanceFixture {
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    @Tag("slow")
    @Tag("tables")
    void aTableIsConvertedInOneCommitAndBack(int formatVersion) {
        create(formatVersion, true, DeleteMode.keys);
        for (int i = 0; i < 3; i++) {
            update(KEYS / 2);
        }
        Set<String> files = dataFiles();
        long before = table().currentSnapshot().snapshotId();

        meanwhile = () -> {
            throw new IllegalStateException("killed");
        };
        assertThatThrownBy(() -> convert(slow, DeleteMode.positions)).hasMessageContaining("killed");
        assertThat(DeleteMode.of(table())).isEqualTo(DeleteMode.keys);

        assertThat(convert(fast, DeleteMode.positions).equalityFilesBefore()).isPositive();
        assertThat(convert(fast, DeleteMode.positions))
                .isEqualTo(new DeleteConversion.Done(DeleteMode.positions, DeleteMode.positions, 0, 0));
        assertThat(table().currentSnapshot().parentId()).isEqualTo(before);
        assertThat(dataFiles()).isEqualTo(files);
        check();

        new TableHistory(table()).rollBack(before);
        update(5);
        updateByKey(5);
        assertThat(hasEqualityDeletes()).isTrue();
        compact(fast);
        assertThat(hasEqualityDeletes()).isFalse();
        check();

        convert(fast, DeleteMode.keys);
        update(5);
        assertThat(hasEqualityDeletes()).isTrue();
        check();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    @Tag("slow")
    @Tag("tables")
    void aConversionFinishesUnderSteadyUpdates(int formatVersion) {
        create(formatVersion, false, DeleteMode.keys);
        update(KEYS);
        update(KEYS / 2);
        meanwhile = () -> update(6);

        assertThat(convert(slow, DeleteMode.positions).equalityFilesAfter()).isZero();

        assertThat(hasEqualityDeletes()).isFalse();
        check();
    }

    @Test
    void aCommitThatIsInFlightDuringAConversionIsKept() {
        create(2, false, DeleteMode.keys);
        update(KEYS);
        update(KEYS / 2);
        meanwhile = () -> {
            meanwhile = () -> {};
            convert(fast, DeleteMode.positions);
        };
        change(KEYS / 2);

        orders.publish(slow);

        assertThat(DeleteMode.of(table())).isEqualTo(DeleteMode.positions);
        check();
    }

    /** A broker of an earlier release compacts in the same way. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aForeignCompactionFailsIfAConversionHasRemovedTheEqualityDeletesThatItReliesOn(int formatVersion) {
        create(formatVersion, false, DeleteMode.keys);
        put(0, 4);
        Table foreign = table();
        Snapshot planned = foreign.currentSnapshot();
        RowFiles files = new RowFiles("foreign");
        FileRows.read(foreign, tasks(), foreign.schema(), row -> files.add(foreign, FileShape.of(foreign), row, 0));
        RewriteFiles rewrite = foreign.newRewrite()
                .validateFromSnapshot(planned.snapshotId())
                .dataSequenceNumber(planned.sequenceNumber());
        tasks().forEach(task -> rewrite.deleteFile(task.file()));
        files.finish().forEach(rewrite::addFile);
        delete(1);
        orders.publish(fast);
        convert(fast, DeleteMode.positions);

        assertThatThrownBy(rewrite::commit).isInstanceOf(ValidationException.class);

        check();
    }

    @Test
    void anAppendTableIsNotConverted() {
        orders.settings.clear();
        assertThatThrownBy(() -> convert(fast, DeleteMode.positions)).hasMessageContaining("is append-only");
    }
}
