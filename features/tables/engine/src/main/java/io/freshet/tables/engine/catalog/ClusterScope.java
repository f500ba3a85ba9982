// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.tables.api.ExternalCatalog;
import java.util.Map;
import org.apache.iceberg.Table;

/**
 * A cluster's part of a catalog. Tables in an external catalog record the cluster's ID, because their binding cannot distinguish a deleted
 * topic from another cluster's topic of the same name.
 *
 * @param clusterId empty if tables do not record it
 * @param servesAll whether the cluster's clients can reach every table in the catalog
 */
public record ClusterScope(String clusterId, boolean servesAll) {
    static final ClusterScope WHOLE_CATALOG = new ClusterScope("", true);

    static ClusterScope of(ExternalCatalog catalog) {
        return new ClusterScope(
                catalog.properties().getOrDefault(ExternalCatalog.CLUSTER_ID_OF_NEW_TABLES, ""),
                Boolean.parseBoolean(catalog.properties().get(ExternalCatalog.FORWARD_ALL)));
    }

    public boolean isRecordedIn(Map<String, String> tableProperties) {
        return clusterId.equals(tableProperties.get(ExternalCatalog.CLUSTER_ID));
    }

    boolean isMissingIn(Table table) {
        return !clusterId.isEmpty() && !isRecordedIn(table.properties());
    }

    void recordIn(Table table) {
        table.updateProperties().set(ExternalCatalog.CLUSTER_ID, clusterId).commit();
    }
}
