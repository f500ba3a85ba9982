// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.errors.InconsistentTopicIdException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnknownLeaderEpochException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/**
 * Looks up a requested partition, and fails with Kafka's errors if this broker does not lead it. Immutable and thread-safe.
 *
 * @param <P> the required partition interface
 * @param open the partitions open on this broker
 * @param image the latest metadata, which distinguishes unknown partitions from those led elsewhere
 * @param mayServe whether this broker may act as owner of all its partitions now; cheap to call
 * @param mayServeWithoutLease whether it may serve a partition otherwise
 * @param mayReadPrefix whether it may at least return a partition's acknowledged records, and the offset at which they start
 */
public record LedPartitions<P extends PartitionLog>(
        Function<TopicPartition, Optional<? extends P>> open,
        Supplier<MetadataImage> image,
        BooleanSupplier mayServe,
        Predicate<PartitionLog> mayServeWithoutLease,
        Predicate<PartitionLog> mayReadPrefix) {

    /** Partitions that cannot be read unless they are served. */
    public LedPartitions(
            Function<TopicPartition, Optional<? extends P>> open,
            Supplier<MetadataImage> image,
            BooleanSupplier mayServe,
            Predicate<PartitionLog> mayServeWithoutLease) {
        this(open, image, mayServe, mayServeWithoutLease, log -> false);
    }

    /** Partitions that are served all or not at all. */
    public LedPartitions(
            Function<TopicPartition, Optional<? extends P>> open,
            Supplier<MetadataImage> image,
            BooleanSupplier mayServe) {
        this(open, image, mayServe, log -> false);
    }

    /** Whether this broker may acknowledge writes to {@code log} and serve reads of it now. */
    public boolean mayServe(PartitionLog log) {
        return mayServe.getAsBoolean() || mayServeWithoutLease.test(log);
    }
    /**
     * Returns the partition if this broker leads it and the caller's topic id and leader epoch are current. Otherwise throws the
     * corresponding Kafka exception.
     *
     * @param topicId the id that the caller expects, or {@link Uuid#ZERO_UUID}
     * @param currentLeaderEpoch the epoch that the caller expects, if it sent one
     */
    public P require(TopicPartition partition, Uuid topicId, Optional<Integer> currentLeaderEpoch) {
        return require(partition, topicId, currentLeaderEpoch, false);
    }

    /** As {@link #require}, but also if the partition may have a later leader. Unless {@link #mayServe}, the caller must not report its end. */
    public P requirePrefix(TopicPartition partition, Uuid topicId, Optional<Integer> currentLeaderEpoch) {
        return require(partition, topicId, currentLeaderEpoch, true);
    }

    private P require(
            TopicPartition partition, Uuid topicId, Optional<Integer> currentLeaderEpoch, boolean isPrefixEnough) {
        P log = open.apply(partition).orElse(null);
        if (log == null) {
            throw whyNotLed(partition);
        }
        if (!mayServe(log) && !(isPrefixEnough && mayReadPrefix.test(log))) {
            throw leaseIsOver(partition);
        }
        checkView(log.id(), log.leaderEpoch(), topicId, currentLeaderEpoch);
        return log;
    }

    /** Throws the Kafka exception for a caller whose topic ID or leader epoch is not the current one. */
    public static void checkView(
            TopicIdPartition id, int leaderEpoch, Uuid topicId, Optional<Integer> currentLeaderEpoch) {
        if (!topicId.equals(Uuid.ZERO_UUID) && !topicId.equals(id.topicId())) {
            throw new InconsistentTopicIdException(id.topicPartition() + " has topic id " + id.topicId() + ", not "
                    + topicId + "; refresh the metadata");
        }
        if (currentLeaderEpoch.isPresent()) {
            checkEpoch(id.topicPartition(), leaderEpoch, currentLeaderEpoch.get());
        }
    }

    /** The error returned while this broker has been out of contact with the cluster for so long that another may own the partition. */
    public static NotLeaderOrFollowerException leaseIsOver(TopicPartition partition) {
        return new NotLeaderOrFollowerException(
                "This broker has lost contact with the controller and may no longer be the leader of " + partition
                        + "; refresh the metadata and retry");
    }

    private static void checkEpoch(TopicPartition partition, int ours, int callers) {
        if (callers < ours) {
            throw new FencedLeaderEpochException(partition + " has leader epoch " + ours
                    + ", which is newer than the requested epoch " + callers + "; refresh the metadata");
        }
        if (callers > ours) {
            throw new UnknownLeaderEpochException(partition + " has leader epoch " + ours
                    + " on this broker, which is older than the requested epoch " + callers + "; retry");
        }
    }

    private RuntimeException whyNotLed(TopicPartition partition) {
        TopicImage topic = image.get().topics().getTopic(partition.topic());
        if (topic != null && topic.partitions().containsKey(partition.partition())) {
            return new NotLeaderOrFollowerException(
                    "This broker is not the leader of " + partition + "; refresh the metadata");
        }
        return new UnknownTopicOrPartitionException(partition + " does not exist");
    }
}
