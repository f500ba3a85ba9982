// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tables.engine.RandomJsonSchema.Sample;
import io.freshet.tables.engine.formats.TypeMapping;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.iceberg.data.Record;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Values that conform to random JSON Schemas, written by Jackson, are equal when read from the Parquet files. */
class JsonSchemaPropertyTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("freshet.jsonschema.seeds", 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void rowsEqualTheRecords(long seed, @TempDir Path directory) throws IOException {
        RandomJsonSchema.Type type = new RandomJsonSchema(new Random(seed), seed % 2 == 0).root();
        List<Sample> samples = Stream.generate(type.samples()).limit(20).toList();
        String schema = JSON.writeValueAsString(type.schema());
        try (SchemaTopic topic = new SchemaTopic(directory, "string", "jsonschema", TypeMapping.V2)) {
            int id = topic.registry.register("orders-value", "JSON", schema);
            for (Sample sample : samples) {
                topic.add(SchemaTopic.framed(id, JSON.writeValueAsBytes(sample.value())));
            }

            List<Record> rows = topic.publish();

            assertThat(topic.letters()).as("seed %d", seed).isEmpty();
            assertThat(rows).hasSameSizeAs(samples);
            for (int i = 0; i < rows.size(); i++) {
                Record row = rows.get(i);
                Sample sample = samples.get(i);
                List<String> exact = new ArrayList<>(SchemaTopic.exactTexts(row));
                assertThat(row)
                        .as("seed %d, offset %d", seed, i)
                        .satisfies(read -> sample.check().verify(read, exact));
                assertThat(exact)
                        .as("seed %d: unexpected texts in _exact", seed)
                        .isEmpty();
            }
        }
    }
}
