// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import io.freshet.broker.api.KafkaErrors;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.produce.ForwardedWrite;
import io.freshet.broker.produce.WriteRouter;
import io.freshet.common.runtime.Clock;
import io.freshet.link.state.Link;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import io.freshet.link.state.Phase;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Decides by a linked topic's phase whether a write is forwarded, held, rejected or appended locally. Thread-safe; never blocks. */
final class WriteForwarder implements WriteRouter {
    /** Of all forwarded writes in flight. Beyond it, writes wait for a slow source and are rejected for a failing one. */
    static final long MAX_BYTES = 32L << 20;

    /** What a write occupies besides its batch. */
    private static final long OVERHEAD_BYTES = 1024;

    private final LinkStore store;
    private final Source source;
    private final Clock clock;
    private final Counter heldRequests;
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean isFailing;
    private volatile Holding holding;
    private volatile Runnable changeListener = () -> {};

    /** Guarded by this. */
    private final Map<TopicPartition, PartitionWrites> partitions = new HashMap<>();

    /** Sends one write to the source of a link. */
    interface Source {
        CompletableFuture<Outcome> send(Link link, LinkedTopic topic, ForwardedWrite write);
    }

    private record Holding(Links links, boolean isAnyHeld) {
        static Holding of(Links links) {
            return new Holding(
                    links,
                    links.all().stream()
                            .flatMap(link -> links.topicsOf(link.name()).stream())
                            .anyMatch(WriteForwarder::holdsWrites));
        }
    }

    WriteForwarder(LinkStore store, Source source, Clock clock, MeterRegistry meters) {
        this.store = store;
        this.source = source;
        this.clock = clock;
        heldRequests = meters.counter("freshet.link.held.requests");
        holding = Holding.of(store.current());
    }

    static boolean holdsWrites(LinkedTopic topic) {
        return topic.phase() == Phase.SWITCHING || topic.phase() == Phase.RETURNING;
    }

    @Override
    public boolean isHolding() {
        Links links = store.current();
        Holding known = holding;
        if (!known.links.equals(links)) {
            known = Holding.of(links);
            holding = known;
        }
        return known.isAnyHeld || isFull();
    }

    @Override
    public boolean isHeld(String name) {
        LinkedTopic topic = store.current().topic(name);
        return topic != null && (holdsWrites(topic) || (topic.phase() == Phase.COPYING && isFull() && !isFailing));
    }

    @Override
    public void whenChanged(Runnable listener) {
        changeListener = listener;
    }

    @Override
    public void onHeld() {
        heldRequests.increment();
    }

    @Override
    public boolean isAdapting() {
        return !store.current().isEmpty();
    }

    @Override
    public void adapt(String name, MemoryRecords records, RecordBatch first) {
        Links links = store.current();
        LinkedTopic topic = links.topic(name);
        if (topic != null) {
            links.link(topic.link()).ifPresent(link -> EarlierProducers.substitute(link, records, first));
        }
    }

    private boolean isFull() {
        return bytes.get() >= MAX_BYTES;
    }

    @Override
    public boolean isForwarded(String name, RecordBatch batch) {
        Links links = store.current();
        LinkedTopic topic = links.topic(name);
        if (topic == null) {
            return false;
        }
        Link link = links.link(topic.link()).orElse(null);
        if (link != null && EarlierProducers.includes(link, batch)) {
            if (batch.isTransactional()) {
                throw new InvalidRecordException("Producer ID " + batch.producerId() + " was assigned before link "
                        + topic.link() + " was created, so a producer of the source cluster may have the same ID."
                        + " Restart the producer to write transactions to linked topic " + name + ".");
            }
            batch.ensureValid();
            throw Outcome.notWritten("Topic " + name + " was linked while the request waited; retry")
                    .error();
        }
        if (batch.isTransactional() && topic.phase().isCopied()) {
            throw new InvalidRecordException("Linked topic " + name + " does not accept transactional writes until it"
                    + " is switched to this cluster. Write to the source cluster, or run freshet link switch "
                    + topic.link() + ".");
        }
        return topic.phase().isCopied();
    }

    @Override
    public void forward(ForwardedWrite write) {
        if (isFull() && isFailing) {
            throw Outcome.notWritten("Too many writes are waiting for the source cluster of this linked topic; retry")
                    .error();
        }
        PartitionWrites writes;
        boolean isFirst;
        synchronized (this) {
            writes = writesOf(write.log());
            isFirst = writes.add(write);
        }
        long size = write.records().sizeInBytes() + OVERHEAD_BYTES;
        bytes.addAndGet(size);
        write.result().whenComplete((written, error) -> {
            bytes.addAndGet(-size);
            isFailing = error != null;
            changeListener.run();
        });
        if (isFirst) {
            writes.send(write);
        }
    }

    private PartitionWrites writesOf(Partition log) {
        return partitions.computeIfAbsent(
                log.id().topicPartition(),
                id -> new PartitionWrites(log, () -> store.current().topic(id.topic()), this::send, clock));
    }

    private CompletableFuture<Outcome> send(ForwardedWrite write) {
        Links links = store.current();
        LinkedTopic topic = links.topic(write.log().id().topic());
        Link link = topic == null ? null : links.link(topic.link()).orElse(null);
        if (topic == null || link == null || !topic.phase().isCopied()) {
            return CompletableFuture.completedFuture(Outcome.notWritten("The link of this topic has changed; retry"));
        }
        try {
            write.requireSendable().run();
            // The source may not know the batch by its producer, if the feed wrote it there before a return.
            var known = write.log().copy().durableDuplicate(write.records().firstBatch());
            if (known.isPresent()) {
                return CompletableFuture.completedFuture(Outcome.duplicate(known.get(), write.log()));
            }
            return source.send(link, topic, write).exceptionally(error -> Outcome.of(error, true));
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(new Outcome.Failed(KafkaErrors.recordExceptionOf(e), false));
        }
    }

    /** Looks for direct writes to the partitions that this broker leads, and forgets all other partitions. */
    void observe(Collection<Partition> led) {
        Links links = store.current();
        Set<TopicPartition> linked = new HashSet<>();
        for (Partition log : led) {
            LinkedTopic topic = links.topic(log.id().topic());
            if (topic != null && topic.phase() != Phase.FINISHED) {
                linked.add(log.id().topicPartition());
                synchronized (this) {
                    writesOf(log).observe(log);
                }
            }
        }
        synchronized (this) {
            partitions
                    .entrySet()
                    .removeIf(entry ->
                            !linked.contains(entry.getKey()) && entry.getValue().isIdle());
        }
    }

    List<WriteStatus> statuses(String link, Collection<Partition> led) {
        Links links = store.current();
        List<WriteStatus> statuses = new ArrayList<>();
        for (Partition log : led) {
            LinkedTopic topic = links.topic(log.id().topic());
            if (topic != null && topic.link().equals(link) && topic.phase() != Phase.FINISHED && log.acceptsAppends()) {
                synchronized (this) {
                    statuses.add(writesOf(log).status(log, topic));
                }
            }
        }
        return statuses;
    }
}
