// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.schemas;

import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import io.freshet.schemas.access.SubjectTopics;
import io.freshet.schemas.api.SchemaUsers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which registry owns the subjects of a linked topic. The source's does for as long as the source receives the topic's records,
 * because its consumers could not resolve an ID that only this cluster knows. Thread-safe; never blocks.
 */
record LinkedSubjects(Supplier<Links> links) implements SchemaUsers {
    /** A link follows its registry until all of its topics are released. */
    boolean isFollowing(Link link) {
        if (link.registry().url().isEmpty()) {
            return false;
        }
        List<LinkedTopic> topics = links.get().topicsOf(link.name());
        return topics.isEmpty() || !topics.stream().allMatch(LinkedSubjects::isReleased);
    }

    /** All subjects are, but those of released topics. */
    boolean isCopied(String subject) {
        return topicOf(subject).filter(LinkedSubjects::isReleased).isEmpty();
    }

    private static boolean isReleased(LinkedTopic topic) {
        return topic.phase() == Phase.FINISHED || !topic.hasWayBack();
    }

    private Optional<LinkedTopic> topicOf(String subject) {
        return Stream.of("-key", "-value")
                .filter(subject::endsWith)
                .findFirst()
                .map(suffix -> links.get().topic(SubjectTopics.topicOf(subject)));
    }

    @Override
    public Optional<String> rejection(String subject, String type, String text, Map<String, String> references) {
        return topicOf(subject)
                .filter(topic -> !isReleased(topic))
                .flatMap(topic -> links.get()
                        .link(topic.link())
                        .filter(link -> !link.registry().url().isEmpty())
                        .map(link -> "Link " + link
                                + " copies this subject from the source's schema registry until topic " + topic.name()
                                + " is finished. Register the schema there, and retry after a few seconds"));
    }

    @Override
    public Optional<String> need(String subject) {
        return Optional.empty();
    }
}
