// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import io.freshet.link.schemas.SchemaStatus;
import io.freshet.link.state.Link;
import io.freshet.link.state.Phase;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a link. This is the JSON of {@code freshet link status} and {@code /api/links}. A number that is not known is -1.
 *
 * @param secondsLeft until the listed topics have caught up; unknown if the lag is not shrinking
 * @param problems those that do not belong to a linked topic
 * @param notes what was deliberately not copied
 * @param schemas null if the link has no schema registry; its findings are also in {@code problems} and {@code notes}
 */
public record LinkReport(
        String name,
        String source,
        String sourceClusterId,
        boolean hasCredentials,
        Link.Selection selection,
        long maxBytesPerSecond,
        long secondsLeft,
        List<Topic> topics,
        List<String> problems,
        List<String> notes,
        @Nullable SchemaStatus schemas) {
    /** The response that lists links. */
    public record All(List<LinkReport> links) {}

    /**
     * @param lag the offsets that this cluster lacks while the topic is copied, and that the source lacks while it is switched
     * @param lagMs since the copy was last complete
     * @param copiedPercent of the source's offsets
     */
    public record Topic(
            String name,
            Phase phase,
            boolean hasWayBack,
            int partitions,
            long lag,
            long lagMs,
            int copiedPercent,
            long bytesPerSecond,
            List<String> problems) {}

    /** Of the topics that are copied; unknown lags count as 0. */
    static long copyLag(List<Topic> topics) {
        return topics.stream()
                .filter(topic -> topic.phase.isCopied())
                .mapToLong(topic -> Math.max(0, topic.lag))
                .sum();
    }
}
