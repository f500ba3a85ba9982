// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.CatalogDialect;
import io.freshet.tables.engine.catalog.ExternalRestServer;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.Claim;
import io.freshet.tables.engine.commit.CommitPriority;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.ForeignChange;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.repair.Backfill;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.repair.TableRepair;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotChanges;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.catalog.TableIdentifier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repairs in a catalog that returns only the current snapshot, while a publisher continues. */
@Tag("slow")
@Tag("tables")
@SuppressWarnings("NullAway.Init")
class RepairWithoutHistoryTest {
    private static final LogPoint EARLIEST = LogPoint.parse("earliest");

    private final PublishedTopic orders = new PublishedTopic("string", "json");
    private ExternalRestServer server;
    private Warehouse warehouse;
    private int records;

    @BeforeEach
    void start(@TempDir Path store) throws IOException {
        server = new ExternalRestServer(CatalogDialect.NESSIE, store);
        warehouse = server.open(Map.of());
    }

    @AfterEach
    void stop() throws IOException {
        warehouse.close();
        server.close();
    }

    private void publishOne() {
        orders.topic.add(0, "k" + records++, "{\"n\": 1}");
        orders.publish(warehouse);
    }

    private TableRepair repair() {
        return new TableRepair(
                warehouse, PublishSettings.of("orders", PublishedTopic.NAME, orders.settings), Randomness.secure());
    }

    private Backfill.Done backfill(Runnable meanwhile) {
        return repair().backfill()
                .run(orders.topic.open(), EARLIEST, LogPoint.parse("latest"), () -> false, progress -> meanwhile.run())
                .orElseThrow();
    }

    private void overtakeAndLoseTheResponse() {
        server.beforeCorrection.set(this::publishOne);
        server.afterCorrection.set(() -> {
            publishOne();
            server.losesNextResponse.set(true);
        });
    }

    private void assertRows(int count) throws IOException {
        assertThat(orders.rows(warehouse)).hasSize(count).doesNotHaveDuplicates();
        assertThat(orders.check(warehouse).findings()).isEmpty();
        assertThat(Claim.of(orders.table(warehouse))).isEmpty();
    }

    @Test
    void aBackfillIsNotRestartedByPublishersOrByALostResponse() throws IOException {
        publishOne();
        overtakeAndLoseTheResponse();

        assertThat(backfill(this::publishOne).replaced()).isEqualTo(1);
        assertRows(4);
    }

    @Test
    void anUpsertBackfillFollowsThePublisher() throws IOException {
        orders.settings.put("table.mode", "upsert");
        publishOne();

        assertThat(backfill(() -> {
                            if (records == 1) {
                                publishOne();
                            }
                        })
                        .replaced())
                .isEqualTo(1);
        assertRows(2);
    }

    @Test
    void aCorrectionIsNoticedAfterItsSnapshotIsGone() {
        publishOne();
        TablePosition planned = new CommitStream(orders.table(warehouse)).read();
        publishOne();
        assertThat(Correction.isPublishingOnly(orders.table(warehouse), planned))
                .isTrue();

        repair().seek().run(orders.topic.open(), EARLIEST);
        publishOne();
        assertThat(Correction.isPublishingOnly(orders.table(warehouse), planned))
                .isFalse();
    }

    @Test
    void aDiscardReportsItsCountAfterALostResponse() throws IOException {
        publishOne();
        orders.topic.add(0, "bad", "not JSON");
        publishOne();
        overtakeAndLoseTheResponse();

        assertThat(repair().replay().discard(DeadLetterFilter.ALL)).isEqualTo(1);
        assertThat(orders.letters(warehouse)).isEmpty();
        assertRows(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "upsert"})
    void aRewriteCatchesUpWithThePublisher(String mode) throws IOException {
        orders.settings.put("table.mode", mode);
        publishOne();
        Map<String, String> settings = new HashMap<>(orders.settings);
        settings.put("table.column.types", "n:double");

        new Rewrite(warehouse, "orders", PublishedTopic.NAME, settings, Randomness.secure())
                .run(
                        orders.topic.open(),
                        new Rewrite.Accepted(false, false, false),
                        () -> false,
                        message -> publishOne());

        assertThat(orders.type(warehouse, "n")).isEqualTo("double");
        assertRows(records);
    }

    @Test
    void aConversionOutlastsAPublisherThatOvertakesEachPass() throws IOException {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.deletes", "keys"));
        publishOne();
        orders.settings.remove("table.deletes");
        updateAndOvertake(5);

        assertThat(Tables.convert(warehouse, PublishedTopic.NAME, DeleteMode.positions)
                        .equalityFilesAfter())
                .isZero();
        assertThat(orders.rows(warehouse)).containsExactly("0/6 [_key=k0, n=0]");
    }

    private void updateAndOvertake(int times) {
        new CommitPriority(orders.table(warehouse)).end();
        orders.topic.add(0, "k0", "{\"n\": " + times + "}");
        orders.publish(warehouse);
        if (times > 0) {
            server.beforeCorrection.set(() -> updateAndOvertake(times - 1));
        }
    }

    @Test
    void aTableStartsOver() throws IOException {
        publishOne();
        repair().seek().startOver(orders.topic.open(), LogPoint.parse("latest"), false);
        publishOne();
        assertRows(1);
    }

    @Test
    void aTableStartsOverAfterAConcurrentCommitWithoutRecords() throws IOException {
        publishOne();
        Runnable overtake = () -> orders.table(warehouse).newAppend().commit();
        server.beforeCorrection.set(overtake);
        repair().seek().startOver(orders.topic.open(), LogPoint.parse("latest"), false);
        assertThat(server.beforeCorrection).doesNotHaveValue(overtake);
        assertRows(0);
    }

    private void onceBefore(Predicate<Snapshot> isMeant, Runnable action) {
        server.beforeSnapshot = snapshot -> {
            if (isMeant.test(snapshot)) {
                server.beforeSnapshot = later -> {};
                action.run();
            }
        };
    }

    @Test
    void aBackfillPlansFromOneStateOfTheTable() throws IOException {
        orders.settings.put("table.mode", "upsert");
        publishOne();
        onceBefore(snapshot -> StreamHead.of(snapshot).isPresent(), this::publishOne);
        List<Backfill.Progress> reports = new ArrayList<>();

        repair().backfill().run(orders.topic.open(), EARLIEST, LogPoint.parse("latest"), () -> false, reports::add);

        assertThat(reports).endsWith(new Backfill.Progress(2, 2));
        assertRows(2);
    }

    private void publish(int commits) {
        for (int i = 0; i < commits; i++) {
            publishOne();
        }
    }

    /** Returns the number of replaced files. */
    private int compact(Runnable meanwhile) {
        onceBefore(snapshot -> snapshot.operation().equals("replace"), meanwhile);
        return new TableMaintenance(
                        Clock.system(), Randomness.secure(), new TableMaintenance.Limits(1 << 20, Duration.ZERO))
                .compact(orders.table(warehouse))
                .filesBefore();
    }

    private void update(String key) {
        orders.topic.add(0, key, "{\"n\": 2}");
        orders.publish(warehouse);
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys", "positions"})
    void aCompactionKeepsConcurrentUpdates(String deletes) throws IOException {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.deletes", deletes));
        publish(4);

        assertThat(compact(() -> {
                    update("k0");
                    update("k1");
                }))
                .isGreaterThanOrEqualTo(4);

        update("k2");
        assertThat(orders.rows(warehouse))
                .containsExactlyInAnyOrder(
                        "0/3 [_key=k3, n=1]", "0/4 [_key=k0, n=2]", "0/5 [_key=k1, n=2]", "0/6 [_key=k2, n=2]");
    }

    @Test
    void aCompactionCommitsEveryGroup() throws IOException {
        orders.table(warehouse).updateSpec().addField("_key").commit();
        for (int i = 0; i < 4; i++) {
            orders.topic.add(0, "a", "{\"n\": 1}");
            update("b");
        }

        assertThat(compact(() -> {})).isEqualTo(8);
        assertRows(8);
    }

    /** Returns an action that resets the catalog's branch to its present state. */
    private Runnable branchReset() {
        TableOperations stored =
                ((HasTableOperations) server.tables.loadTable(TableIdentifier.of("topics", "orders"))).operations();
        TableMetadata earlier = stored.current();
        return () -> stored.commit(stored.refresh(), earlier);
    }

    @Test
    void aCompactionIsPostponedIfABranchResetReusesSequenceNumbers() throws IOException {
        orders.settings.putAll(Map.of("table.mode", "upsert", "table.deletes", "keys"));
        publish(4);
        Runnable reset = branchReset();
        orders.topic.add(0, "k0", (String) null);
        orders.publish(warehouse);

        assertThat(compact(() -> {
                    reset.run();
                    update("k1");
                }))
                .isZero();
        assertRows(3);
    }

    @Test
    void maintenanceRemembersADeleteByAnotherEngineAndNoticesItsReversal() throws IOException {
        publish(5);
        Runnable reset = branchReset();
        Table table = orders.table(warehouse);
        table.newDelete()
                .deleteFile(SnapshotChanges.builderFor(table)
                        .build()
                        .addedDataFiles()
                        .iterator()
                        .next())
                .commit();
        Predicate<Table> follows = Correction.followsWithoutHistory(table);

        assertThat(compact(() -> {})).isEqualTo(4);
        assertThat(ForeignChange.of(orders.table(warehouse))).isPresent();
        assertThat(follows.test(orders.table(warehouse))).isTrue();

        reset.run();
        assertThat(follows.test(orders.table(warehouse))).isFalse();
    }
}
