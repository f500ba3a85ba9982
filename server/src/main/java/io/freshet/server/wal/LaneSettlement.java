// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import io.freshet.broker.config.WalKeys;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.WalLanes;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/**
 * Detects when the topics that have left this broker's block WAL have no records there that are not uploaded, so that they can fail
 * over. The result is a metadata offset, which covers no later change of a topic's lane. Thread-safe.
 */
public final class LaneSettlement {
    private static final long PERIOD_MS = 1_000;

    private final MetadataNode metadata;
    private final int brokerId;
    private final List<String> lanes;
    private final BiPredicate<TopicPartition, String> usesOnly;
    private final LongConsumer onSettled;
    private final AtomicBoolean isDue = new AtomicBoolean();

    /** The last image that the partitions have applied. The node's own image can be ahead of the configuration that they read. */
    private volatile MetadataImage applied = MetadataImage.EMPTY;

    /**
     * @param lanes the lanes that this broker runs, the default first
     * @param onSettled receives {@link WalLanes#settledOffset}
     */
    public LaneSettlement(
            MetadataNode metadata,
            int brokerId,
            List<String> lanes,
            BiPredicate<TopicPartition, String> usesOnly,
            LongConsumer onSettled) {
        this.metadata = metadata;
        this.brokerId = brokerId;
        this.lanes = lanes;
        this.usesOnly = usesOnly;
        this.onSettled = onSettled;
    }

    /**
     * Call after the partitions have been added as a listener.
     *
     * @param registered differs from the broker's lanes if the block WAL holds records from a run with other settings
     */
    public Scheduler.Cancellable start(List<String> registered, Scheduler scheduler) {
        if (!lanes.contains(WalLanes.BLOCK) || lanes.size() == 1) {
            return () -> {};
        }
        metadata.addListener(this::onChange);
        if (!registered.equals(lanes)
                || metadata.image().topics().topicsById().values().stream().anyMatch(this::hasChangedLane)) {
            isDue.set(true);
        }
        return scheduler.scheduleRepeatedly(PERIOD_MS, this::check);
    }

    private void onChange(MetadataDelta delta, MetadataImage image) {
        applied = image;
        if (delta.configsDelta() != null
                && delta.configsDelta().changes().keySet().stream()
                        .filter(resource -> resource.type() == ConfigResource.Type.TOPIC)
                        .anyMatch(resource -> hasChangedLane(image.topics().getTopic(resource.name())))) {
            isDue.set(true);
        }
    }

    private boolean hasChangedLane(@Nullable TopicImage topic) {
        return topic != null && metadata.manifests().laneChangeOffset(topic.id()) >= 0;
    }

    /** Below that level, a controller may record only the first change of a topic's lane. */
    private void check() {
        if (FreshetVersion.of(applied) < FreshetVersion.SCALE || !isDue.getAndSet(false)) {
            return;
        }
        MetadataImage image = applied;
        if (image.topics().topicsById().values().stream().allMatch(topic -> isSettled(image, topic))) {
            onSettled.accept(image.offset());
        } else {
            isDue.set(true);
        }
    }

    private boolean isSettled(MetadataImage image, TopicImage topic) {
        String lane = WalLanes.effective(
                lanes,
                image.configs()
                        .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                        .get(WalKeys.WAL_LANE));
        return !WalLanes.isShared(lane)
                || topic.partitions().entrySet().stream()
                        .filter(partition -> partition.getValue().leader == brokerId)
                        .allMatch(
                                partition -> usesOnly.test(new TopicPartition(topic.name(), partition.getKey()), lane));
    }
}
