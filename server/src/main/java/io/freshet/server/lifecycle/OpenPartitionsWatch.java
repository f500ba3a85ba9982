// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.lifecycle;

import io.freshet.broker.partition.Partitions;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.MetadataNode;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/** Looks, a few times a second, whether every partition of the image that this broker leads is open. */
public final class OpenPartitionsWatch {
    private static final long PERIOD_MS = 20;
    private static final long MAX_STALL_WITHOUT_STORE_MS = 2_000;

    private final int brokerId;
    private final MetadataNode metadata;
    private final Partitions partitions;
    private final CompletableFuture<Void> future = new CompletableFuture<>();

    private final BooleanSupplier lacksStore;
    private long lastOpen;
    private long stalledMs;

    /** @param lacksStore whether the broker is starting without the object store */
    public OpenPartitionsWatch(
            int brokerId,
            MetadataNode metadata,
            Partitions partitions,
            BooleanSupplier lacksStore,
            NodeRuntime runtime) {
        this.lacksStore = lacksStore;
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.partitions = partitions;
        if (!check()) {
            Scheduler.Cancellable looking = runtime.scheduler().scheduleRepeatedly(PERIOD_MS, this::check);
            future.whenComplete((done, error) -> looking.cancel());
        }
    }

    /** Completes when all are open, except those with a damaged object or waiting for the store, which must not keep the others offline. */
    public CompletableFuture<Void> future() {
        return future;
    }

    private boolean check() {
        int wanted = 0;
        for (TopicImage topic : metadata.image().topics().topicsById().values()) {
            for (PartitionRegistration partition : topic.partitions().values()) {
                wanted += partition.leader == brokerId ? 1 : 0;
            }
        }
        long open = partitions.countOpenOrDamaged();
        stalledMs = open == lastOpen && lacksStore.getAsBoolean() ? stalledMs + PERIOD_MS : 0;
        lastOpen = open;
        if (open >= wanted || stalledMs > MAX_STALL_WITHOUT_STORE_MS) {
            future.complete(null);
        }
        return future.isDone();
    }
}
