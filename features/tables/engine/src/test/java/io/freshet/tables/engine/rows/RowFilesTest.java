// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.batch.Trial;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowFilesTest {
    @TempDir
    Path directory;

    private Warehouse warehouse;
    private Table table;
    private RowLayout layout;
    private FileShape shape;
    private RowFiles files = new RowFiles("commit");
    private long offset;
    private long digest;

    @BeforeEach
    void createTable() {
        warehouse = Warehouse.create(directory);
        TableName name = TableName.parse("topics.t");
        table = warehouse.openOrCreate(
                name,
                PublishSettings.of("t", name, Map.of("table.value.format", "json"))
                        .newTable());
        table.updateSchema()
                .addColumn("part", Types.StringType.get())
                .addColumn("n", Types.IntegerType.get())
                .addColumn("text", Types.StringType.get())
                .commit();
        table.updateSpec().addField("part").commit();
        reshape();
    }

    @AfterEach
    void close() {
        warehouse.close();
    }

    private void reshape() {
        layout = RowLayout.of(table);
        shape = FileShape.of(table);
    }

    private Record row(Map<String, ?> fields) {
        Record row = layout.row(new ConsumerRecord<>("t", 0, offset++, null, null));
        fields.forEach(row::setField);
        return row;
    }

    private void add(Map<String, ?> fields) {
        digest += files.add(table, shape, row(fields), 0);
    }

    /** Also checks that the files hold exactly the rows that were added. */
    private List<DataFile> commit() {
        List<DataFile> written = files.finish();
        AppendFiles append = table.newAppend();
        written.forEach(append::appendFile);
        append.commit();
        PartitionRows found = RowScan.of(table).getOrDefault(0, new PartitionRows());
        assertThat(List.of(found.count(), found.digest())).containsExactly(offset, digest);
        return written;
    }

    private List<Record> read() throws IOException {
        List<Record> rows = new ArrayList<>();
        try (CloseableIterable<Record> all = IcebergGenerics.read(table).build()) {
            all.forEach(rows::add);
        }
        return rows;
    }

    @Test
    void eachPartitionIsOneFileWhetherItIsBufferedOrOpen() {
        for (int i = 0; i < 600; i++) {
            add(Map.of("part", "p" + i % 60, "text", i % 60 < 3 ? "x".repeat(200_000) : "x"));
        }
        assertThat(commit()).hasSize(60);
    }

    @Test
    void newAndWiderColumnsDoNotSplitPartitions() throws IOException {
        RowLayout oldLayout = layout;
        FileShape oldShape = shape;
        add(Map.of("part", "a", "n", 1));
        add(Map.of("part", "b", "n", 2));
        table.updateSchema()
                .updateColumn("n", Types.LongType.get())
                .renameColumn("text", "note")
                .addColumn("more", Types.StringType.get())
                .commit();
        reshape();
        add(Map.of("part", "a", "n", 1L << 40, "more", "m"));
        layout = oldLayout; // as upserts do, which add their rows at the end
        shape = oldShape;
        add(Map.of("part", "b", "n", 4, "text", "t"));

        assertThat(commit()).hasSize(2);
        assertThat(read())
                .map(row -> row.getField("n") + " " + row.getField("note") + " " + row.getField("more"))
                .containsExactlyInAnyOrder("1 null null", "2 null null", "1099511627776 null m", "4 t null");
    }

    @Test
    void valuesOfEveryTypeSurviveTheBuffer() {
        Types.StructType struct = Types.StructType.of(Types.NestedField.optional(1, "a b", Types.LongType.get()));
        Map<Type, Object> values = new HashMap<>();
        values.put(Types.BooleanType.get(), true);
        values.put(Types.FloatType.get(), -0.0f);
        values.put(Types.DoubleType.get(), Double.NaN);
        values.put(Types.DecimalType.of(38, 2), new BigDecimal("-123456789012345678901234567890123456.78"));
        values.put(Types.DateType.get(), LocalDate.of(1, 1, 1));
        values.put(Types.TimeType.get(), LocalTime.parse("23:59:59.999999"));
        values.put(Types.TimestampType.withoutZone(), LocalDateTime.parse("1969-12-31T23:59:59.999999"));
        values.put(Types.TimestampType.withZone(), OffsetDateTime.parse("9999-12-31T23:59:59.999999Z"));
        values.put(Types.UUIDType.get(), new UUID(-1, 2));
        values.put(Types.FixedType.ofLength(2), new byte[] {1, -1});
        values.put(Types.BinaryType.get(), ByteBuffer.wrap(new byte[] {9, 1, 2}, 1, 2));
        values.put(Types.ListType.ofOptional(1, Types.StringType.get()), List.of("", "😀"));
        values.put(Types.MapType.ofOptional(1, 2, Types.StringType.get(), Types.LongType.get()), Map.of("k", 1L));
        values.put(Types.MapType.ofOptional(1, 2, Types.IntegerType.get(), Types.LongType.get()), Map.of(5, 1L));
        Map<String, Object> fields = new HashMap<>();
        var update = table.updateSchema().addColumn("struct", struct);
        values.forEach((type, value) -> {
            update.addColumn("1-é " + fields.size(), type);
            fields.put("1-é " + fields.size(), value);
        });
        update.commit();
        reshape();
        fields.put(
                "struct",
                GenericRecord.create(table.schema().findType("struct").asStructType())
                        .copy("a b", 1L));

        add(fields);
        add(Map.of());

        assertThat(commit()).hasSize(1);
    }

    @Test
    void bufferedPartitionsAreSorted() throws IOException {
        table.replaceSortOrder().desc("n").commit();
        reshape();
        for (int i = 0; i < 100; i++) {
            add(Map.of("part", "p" + i % 4, "n", i * 37 % 101));
        }
        assertThat(commit()).hasSize(4);
        assertThat(read().stream().filter(row -> row.getField("part").equals("p3")))
                .map(row -> (int) row.getField("n"))
                .hasSize(25)
                .isSortedAccordingTo(Comparator.reverseOrder());
    }

    @Test
    void aCommitIsDueBeforeTheBufferOverflows() {
        files = new RowFiles("commit", new FileLimits(100_000, 1 << 30));
        while (!files.isFull()) {
            add(Map.of("part", "p" + offset % 10, "text", "x".repeat(100)));
        }
        assertThat(offset).isBetween(400L, 1_000L);
        assertThat(commit()).hasSize(10);
    }

    @Test
    void aCallerThatCannotCommitGetsMoreFilesAndCanDiscardThem() throws IOException {
        files = new RowFiles("commit", new FileLimits(100_000, 1 << 30));
        for (int i = 0; i < 2_000; i++) {
            add(Map.of("part", "p" + i % 10, "text", "x".repeat(100)));
        }
        assertThat(files.sizeBytes()).isLessThan(200_000);
        assertThat(commit()).hasSizeBetween(11, 40);

        files.discard();
        try (Stream<Path> left = Files.walk(directory)) {
            assertThat(left).noneMatch(path -> path.toString().endsWith(".parquet"));
        }
    }

    @Test
    void aCommitIsDueAtTheMaximumOfPartitions() {
        FileLimits limits = FileLimits.ofSlot(1 << 29);
        files = new RowFiles("added", limits);
        RowFiles upserts = new RowFiles("reserved", limits);
        while (!files.isFull()) {
            assertThat(upserts.isFull()).isFalse();
            Record row = row(Map.of("part", "p" + offset));
            files.add(table, shape, row, 0);
            upserts.reserve(shape, row);
        }
        assertThat(offset).isEqualTo(5_000);
        assertThat(upserts.isFull()).isTrue();
    }

    @Test
    void anyPartitionValueGivesAShortValidPath() throws IOException {
        List<String> values = List.of("x".repeat(5_000), "日".repeat(40), "../..", "a/b\0c", "", "plain");
        values.forEach(value -> add(Map.of("part", value)));

        assertThat(commit())
                .hasSize(values.size())
                .map(file -> file.location().substring(table.location().length()))
                .allMatch(path -> path.matches("/data/(part=\\w*/)?[\\w-]+\\.parquet"))
                .anyMatch(path -> path.contains("part=plain"));
        try (CloseableIterable<Record> found = IcebergGenerics.read(table)
                .where(Expressions.equal("part", values.get(0)))
                .build()) {
            assertThat(found).hasSize(1);
        }
    }

    @Test
    void aSchemaThatCannotBeSerializedIsNoFailureOfTheStore() {
        Type type = Types.LongType.get();
        for (int depth = 0; depth < 340; depth++) {
            type = Types.StructType.of(Types.NestedField.optional(1_000 + depth, "a", type));
        }
        Schema deep = new Schema(Types.NestedField.optional(1, "a", type));
        RowFile.Content content = new RowFile.Content(deep, PartitionSpec.unpartitioned(), null, Set.of());

        assertThatThrownBy(() -> RowFile.create(table, content, "commit", 0))
                .hasMessageContaining("The columns cannot be stored")
                .matches(Trial::isSuspicious);
    }

    @Test
    void aFailureOfTheDiskIsTransient() throws IOException {
        Files.writeString(Path.of(table.location().replace("file://", ""), "data"), "not a directory");
        add(Map.of("part", "a"));
        assertThatThrownBy(files::finish).hasMessageContaining("check the disk");
    }
}
