// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.formats;

import io.freshet.common.runtime.Clock;
import io.freshet.schemas.formats.client.RegistryWaits;
import io.freshet.schemas.formats.client.SchemaRegistry;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.columns.MismatchPolicy;
import io.freshet.tables.engine.formats.RegistryDecoder.Part;
import io.freshet.tables.engine.rows.ColumnFormat;
import io.freshet.tables.engine.rows.RowLayout;
import io.freshet.tables.engine.settings.Envelope;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.settings.TableMode;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.iceberg.Table;

/**
 * How keys and values of one table are read. Schemas that were seen stay known. Used by one thread.
 *
 * @param confirmation to run before decoded records are committed; fails with UNAVAILABLE if they must be decoded again
 */
public record Decoders(Decoder keys, Decoder values, SeenSchemas seen, Runnable confirmation) {
    /** For decoders that use no registry. */
    public Decoders(Decoder keys, Decoder values) {
        this(keys, values, new SeenSchemas(), () -> {});
    }

    /** For a table that has been published to, and therefore records its topic. */
    public static Decoders of(Table table, RowSettings settings, RegistryWaits waits) {
        String topic = TopicBinding.of(TopicBinding.metadata(table))
                .map(TopicBinding::topic)
                .orElse("");
        return of(topic, table, settings, waits);
    }

    /** @param topic whose subjects select the contexts of schema IDs */
    public static Decoders of(String topic, Table table, RowSettings settings, RegistryWaits waits) {
        RowLayout layout = RowLayout.of(table);
        TypeMapping mapping = TypeMapping.of(table);
        Optional<String> subject = settings.registry().subject();
        Supplier<SchemaRegistry> registry = () -> settings.registry().client(topic, waits);
        SeenSchemas seen = new SeenSchemas();
        boolean isLenient = settings.mismatches().orElse(MismatchPolicy.of(table)) == MismatchPolicy.keep;
        Decoder keys = of(layout.key(), registry, Part.keys(topic), Optional.empty(), table, seen, isLenient);
        Decoder values = of(layout.value(), registry, Part.values(topic), subject, table, seen, isLenient);
        Runnable confirmation = values instanceof SubjectDecoder withoutIds ? withoutIds::confirm : () -> {};
        Envelope envelope = settings.envelope();
        if (envelope == Envelope.none) {
            return new Decoders(keys, values, seen, confirmation);
        }
        // Debezium tables of the first mapping have columns that were inferred from the payload.
        boolean usesSchemas = mapping != TypeMapping.V1 || envelope != Envelope.debezium;
        boolean isUpsert = settings.mode() == TableMode.upsert;
        Decoder payloads = withConnectSchemas(values, usesSchemas);
        return new Decoders(
                withConnectSchemas(keys, usesSchemas),
                switch (envelope) {
                    case debezium -> new DebeziumDecoder(payloads, isUpsert, mapping);
                    case debezium_unwrapped -> new DebeziumUnwrappedDecoder(payloads, isUpsert);
                    case connect, none -> payloads;
                },
                seen,
                confirmation);
    }

    private static Decoder withConnectSchemas(Decoder decoder, boolean usesSchemas) {
        return decoder instanceof JsonDecoder json ? new ConnectJsonDecoder(json, usesSchemas) : decoder;
    }

    /** @param subject of data that has no schema ID */
    private static Decoder of(
            ColumnFormat format,
            Supplier<SchemaRegistry> registry,
            Part part,
            Optional<String> subject,
            Table table,
            SeenSchemas seen,
            boolean isLenient) {
        return switch (format) {
            case raw, string -> new PlainDecoder(format);
            case json -> new JsonDecoder(isLenient);
            case avro, protobuf, jsonschema -> {
                SchemaReader reader = SchemaReaders.of(format, subject.isEmpty(), part.isKey());
                TypeMapping mapping = TypeMapping.of(table);
                if (subject.isEmpty()) {
                    yield new RegistryDecoder(registry.get(), reader, part, mapping, seen);
                }
                if (format == ColumnFormat.protobuf) {
                    reader = new FirstMessageCheck(reader, table);
                }
                yield new SubjectDecoder(registry.get(), reader, subject.get(), mapping, Clock.system());
            }
        };
    }
}
