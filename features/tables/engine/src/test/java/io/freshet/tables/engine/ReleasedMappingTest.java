// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Randomness;
import io.freshet.schemas.formats.client.TestRegistry;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.repair.Rewrite;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table of the first type mapping gets the columns and values that release 0.2.0 wrote, until it is rewritten. */
class ReleasedMappingTest {
    private static final TableName NAME = PublishedTopic.NAME;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"json", "avro", "protobuf", "jsonschema"})
    void keepsItsColumnsAndThenEqualsANewTable(String format) throws IOException {
        try (TestRegistry registry = new TestRegistry();
                Warehouse old = Warehouse.create(directory.resolve("old"));
                Warehouse fresh = Warehouse.create(directory.resolve("new"))) {
            ReleasedRecords records = new ReleasedRecords(format, registry);
            PublishedTopic topic = records.topic;
            old.openOrCreate(
                    NAME,
                    PublishSettings.of("orders", NAME, topic.settings)
                            .creatingWith(TypeMapping.V1)
                            .newTable());
            records.add(1);
            records.add(2);
            topic.publish(old);
            topic.publish(fresh);
            assertThat(records.describe(old.open(NAME))).isEqualTo(released(format));

            topic.topic.deleteBefore(0, 1);
            new Rewrite(old, "orders", NAME, topic.settings, Randomness.secure())
                    .run(topic.topic.open(), new Rewrite.Accepted(false, false, false), () -> false, message -> {});

            assertThat(ofFields(records.describe(old.open(NAME))))
                    .isEqualTo(ofFields(records.describe(fresh.open(NAME))));
            assertThat(topic.check(old).findings()).isEmpty();
        }
    }

    /** A kept row lacks the metadata columns of the new mapping, and a column that is only wider than necessary is not replaced. */
    private static List<String> ofFields(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.contains(" _") || line.contains(" _key"))
                .map(line -> line.replace("column id long", "column id int"))
                .toList();
    }

    private static List<String> released(String format) throws IOException {
        try (InputStream text = ReleasedMappingTest.class.getResourceAsStream("released-columns.txt")) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(format + " "))
                    .toList();
        }
    }
}
