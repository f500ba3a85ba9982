// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A record of the topic.
 *
 * @param id its index among the records of all partitions
 * @param value a null node for a tombstone, and a missing node if the value is invalid in the topic's format
 */
record Sent(int id, Place place, long timestampMs, String key, JsonNode value) {
    record Place(int partition, long offset) {
        static Place of(JsonNode row) {
            return new Place(
                    row.at("/_kafka/partition").asInt(),
                    row.at("/_kafka/offset").asLong());
        }

        @Override
        public String toString() {
            return partition + ":" + offset;
        }
    }

    boolean isValid() {
        return !value.isMissingNode();
    }

    boolean isTombstone() {
        return value.isNull();
    }

    @Override
    public String toString() {
        String text = isValid() ? value.toString() : "invalid";
        return "record " + place + " (key " + key + ", " + text.substring(0, Math.min(text.length(), 600)) + ")";
    }
}
