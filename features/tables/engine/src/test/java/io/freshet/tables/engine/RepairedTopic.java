// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitStream;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.index.DeleteMode;
import io.freshet.tables.engine.repair.Backfill;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.Replay;
import io.freshet.tables.engine.repair.Rewrite;
import io.freshet.tables.engine.repair.TableRepair;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** An upsert table with JSON values, and the repairs of it. A value whose field {@code x} has the wrong type is a dead letter. */
final class RepairedTopic {
    final PublishedTopic published;
    final MemoryTopic topic;
    private final DeleteMode mode;
    private boolean wantsNumbers = true;
    private int columns;

    RepairedTopic(String keyFormat, DeleteMode mode, int formatVersion) {
        this.mode = mode;
        published = new PublishedTopic(keyFormat, "json").rejectingMismatches();
        topic = published.topic;
        published.settings.putAll(Map.of(
                "table.mode", "upsert", "table.deletes", mode.name(), "table.format.version", "" + formatVersion));
    }

    void create(Warehouse warehouse) {
        published
                .table(warehouse)
                .updateSchema()
                .addColumn("x", Types.LongType.get())
                .commit();
    }

    /** The field that makes a value a dead letter until {@link #fixColumn}. */
    String unfit() {
        return wantsNumbers ? "'x':true" : "'x':1";
    }

    /** The values that were dead letters fit afterwards. Those that fitted before do too, unless they have {@code x}. */
    void fixColumn(Warehouse warehouse) {
        wantsNumbers = !wantsNumbers;
        Table table = published.table(warehouse);
        table.updateSchema().renameColumn("x", "x" + columns++).commit();
        table.updateSchema()
                .addColumn("x", wantsNumbers ? Types.LongType.get() : Types.BooleanType.get())
                .commit();
    }

    static @Nullable String json(@Nullable String text) {
        return text == null ? null : text.replace('\'', '"');
    }

    TableRepair repair(Warehouse warehouse) {
        return new TableRepair(
                warehouse, PublishSettings.of("orders", PublishedTopic.NAME, published.settings), Randomness.secure());
    }

    Replay.Done replay(Warehouse warehouse) {
        return repair(warehouse).replay().run(DeadLetterFilter.ALL, topic::open);
    }

    Replay.Done replay(Warehouse warehouse, long from, long to) {
        DeadLetterFilter filter = new DeadLetterFilter(
                Optional.empty(),
                Optional.empty(),
                Optional.of(from),
                Optional.of(to),
                Optional.empty(),
                Optional.empty());
        return repair(warehouse).replay().run(filter, topic::open);
    }

    Backfill.Done backfill(Warehouse warehouse, String from, String to) {
        return repair(warehouse)
                .backfill()
                .run(topic.open(), LogPoint.parse(from), LogPoint.parse(to), () -> false, progress -> {})
                .orElseThrow();
    }

    void rewrite(Warehouse warehouse) {
        Rewrite rewrite =
                new Rewrite(warehouse, "orders", PublishedTopic.NAME, published.settings, Randomness.secure());
        assertThat(rewrite.run(topic.open(), new Rewrite.Accepted(false, false, true), () -> false, message -> {}))
                .isPresent();
    }

    Map<Integer, Long> offsets(Warehouse warehouse) {
        Map<Integer, Long> offsets = new TreeMap<>();
        new CommitStream(published.table(warehouse))
                .read()
                .head()
                .orElseThrow()
                .partitions()
                .forEach((partition, progress) -> offsets.put(partition, progress.next()));
        return offsets;
    }

    /** These fields of each row, as Iceberg's own reader returns them. */
    List<String> rows(Warehouse warehouse, String... fields) {
        List<String> rows = new ArrayList<>();
        try (CloseableIterable<Record> all =
                IcebergGenerics.read(published.table(warehouse)).build()) {
            all.forEach(row -> rows.add(Stream.of(fields)
                    .map(field -> String.valueOf(row.getField(field)))
                    .collect(Collectors.joining(" "))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return rows.stream().sorted().toList();
    }

    void assertValid(Warehouse warehouse) {
        assertThat(published.check(warehouse).findings()).isEmpty();
        assertMode(warehouse);
    }

    void assertMode(Warehouse warehouse) {
        Table table = published.table(warehouse);
        assertThat(DeleteMode.of(table)).isEqualTo(mode);
        assertThat(table.currentSnapshot().summary())
                .containsEntry(mode == DeleteMode.positions ? "total-equality-deletes" : "total-position-deletes", "0");
    }
}
