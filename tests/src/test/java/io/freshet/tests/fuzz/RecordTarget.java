// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.freshet.common.ErrorKind;
import io.freshet.schemas.api.RegistryService;
import io.freshet.schemas.api.RegistryTransport;
import io.freshet.schemas.api.SchemaSource;
import io.freshet.schemas.formats.records.SchemaTexts;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.catalog.NewTable;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.columns.Arrangement;
import io.freshet.tables.engine.columns.GrowingTable;
import io.freshet.tables.engine.formats.ConvertedRecord;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.RowConverter;
import io.freshet.tables.engine.formats.TypeMapping;
import io.freshet.tables.engine.settings.Envelope;
import io.freshet.tables.engine.settings.RowSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.StaticTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The decoders of tables, with the conversion to rows, and those of the console. An input has a format, options, and pairs of a schema
 * and a value.
 */
final class RecordTarget implements FuzzTarget {
    private static final Map<String, String> SCHEMA_TYPES =
            Map.of("avro", "AVRO", "protobuf", "PROTOBUF", "jsonschema", "JSON", "json", "JSON");
    private static final Pattern LOOKUP = Pattern.compile("/schemas/ids/(\\d+)(\\?.*)?");
    /** The reasons of dead letters that stand for an exception. */
    private static final Pattern UNEXPECTED =
            Pattern.compile("because of an unexpected error|cannot be mapped to columns: ");

    @Override
    public List<byte[]> seeds() {
        return RecordSeeds.all();
    }

    @Override
    public boolean accepts(byte[] input) {
        List<byte[]> parts = Samples.split(input);
        String format = Samples.text(parts.get(0));
        String type = SCHEMA_TYPES.get(format);
        if (type == null || parts.size() < 4) {
            return false;
        }
        RegistryTransport registry = (target, timeoutMs) -> lookUp(target, type, parts);
        PublishSettings settings = settings(format, Samples.text(parts.get(1))).withBuiltIn(topic -> registry);
        Table table = inMemory(settings.newTable());
        Decoders decoders = Decoders.of("t", table, settings.rows(), () -> true);
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        for (int id = 2; id + 1 < parts.size(); id += 2) {
            byte[] data = type.equals("JSON") ? EdgeValues.expand(parts.get(id + 1)) : parts.get(id + 1);
            byte[] withId = ByteBuffer.allocate(5 + data.length)
                    .put((byte) 0)
                    .putInt(id)
                    .put(data)
                    .array();
            byte[] value = format.equals("json") ? data : withId;
            FuzzTarget.succeeds(
                    () -> new SchemaTexts().read(new SchemaSource.BuiltIn(registry), "t-value", withId),
                    ErrorKind.INVALID);
            // The converter would hide the stack trace.
            FuzzTarget.succeeds(() -> decoders.values().decode(value), ErrorKind.INVALID);
            records.add(new ConsumerRecord<>("t", 0, id, null, value));
        }
        RowConverter converter = new RowConverter(
                new GrowingTable(table, Arrangement.NONE),
                decoders,
                settings.rows().envelope() == Envelope.debezium);
        boolean isValid = true;
        for (ConvertedRecord converted : converter.convert(records)) {
            if (UNEXPECTED.matcher(converted.reason()).find()) {
                throw new AssertionError(converted.reason());
            }
            isValid &= converted.isFitting();
        }
        return isValid;
    }

    /** The ID of a schema is its index in {@code parts}. */
    private static RegistryService.Response lookUp(String target, String type, List<byte[]> parts) {
        Matcher lookup = LOOKUP.matcher(target);
        if (!lookup.matches()) {
            return new RegistryService.Response(404, "{\"error_code\":40403}");
        }
        String schema = EdgeValues.text(parts.get(Integer.parseInt(lookup.group(1))));
        return new RegistryService.Response(
                200,
                JsonNodeFactory.instance
                        .objectNode()
                        .put("schemaType", type)
                        .put("schema", schema)
                        .toString());
    }

    private static PublishSettings settings(String format, String options) {
        boolean isUpsert = options.contains("upsert");
        Map<String, String> settings = Map.of(
                RowSettings.VALUE_FORMAT,
                format,
                RowSettings.ENVELOPE,
                Stream.of("connect", "debezium", "unwrapped")
                        .filter(options::contains)
                        .findFirst()
                        .orElse(""),
                RowSettings.MODE,
                isUpsert ? "upsert" : "",
                RowSettings.KEY_COLUMNS,
                isUpsert ? "a" : "");
        return PublishSettings.of("t", new TableName(List.of("n", "t")), settings)
                .creatingWith(options.contains("V1") ? TypeMapping.V1 : TypeMapping.V2);
    }

    private static Table inMemory(NewTable wanted) {
        TableMetadata metadata = TableMetadata.newTableMetadata(
                wanted.schema(), PartitionSpec.unpartitioned(), "memory:", wanted.properties());
        return new BaseTable(new StaticTableOperations(metadata, null, null), "t");
    }
}
