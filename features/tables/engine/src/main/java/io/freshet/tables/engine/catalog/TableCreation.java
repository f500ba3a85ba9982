// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.columns.ColumnRules;
import io.freshet.tables.engine.commit.Checkpoints;
import io.freshet.tables.engine.commit.TableTraits;
import io.freshet.tables.engine.index.DeleteMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;

/**
 * Creates tables in the form that a catalog accepts.
 *
 * @param location the directory for new tables; empty if the catalog or the namespace decides
 */
record TableCreation(CatalogDialect dialect, String location) {
    static final TableCreation STANDARD = new TableCreation(CatalogDialect.STANDARD, "");

    /** The catalog property with the value of {@code table.catalog.location}. */
    static final String LOCATION = "freshet.location";

    /** The limit of file systems. */
    static final int MAX_DIRECTORY_NAME = 255;

    private static final int SUFFIX_DIGITS = 8;

    private static final Map<String, String> PROPERTIES = Map.of(
            "format-version", "2",
            "commit.retry.num-retries", "20",
            "commit.retry.max-wait-ms", "2000",
            "write.parquet.row-group-size-bytes", Integer.toString(32 << 20));

    /** Each commit rewrites the whole history. A catalog that maintains its tables may fail to do so if these are set. */
    private static final Map<String, String> EXPIRATION = Map.of(
            TableProperties.MAX_SNAPSHOT_AGE_MS, Checkpoints.DEFAULT_MAX_AGE_MS,
            TableProperties.MIN_SNAPSHOTS_TO_KEEP, "20",
            TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true");

    static TableCreation of(CatalogDialect dialect, Map<String, String> catalogProperties) {
        return new TableCreation(
                dialect, catalogProperties.getOrDefault(LOCATION, "").strip());
    }

    /** The catalog properties with which a client of the broker creates tables in the same way. */
    Map<String, String> forClients() {
        // The commands of release 0.4.0 reject the name biglake.
        CatalogDialect known = isStandard() ? CatalogDialect.STANDARD : dialect;
        return equals(STANDARD) ? Map.of() : Map.of(CatalogDialect.PROPERTY, known.toString(), LOCATION, location);
    }

    /** Throws Iceberg's exceptions. */
    Table create(
            Catalog catalog,
            SupportsNamespaces namespaces,
            TableIdentifier name,
            NewTable wanted,
            Map<String, String> binding) {
        Schema schema = dialect == CatalogDialect.DATABRICKS
                ? new Schema(optional(wanted.schema().columns()))
                : wanted.schema();
        Catalog.TableBuilder builder = catalog.buildTable(name, schema)
                .withPartitionSpec(PartitionSpec.unpartitioned())
                .withProperties(PROPERTIES)
                .withProperties(expiresSnapshots() ? EXPIRATION : Map.of())
                .withProperties(dialect.traits())
                .withProperties(wanted.properties())
                .withProperties(binding);
        if (dialect == CatalogDialect.DATABRICKS && wanted.properties().containsKey(DeleteMode.PROPERTY)) {
            builder.withProperty(TableProperties.FORMAT_VERSION, "3"); // it supports only deletion vectors
        }
        // Capitals in a column name hide the table from Athena in S3 Tables, and break Snowflake on Glue.
        if (dialect == CatalogDialect.S3TABLES || dialect == CatalogDialect.GLUE) {
            builder.withProperty(ColumnRules.NAMES_PROPERTY, "lowercase");
        }
        Optional<String> directory = directory(namespaces, name);
        directory.ifPresent(parent -> builder.withLocation(uniqueLocation(parent, name)));
        if (directory.isEmpty() && isStandard() && catalog instanceof RESTCatalog) {
            try {
                Optional<String> parent = namespaceLocation(namespaces, name);
                if (parent.isPresent()) {
                    return builder.withLocation(uniqueLocation(parent.get(), name))
                            .create();
                }
            } catch (BadRequestException
                    | IllegalArgumentException
                    | ForbiddenException
                    | UnsupportedOperationException e) {
                builder.withLocation(null); // the catalog does not let clients choose
            }
        }
        try {
            return builder.create();
        } catch (BadRequestException | IllegalArgumentException e) {
            if (dialect != CatalogDialect.GLUE || directory.isPresent()) {
                throw e;
            }
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Glue requires a location for the table " + name + " (" + e.getMessage()
                            + "); set the location of the database " + name.namespace()
                            + " in Glue, or set table.catalog.location=s3://BUCKET/PREFIX in the broker configuration",
                    e);
        }
    }

    /** The suffix keeps a new table out of the directory of a dropped or renamed one. */
    static String uniqueLocation(String parent, TableIdentifier name) {
        return withoutSuffix(parent, name) + "-"
                + Randomness.secure().nextUuid().toString().substring(0, SUFFIX_DIGITS);
    }

    private static String withoutSuffix(String parent, TableIdentifier name) {
        int length = Math.min(name.name().length(), MAX_DIRECTORY_NAME - 1 - SUFFIX_DIGITS);
        return parent.replaceFirst("/+$", "") + "/" + name.name().substring(0, length);
    }

    /** Whether {@link #create} could choose this location. */
    boolean isUsual(SupportsNamespaces namespaces, TableIdentifier name, String candidate) {
        return directory(namespaces, name)
                .or(() -> namespaceLocation(namespaces, name))
                .filter(parent -> candidate.matches(Pattern.quote(withoutSuffix(parent, name)) + "(-[0-9a-f]{8,})?/?"))
                .isPresent();
    }

    private boolean isStandard() {
        return dialect == CatalogDialect.STANDARD || dialect == CatalogDialect.BIGLAKE;
    }

    private boolean expiresSnapshots() {
        TableTraits traits = TableTraits.of(dialect.traits());
        return traits.hasHistory() && !traits.isSelfMaintained();
    }

    private Optional<String> directory(SupportsNamespaces namespaces, TableIdentifier name) {
        if (!location.isEmpty()) {
            return Optional.of(location.replaceFirst("/+$", "") + "/" + name.namespace());
        }
        return dialect == CatalogDialect.GLUE ? namespaceLocation(namespaces, name) : Optional.empty();
    }

    private static Optional<String> namespaceLocation(SupportsNamespaces namespaces, TableIdentifier name) {
        Map<String, String> database = namespaces.loadNamespaceMetadata(name.namespace());
        return Stream.of("location", "locationUri")
                .map(key -> database.getOrDefault(key, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    private static List<NestedField> optional(List<NestedField> fields) {
        return fields.stream()
                .map(field -> NestedField.from(field)
                        .asOptional()
                        .ofType(optional(field.type()))
                        .build())
                .toList();
    }

    private static Type optional(Type type) {
        if (type.isStructType()) {
            return Types.StructType.of(optional(type.asStructType().fields()));
        }
        if (type.isListType()) {
            return Types.ListType.ofOptional(
                    type.asListType().elementId(), optional(type.asListType().elementType()));
        }
        return type;
    }

    /** Adds missing traits to a table of an earlier release. One that has been published to only gets the size limit. */
    void upgrade(Table table) {
        boolean isEmpty = table.currentSnapshot() == null;
        Map<String, String> missing = new HashMap<>(dialect.traits());
        missing.keySet()
                .removeIf(name -> table.properties().containsKey(name)
                        || !(isEmpty || name.equals(TableTraits.MAX_METADATA_BYTES)));
        if (missing.isEmpty()) {
            return;
        }
        UpdateProperties update = table.updateProperties();
        missing.forEach(update::set);
        if (isEmpty && !expiresSnapshots()) {
            EXPIRATION.keySet().forEach(update::remove);
        }
        update.commit();
    }
}
