// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import java.util.List;

/**
 * A table that was found in the warehouse.
 *
 * @param parts the levels of the namespace, followed by the table's own name
 * @param metadata location of the newest metadata file
 * @param topic the source topic; empty, like {@code topicId}, for a table that another engine writes
 */
public record FoundTable(List<String> parts, String metadata, long updatedAtMs, String topic, String topicId) {
    /** The qualified name. */
    public String name() {
        return String.join(".", parts);
    }
}
