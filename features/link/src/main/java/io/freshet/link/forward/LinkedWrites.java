// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.partition.Partitions;
import io.freshet.broker.produce.ForwardedWrite;
import io.freshet.common.runtime.Scheduler;
import io.freshet.link.context.LinkContext;
import io.freshet.link.context.LinkPart;
import io.freshet.link.state.Link;
import io.freshet.link.state.Links;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Connects {@link WriteForwarder} to the broker and to the sources. */
public final class LinkedWrites implements LinkPart {
    private static final long OBSERVATION_PERIOD_MS = 250;

    private final SourceWriters writers;
    private final Scheduler.Cancellable observation;

    public LinkedWrites(LinkContext context) {
        FeatureContext broker = context.broker();
        Partitions partitions = broker.topics().partitions();
        writers = new SourceWriters(context.sources(), broker.services().clock());
        WriteForwarder forwarding = new WriteForwarder(
                context.store(),
                (link, topic, write) -> writers.of(link)
                        .thenCompose(writer -> writer.send(write, topic.sourceTopicId()))
                        .exceptionally(error -> Outcome.of(error, false))
                        .thenApply(outcome -> count(broker.services().meters(), link, write, outcome)),
                broker.services().clock(),
                broker.services().meters());
        broker.topics().writeRouter().accept(forwarding);
        broker.endpoints()
                .peerRequests()
                .add(
                        WriteStatuses.SUBJECT,
                        request -> CompletableFuture.completedFuture(new WriteStatuses.Report(forwarding.statuses(
                                request.parameters().getOrDefault(WriteStatuses.LINK, ""), partitions.open()))));
        observation = broker.services().scheduler().scheduleRepeatedly(OBSERVATION_PERIOD_MS, () -> {
            Links links = context.store().current();
            forwarding.observe(links.isEmpty() ? List.of() : partitions.open());
            writers.retain(links);
        });
    }

    private static Outcome count(MeterRegistry meters, Link link, ForwardedWrite write, Outcome outcome) {
        Tags tags = Tags.of("link", link.name());
        Counter errors = meters.counter("freshet.link.forward.errors", tags);
        if (outcome instanceof Outcome.Accepted accepted) {
            meters.counter("freshet.link.forwarded.records", tags).increment((double)
                    (accepted.written().endOffset() - accepted.written().baseOffset()));
            meters.counter("freshet.link.forwarded.bytes", tags)
                    .increment(write.records().sizeInBytes());
        } else {
            errors.increment();
        }
        return outcome;
    }

    @Override
    public void close() {
        observation.cancel();
        writers.close();
    }
}
