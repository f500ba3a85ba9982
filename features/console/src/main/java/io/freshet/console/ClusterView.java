// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Peers.Answers;
import io.freshet.broker.peers.Question;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.MetadataNode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;

/**
 * What the brokers have said lately, asked for again while somebody looks. Safe for use by many threads.
 *
 * <p>A visitor who wants a page at once, by {@code soon=true}, gets what is there within a moment, and asks again for the rest.
 */
final class ClusterView {
    /** People do not notice it, and a cluster of usual size has answered by then. */
    private static final long MOMENT_MS = 50;

    private final MetadataNode metadata;
    private final Peers peers;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Remembered<Answers<NodeFacts.Status>> status;
    private final Remembered<Answers<NodeFacts.Topics>> topics;
    private final Remembered<Answers<NodeFacts.Groups>> groups;
    private final GroupTrends trends;

    ClusterView(MetadataNode metadata, Peers peers, Clock clock, Scheduler scheduler) {
        this.metadata = metadata;
        this.peers = peers;
        this.clock = clock;
        this.scheduler = scheduler;
        this.trends = new GroupTrends(clock);
        this.status =
                new Remembered<>(() -> peers.askAll(Question.about(NodeAnswers.STATUS), NodeFacts.Status.class), clock);
        this.topics =
                new Remembered<>(() -> peers.askAll(Question.about(NodeAnswers.TOPICS), NodeFacts.Topics.class), clock);
        this.groups = new Remembered<>(
                () -> peers.askAll(Question.about(NodeAnswers.GROUPS), NodeFacts.Groups.class)
                        .thenApply(answers -> {
                            trends.take(answers.byBroker().values());
                            return answers;
                        }),
                clock);
    }

    MetadataNode metadata() {
        return metadata;
    }

    MetadataImage image() {
        return metadata.image();
    }

    Peers peers() {
        return peers;
    }

    long nowMs() {
        return clock.wallMs();
    }

    /** What was asked: all of it, or {@link #soon} if the page's parameters say so. */
    <T> CompletableFuture<Answers<T>> as(Map<String, String> parameters, CompletableFuture<Answers<T>> asked) {
        return Boolean.parseBoolean(parameters.get("soon")) ? soon(asked) : asked;
    }

    /** None of the answers if they are not there within a moment; they will be remembered when they come. */
    <T> CompletableFuture<Answers<T>> soon(CompletableFuture<Answers<T>> asked) {
        if (asked.isDone()) {
            return asked;
        }
        CompletableFuture<Answers<T>> soon = asked.copy();
        Scheduler.Cancellable patience = scheduler.schedule(MOMENT_MS, () -> soon.complete(Answers.none()));
        soon.whenComplete((value, error) -> patience.cancel());
        return soon;
    }

    CompletableFuture<Answers<NodeFacts.Status>> status() {
        return status.get();
    }

    CompletableFuture<Answers<NodeFacts.Topics>> topics() {
        return topics.get();
    }

    CompletableFuture<Answers<NodeFacts.Groups>> groups() {
        return groups.get();
    }

    GroupTrends trends() {
        return trends;
    }
}
