// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.tables.api.LineageSettings;
import io.freshet.tables.engine.catalog.TableName;
import io.freshet.tables.engine.deadletters.DeadLetterLayout;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;

/** Writes the inputs and outputs of an event: the topic, the table and its dead letters. */
record Datasets(LineageSettings settings, String catalogType, String topic, TableName table) {
    /** Scheme, authority and path. Locations are not always valid URIs. */
    private static final Pattern LOCATION = Pattern.compile("(?s)(?:([a-zA-Z][\\w+.-]*):)?(?://([^/]*))?(.*?)/*");

    void addTo(ObjectNode event, Optional<TableView> view) {
        ObjectNode input = asTopic(event.putArray("inputs").addObject());
        ArrayNode outputs = event.putArray("outputs");
        view.ifPresent(found -> {
            ArrayNode fields = Facet.SCHEMA.addTo(input).putArray("fields");
            found.sources().values().stream()
                    .distinct()
                    .forEach(field -> fields.addObject().put("name", field));
            describe(addTable(outputs, table, found.location(), found.schema()), found);
            found.lettersLocation()
                    .ifPresent(location -> addTable(outputs, table.deadLetters(), location, DeadLetterLayout.schema()));
        });
    }

    private ObjectNode asTopic(ObjectNode node) {
        return node.put("namespace", settings.kafkaNamespace()).put("name", topic);
    }

    private void describe(ObjectNode output, TableView view) {
        view.snapshotId().ifPresent(id -> Facet.VERSION.addTo(output).put("datasetVersion", id.toString()));
        view.owner()
                .ifPresent(owner -> Facet.OWNERSHIP
                        .addTo(output)
                        .putArray("owners")
                        .addObject()
                        .put("name", owner));
        ObjectNode columns = Facet.COLUMN_LINEAGE.addTo(output).putObject("fields");
        view.sources()
                .forEach((column, field) -> asTopic(columns.putObject(column)
                                .putArray("inputFields")
                                .addObject())
                        .put("field", field)
                        .putArray("transformations")
                        .addObject()
                        .put("type", "DIRECT")
                        .put("subtype", "IDENTITY"));
    }

    /** As in OpenLineage's Spark integration, the location identifies a table, and its catalog name is a symlink. */
    private ObjectNode addTable(ArrayNode outputs, TableName name, String location, Schema schema) {
        ObjectNode output = identify(outputs.addObject(), location);
        Facet.SYMLINKS
                .addTo(output)
                .putArray("identifiers")
                .addObject()
                .put("namespace", settings.catalogNamespace())
                .put("name", name.toString())
                .put("type", "TABLE");
        Facet.CATALOG
                .addTo(output)
                .put("framework", "iceberg")
                .put("type", catalogType)
                .put("name", settings.catalogNamespace());
        Facet.STORAGE.addTo(output).put("storageLayer", "iceberg").put("fileFormat", "parquet");
        addFields(Facet.SCHEMA.addTo(output), schema.columns());
        return output;
    }

    static ObjectNode identify(ObjectNode dataset, String location) {
        Matcher parts = LOCATION.matcher(location);
        if (!parts.matches()) {
            throw new IllegalStateException("The pattern matches any location");
        }
        String scheme = parts.group(1) == null ? "file" : parts.group(1).replaceFirst("^s3[an]$", "s3");
        String authority = parts.group(2);
        String path = parts.group(3);
        return authority == null || authority.isEmpty()
                ? dataset.put("namespace", scheme).put("name", path)
                : dataset.put("namespace", scheme + "://" + authority)
                        .put("name", path.isEmpty() ? "/" : path.substring(1));
    }

    private static void addFields(ObjectNode parent, List<NestedField> columns) {
        ArrayNode fields = parent.putArray("fields");
        for (NestedField column : columns) {
            Type type = column.type();
            ObjectNode field = fields.addObject()
                    .put("name", column.name())
                    .put("type", type.isNestedType() ? type.typeId().name().toLowerCase(Locale.ROOT) : type.toString());
            if (column.doc() != null) {
                field.put("description", column.doc());
            }
            if (type.isNestedType()) {
                addFields(field, type.asNestedType().fields());
            }
        }
    }
}
