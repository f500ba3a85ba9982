// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.Files;
import org.apache.iceberg.Schema;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.io.FileAppender;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HadoopDefaultsTest {
    private static final Schema SCHEMA = new Schema(Types.NestedField.required(1, "text", Types.StringType.get()));

    @TempDir
    Path directory;

    @Test
    void onlyTheBuildersConfigurationLacksTheDefaults() {
        Configuration lean = HadoopDefaults.skip(ignored -> new Configuration(), output("unused"));

        assertThat(lean.get("io.file.buffer.size")).isNull();
        assertThat(new Configuration().get("io.file.buffer.size")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zstd", "gzip", "snappy", "uncompressed"})
    void filesAreTheSameAsWithTheDefaults(String codec) throws IOException {
        write(Parquet.write(output("with")), codec);
        write(HadoopDefaults.skip(Parquet::write, output("without")), codec);

        assertThat(directory.resolve("without")).hasSameBinaryContentAs(directory.resolve("with"));
    }

    private OutputFile output(String name) {
        return Files.localOutput(directory.resolve(name).toFile());
    }

    private static void write(Parquet.WriteBuilder builder, String codec) throws IOException {
        List<Record> rows = IntStream.range(0, 5_000)
                .mapToObj(i -> GenericRecord.create(SCHEMA).copy("text", "row " + i))
                .toList();
        try (FileAppender<Record> writer = builder.schema(SCHEMA)
                .set(TableProperties.PARQUET_COMPRESSION, codec)
                .createWriterFunc(GenericParquetWriter::create)
                .build()) {
            writer.addAll(rows);
        }
    }
}
