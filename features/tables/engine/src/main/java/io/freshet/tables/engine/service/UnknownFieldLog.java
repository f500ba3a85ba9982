// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.shape.UnknownFields;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.iceberg.Table;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the {@link UnknownFields} of each table when they change. Thread-safe. */
final class UnknownFieldLog {
    private static final Logger LOG = LoggerFactory.getLogger(UnknownFieldLog.class);

    /** By topic name. */
    private final Map<String, String> logged = new ConcurrentHashMap<>();

    void log(TopicTable topic, Table table, RowSettings settings) {
        String text = UnknownFields.of(table, settings).orElse(null);
        if (text == null) {
            logged.remove(topic.topic());
        } else if (!text.equals(logged.put(topic.topic(), text))) {
            LOG.warn("Check the table settings of topic {}. {}", topic.topic(), text);
        }
    }
}
