// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.common.stream.StreamSegment;
import io.freshet.metadata.Manifests;
import io.freshet.metadata.MetadataNode;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.image.TopicImage;

/** Which partitions end in one of some objects, for a message. */
final class PartitionsOfObjects {
    private static final int MAX_LOOKS = 10_000;

    private PartitionsOfObjects() {}

    /**
     * The names of partitions whose last segment is stored in one of {@code objectIds}; empty on a node that does not keep all manifests.
     */
    static List<String> names(MetadataNode metadata, List<Long> objectIds) {
        List<String> names = new ArrayList<>();
        if (!metadata.keepsEverything()) {
            return names;
        }
        int looks = 0;
        for (TopicImage topic : metadata.image().topics().topicsById().values()) {
            for (int partition : topic.partitions().keySet()) {
                if (++looks > MAX_LOOKS) {
                    return names;
                }
                OptionalLong stream = metadata.manifests().streamId(topic.id(), partition);
                if (stream.isPresent() && endsIn(metadata.manifests(), stream.getAsLong(), objectIds)) {
                    names.add(topic.name() + "-" + partition);
                }
            }
        }
        return names;
    }

    private static boolean endsIn(Manifests manifests, long streamId, List<Long> objectIds) {
        return manifests.stream(streamId)
                .map(state -> manifests.segments(streamId, state.endOffset() - 1, 1))
                .filter(last -> last.stream().map(StreamSegment::objectId).anyMatch(objectIds::contains))
                .isPresent();
    }
}
