// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.service;

import io.freshet.common.table.TableCluster;
import io.freshet.common.table.TableEngine;
import io.freshet.common.table.TableHost;
import io.freshet.common.table.TableService;
import io.freshet.common.table.TopicTable;
import java.util.Map;

/** Makes Iceberg tables. Named in {@code META-INF/services}. */
public final class IcebergEngine implements TableEngine {
    @Override
    public void check(String topic, Map<String, String> settings) {
        TopicSettings.of(new TopicTable(topic, "", settings));
    }

    @Override
    public TableService start(TableHost host, TableCluster cluster, Writing writing, long maintenanceIntervalMs) {
        return new TablePublishers(host, cluster, writing, maintenanceIntervalMs);
    }
}
