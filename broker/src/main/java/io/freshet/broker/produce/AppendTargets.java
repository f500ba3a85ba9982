// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionLog;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that producers append to.
 *
 * @param isArriving whether this broker leads the partition and will have opened it in a moment; a cheap look
 * @param isLeaseLate whether the lease has expired and will probably be renewed in a moment
 * @param router null unless a feature has installed one
 */
public record AppendTargets(
        LedPartitions<Partition> led,
        Predicate<TopicPartition> isArriving,
        BooleanSupplier isLeaseLate,
        Supplier<@Nullable WriteRouter> router) {
    public AppendTargets(LedPartitions<Partition> led, Predicate<TopicPartition> isArriving) {
        this(led, isArriving, () -> false, () -> null);
    }

    /** Whether the lease or the router may hold some append. Cheap. */
    boolean mayHoldAny() {
        return isLeaseLate.getAsBoolean() || isRouterHolding();
    }

    boolean awaitsLease(PartitionLog log) {
        return isLeaseLate.getAsBoolean() && !led.mayServe(log);
    }

    private boolean isRouterHolding() {
        WriteRouter current = router.get();
        return current != null && current.isHolding();
    }

    void onHeld() {
        WriteRouter current = router.get();
        if (current != null && current.isHolding()) {
            current.onHeld();
        }
    }

    /** See {@link WriteRouter#adapt}. */
    void adapt(ProduceRequest request) {
        WriteRouter current = router.get();
        if (current == null || !current.isAdapting()) {
            return;
        }
        for (ProducePart part : ProducePart.of(request.data())) {
            RecordBatch first = part.firstBatch();
            String topic = topicOf(part.topic().name(), part.topic().topicId());
            if (first != null && topic != null) {
                current.adapt(topic, (MemoryRecords) part.partition().records(), first);
            }
        }
    }

    /** The router that forwards the batch, or null if it is to be appended here. Throws if the router rejects it. */
    @Nullable
    WriteRouter forwarderOf(String topic, RecordBatch batch) {
        WriteRouter current = router.get();
        return current != null && current.isForwarded(topic, batch) ? current : null;
    }

    /** Like {@link LedPartitions#require}, but rejects a partition that has failed and is about to be reopened. */
    Partition require(TopicPartition partition) {
        Partition log = led.require(partition, Uuid.ZERO_UUID, Optional.empty());
        if (log.isFailed()) {
            throw new NotLeaderOrFollowerException(
                    partition + " is not open on this broker; refresh the metadata and retry");
        }
        return log;
    }

    /**
     * Whether an append to the partition had better wait: uploads have to make room first, or the partition is just leaving
     * this broker or coming to it, the lease is late, or the router holds its topic.
     */
    boolean mustWait(TopicPartition partition) {
        Partition found = led.open().apply(partition).orElse(null);
        if (found == null) {
            return isArriving.test(partition);
        }
        WriteRouter current = router.get();
        return found.stream().isOverloaded()
                || found.isParked()
                || awaitsLease(found)
                || (current != null && current.isHeld(partition.topic()));
    }

    @Nullable
    String topicName(Uuid topicId) {
        TopicImage topic = led.image().get().topics().getTopic(topicId);
        return topic == null ? null : topic.name();
    }

    /** The name of the topic that a request names in one way or the other; null if the cluster does not know its id. */
    @Nullable
    String topicOf(@Nullable String name, Uuid topicId) {
        return topicId.equals(Uuid.ZERO_UUID) ? name : topicName(topicId);
    }
}
