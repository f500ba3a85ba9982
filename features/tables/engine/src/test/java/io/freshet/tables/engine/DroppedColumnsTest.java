// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tables.engine.columns.DroppedColumns;
import java.io.IOException;
import java.util.Map;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;

/** Columns that another engine has dropped. */
class DroppedColumnsTest extends ExclusionFixture {
    private void drop(String column) {
        table().updateSchema().deleteColumn(column).commit();
    }

    @Test
    void aColumnDoesNotReturnEvenIfTheEngineRemovesTheOldSchemas() throws IOException {
        publish("{'id':1,'email':'a','items':[{'n':1,'note':'a'}]}");
        drop("email");
        drop("items.note");
        table().newAppend().commit();
        table().refs().keySet().stream()
                .filter(ref -> !ref.equals("main"))
                .forEach(tag -> table().manageSnapshots().removeTag(tag).commit());
        table().expireSnapshots()
                .expireOlderThan(Long.MAX_VALUE)
                .retainLast(1)
                .cleanExpiredMetadata(true)
                .commit();
        assertThat(table().schemas()).hasSize(1);
        assertValid();

        publish("{'id':2,'email':'b','items':[{'n':2,'note':'b'}]}");
        publish("{'id':3,'email':[]}");

        assertThat(rows())
                .containsExactly("0/0 [id=1, items=[Record(1)]]", "0/1 [id=2, items=[Record(2)]]", "0/2 [id=3]");
        assertValid();
    }

    @Test
    void aTableOfAnEarlierReleaseHasItsColumnsInItsSnapshot() throws IOException {
        publish("{'id':1,'email':'a'}");
        table().updateProperties().remove(DroppedColumns.KNOWN_PROPERTY).commit();
        drop("email");

        publish("{'id':2,'email':'b'}");
        publish("{'id':3,'email':'c'}");

        assertThat(rows()).containsExactly("0/0 [id=1]", "0/1 [id=2]", "0/2 [id=3]");
    }

    @Test
    void addingTheColumnAgainUndoesIt() throws IOException {
        publish("{'id':1,'email':'a'}");
        drop("email");
        publish("{'id':2,'email':'b'}");

        table().updateSchema().addColumn("email", Types.StringType.get()).commit();
        publish("{'id':3,'email':'c'}");

        assertThat(rows()).containsExactly("0/0 [id=1]", "0/1 [id=2]", "0/2 [id=3, email=c]");
        assertValid();
    }

    @Test
    void aRewriteKeepsItDroppedAndMakesTheDigestsCountAgain() throws IOException {
        publish("{'id':1,'who':{'name':'a','email':'a'}}");
        drop("who.email");
        set("column.types", "who:json");

        rewrite();
        publish("{'id':2,'who':{'name':'b','email':'b'}}");

        assertThat(rows()).containsExactly("0/0 [id=1, who={'name':'a'}]", "0/1 [id=2, who={'name':'b'}]");
        assertThat(DroppedColumns.of(table()).isInDigests()).isFalse();
        assertValid();
    }

    @Test
    void aWidenedColumnIsNotADroppedOne() throws IOException {
        publish("{'price':1,'email':'a'}");
        publish("{'price':1.5,'n':1}");
        assertThat(DroppedColumns.of(table())).isEqualTo(new DroppedColumns(Map.of(), false));

        drop("email");
        publish("{'n':1.5,'email':'c'}");

        assertThat(rows()).containsExactly("0/0 [price=1.0]", "0/1 [price=1.5, n=1.0]", "0/2 [n=1.5]");
        assertValid();
    }

    @Test
    void aRollbackPastAWideningDoesNotRestoreIt() throws IOException {
        publish("{'price':1,'email':'a'}");
        long before = table().currentSnapshot().snapshotId();
        publish("{'price':2.5,'email':'b'}");
        table().updateSchema().deleteColumn("email").commit();

        Tables.rollBack(warehouse, PublishedTopic.NAME, before);
        assertThat(table().schema().findField("email")).isNull();
        publish();

        assertThat(rows()).containsExactly("0/0 [price=1.0]", "0/1 [price=2.5]");
        assertValid();
    }

    @Test
    void aRollbackPastARewriteKeepsTheDeclarations() {
        publish("{'price':1}");
        long before = table().currentSnapshot().snapshotId();
        set("column.types", "tags:json");
        rewrite();
        orders.settings.remove("table.column.types");

        Tables.rollBack(warehouse, PublishedTopic.NAME, before);
        publish("{'tags':[1]}");

        assertThat(table().schema().findType("tags")).hasToString("string");
    }

    @Test
    void theColumnsThatARollbackOfARewriteRemovesAreNotDropped() throws IOException {
        publish("{'price':1}");
        long before = table().currentSnapshot().snapshotId();
        set("column.types", "price:double");
        rewrite();
        publish("{'price':2,'coupon':'a'}");

        Tables.rollBack(warehouse, PublishedTopic.NAME, before);
        set("column.types", "none");
        publish();

        assertThat(rows()).containsExactly("0/0 [price=1]", "0/1 [price=2, coupon=a]");
        assertThat(DroppedColumns.of(table()).isInDigests()).isFalse();
    }
}
