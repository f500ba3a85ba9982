// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.lineage;

import com.fasterxml.jackson.databind.node.ObjectNode;

/** The facets in events, with the versions of their schemas. */
enum Facet {
    JOB_TYPE("jobType", "2-0-4", "JobTypeJobFacet"),
    ERROR("errorMessage", "1-0-1", "ErrorMessageRunFacet"),
    SCHEMA("schema", "1-2-0", "SchemaDatasetFacet"),
    COLUMN_LINEAGE("columnLineage", "1-2-0", "ColumnLineageDatasetFacet"),
    SYMLINKS("symlinks", "1-0-1", "SymlinksDatasetFacet"),
    CATALOG("catalog", "1-1-0", "CatalogDatasetFacet"),
    STORAGE("storage", "1-0-1", "StorageDatasetFacet"),
    VERSION("version", "1-0-1", "DatasetVersionDatasetFacet"),
    OWNERSHIP("ownership", "1-0-1", "OwnershipDatasetFacet"),
    STATISTICS("outputStatistics", "1-0-2", "OutputStatisticsOutputDatasetFacet"),
    OWN("freshet_table", Facet.SPECIFICATION + "#/$defs/RunFacet");

    static final String SPECIFICATION = "https://openlineage.io/spec/2-0-2/OpenLineage.json";
    static final String PRODUCER = "urn:freshet:tables";

    private final String key;
    private final String schemaUrl;

    Facet(String key, String version, String type) {
        this(key, "https://openlineage.io/spec/facets/" + version + "/" + type + ".json#/$defs/" + type);
    }

    Facet(String key, String schemaUrl) {
        this.key = key;
        this.schemaUrl = schemaUrl;
    }

    /** Adds the facet to a run, job or dataset, and returns it for the caller to fill. */
    ObjectNode addTo(ObjectNode owner) {
        return owner.withObjectProperty(this == STATISTICS ? "outputFacets" : "facets")
                .putObject(key)
                .put("_producer", PRODUCER)
                .put("_schemaURL", schemaUrl);
    }
}
