// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened in the cluster. Brokers that see the same change of the metadata create equal events, except that a broker
 * that applies several changes at once gives all of them the time of the last.
 *
 * @param nodeId the broker that it is about; −1 if none
 * @param level {@code good}, {@code note} or {@code bad}
 * @param topic the topic that the text reveals
 * @param key identifies the problem that begins, or ends if the level is {@code good}; otherwise the kind of event, or empty
 * @param endedEpoch the broker epoch of the session that ended, which identifies the event whatever its time
 */
public record Event(
        long atMs,
        int nodeId,
        String level,
        String text,
        @Nullable String topic,
        String key,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long endedEpoch) {
    Event(long atMs, int nodeId, String level, String text, @Nullable String topic, String key) {
        this(atMs, nodeId, level, text, topic, key, null);
    }
}
