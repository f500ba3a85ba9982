// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.state;

/**
 * A topic that belongs to a link. It is stored as JSON, so the names of its components are part of the format.
 *
 * @param sourceTopicId empty if the source has no topic IDs
 * @param epoch incremented by each change of the phase
 * @param sinceMs when the phase began
 * @param changeId unique to the last change of the phase, so that two concurrent changes never look like one
 * @param hasWayBack false if the topic was switched without a feed to the source
 */
public record LinkedTopic(
        String name,
        String link,
        String sourceTopicId,
        Phase phase,
        long epoch,
        long sinceMs,
        String changeId,
        boolean hasWayBack) {
    public static LinkedTopic copying(String name, String link, String sourceTopicId, long nowMs) {
        return new LinkedTopic(name, link, sourceTopicId, Phase.COPYING, 0, nowMs, "", true);
    }

    public LinkedTopic next(Phase nextPhase, long nowMs, String nextChangeId) {
        return new LinkedTopic(name, link, sourceTopicId, nextPhase, epoch + 1, nowMs, nextChangeId, hasWayBack);
    }

    public LinkedTopic withoutWayBack() {
        return new LinkedTopic(name, link, sourceTopicId, phase, epoch, sinceMs, changeId, false);
    }
}
