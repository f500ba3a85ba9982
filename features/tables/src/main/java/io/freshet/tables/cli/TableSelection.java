// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.tables.engine.catalog.TableName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which table a command is for. */
final class TableSelection {
    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Select the table by its topic, using the default table name.")
    @Nullable
    String topic;

    @Option(names = "--table", paramLabel = "NAMESPACE.NAME", description = "Select the table by its name.")
    @Nullable
    String table;

    TableSelection() {}

    TableName name() {
        return topic == null ? TableName.parse(String.valueOf(table)) : TableName.ofTopic(topic);
    }
}
