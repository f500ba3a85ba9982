// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.TopicDescription;

/** Which topics and topic configurations a link follows. */
public final class TopicScope {
    private TopicScope() {}

    /** The names that the link copies if the source has them. */
    public static Predicate<String> selectedBy(Link link) {
        return Clusters.matcher(link.selection().topics())
                .and(Clusters.matcher(link.selection().excludedTopics()).negate())
                .and(name -> !name.startsWith(Link.REHEARSAL_PREFIX) || name.equals(link.name()))
                .and(name -> !name.startsWith("__"));
    }

    public static boolean followsConfig(String key) {
        return ConfigPlan.isCopied(key);
    }

    /** False if the source has re-created the topic. */
    public static boolean isSameTopic(LinkedTopic linked, TopicDescription atSource) {
        return Clusters.isSameTopic(linked, atSource);
    }
}
