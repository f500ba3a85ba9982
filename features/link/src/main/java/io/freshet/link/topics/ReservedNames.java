// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.topics;

import io.freshet.common.FreshetException;
import io.freshet.link.context.LinkContext;
import io.freshet.link.follow.TopicScope;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Keeps clients from creating the topics that a link will create. Stateless; never blocks. */
record ReservedNames(LinkContext context, SourceCalls calls) {
    /** Two rounds of following. */
    private static final long MAX_WAIT_MS = 10_000;

    /** The errors for the names that are not free. It waits for their copies, because a client uses an existing topic at once. */
    CompletableFuture<Map<String, ApiError>> check(List<String> names, long timeoutMs) {
        long waitMs = Math.min(MAX_WAIT_MS, timeoutMs / 2);
        Links links = context.store().current();
        Map<String, ApiError> errors = new ConcurrentHashMap<>();
        Set<String> atSource = ConcurrentHashMap.newKeySet();
        List<CompletableFuture<?>> lookups = new ArrayList<>();
        for (Link link : links.all()) {
            Set<String> selected = names.stream()
                    .filter(name -> links.topic(name) == null && !exists(name) && Topic.isValid(name))
                    .filter(TopicScope.selectedBy(link))
                    .collect(Collectors.toSet());
            if (!selected.isEmpty()) {
                var described = SourceCalls.describe(calls.admin(link), selected);
                boolean needsSource = needsSource(links.topicsOf(link.name()));
                selected.forEach(name -> lookups.add(described
                        .apply(name)
                        .thenRun(() -> atSource.add(name))
                        .exceptionally(error -> {
                            if (needsSource && !isAbsence(FreshetException.unwrap(error))) {
                                errors.put(name, unreachable(link, name));
                            }
                            return null;
                        })));
            }
        }
        Predicate<String> isReserved = name -> atSource.contains(name) || isLinked(name);
        return CompletableFuture.allOf(lookups.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> Polling.until(
                        context, waitMs, () -> names.stream().filter(isReserved).allMatch(this::exists)))
                .thenApply(done -> {
                    names.stream().filter(isReserved).forEach(name -> errors.put(name, taken(name)));
                    return errors;
                });
    }

    /** Once all topics are switched, the loss of the source must not prevent the creation of topics. */
    private static boolean needsSource(List<LinkedTopic> topics) {
        return topics.isEmpty()
                || topics.stream().anyMatch(topic -> topic.phase().isCopied());
    }

    /** A link does not copy a topic that its user may not describe. */
    private static boolean isAbsence(Throwable error) {
        return error instanceof UnknownTopicOrPartitionException || error instanceof TopicAuthorizationException;
    }

    private static ApiError unreachable(Link link, String name) {
        return new ApiError(
                Errors.REQUEST_TIMED_OUT,
                "Link " + link.name() + " selects topic " + name
                        + " and cannot check whether its source has it. Retry when the source is available, or run freshet link exclude for the topic.");
    }

    private ApiError taken(String name) {
        return new ApiError(
                Errors.TOPIC_ALREADY_EXISTS,
                "Topic '" + name + "' already exists"
                        + (exists(name)
                                ? "."
                                : " in a cluster link. If its copy does not appear, see freshet link status."));
    }

    private boolean isLinked(String name) {
        LinkedTopic entry = context.store().current().topic(name);
        return entry != null && entry.phase() != Phase.FINISHED;
    }

    private boolean exists(String name) {
        return context.broker().metadata().image().topics().getTopic(name) != null;
    }
}
