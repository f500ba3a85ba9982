// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import io.freshet.broker.partition.Partition;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;

/**
 * Per-partition series and counts for the partitions that this broker leads, and the cluster-wide series that one broker reports.
 *
 * @param open the partitions open on this broker
 * @param failedLanes how many WAL lanes have failed
 */
public record PartitionSeries(
        int nodeId,
        Supplier<MetadataImage> images,
        ToIntFunction<String> minIsrOfTopic,
        Supplier<? extends Collection<Partition>> open,
        Supplier<Integer> failedLanes)
        implements SeriesSource {
    @Override
    public void addTo(SeriesText text, Series.Page page) {
        Collection<Partition> partitions = open.get();
        MetadataImage image = images.get();
        InSyncReplicas inSync = InSyncReplicas.of(nodeId, image);
        if (page == Series.Page.PARTITIONS) {
            addPartitions(
                    text,
                    partitions.stream()
                            .flatMap(partition -> row(partition, image, inSync).stream())
                            .toList());
            return;
        }
        text.add(Series.LEADER_COUNT, partitions.size());
        text.add(Series.PARTITION_COUNT, partitions.size());
        addUnderReplicated(text, image, inSync);
        text.add(Series.OFFLINE_LOG_DIRECTORIES, failedLanes.get());
        addBrokers(text, image.cluster().brokers());
    }

    private void addUnderReplicated(SeriesText text, MetadataImage image, InSyncReplicas inSync) {
        int underReplicated = 0;
        int underMinIsr = 0;
        for (TopicImage topic : image.topics().topicsById().values()) {
            for (PartitionRegistration partition : topic.partitions().values()) {
                if (partition.leader == nodeId && inSync.count(partition) < partition.replicas.length) {
                    underReplicated++;
                    underMinIsr += inSync.count(partition) < minIsrOfTopic.applyAsInt(topic.name()) ? 1 : 0;
                }
            }
        }
        text.add(Series.UNDER_REPLICATED, underReplicated);
        text.add(Series.UNDER_MIN_ISR_COUNT, underMinIsr);
    }

    private void addBrokers(SeriesText text, Map<Integer, BrokerRegistration> brokers) {
        BrokerRegistration own = brokers.get(nodeId);
        if (own != null) {
            own.nodes().stream()
                    .findFirst()
                    .ifPresent(node -> text.add(
                            Series.BROKER_INFO,
                            SeriesText.labels(Series.BROKER_INFO, node.host() + ":" + node.port(), node.idString()),
                            1));
        }
        int[] serving = brokers.values().stream()
                .filter(broker -> !broker.fenced())
                .mapToInt(BrokerRegistration::id)
                .sorted()
                .toArray();
        if (serving.length > 0 && serving[0] == nodeId) {
            text.add(Series.BROKERS, serving.length);
        }
    }

    private Optional<Row> row(Partition partition, MetadataImage image, InSyncReplicas inSync) {
        String topic = partition.id().topic();
        int number = partition.id().partition();
        TopicImage known = image.topics().getTopic(partition.id().topicId());
        PartitionRegistration registration =
                known == null ? null : known.partitions().get(number);
        if (known == null || registration == null) {
            return Optional.empty();
        }
        int replicas = registration.replicas.length;
        return Optional.of(new Row(
                topic,
                number,
                known.partitions().size(),
                replicas,
                inSync.count(registration),
                Math.min(replicas, minIsrOfTopic.applyAsInt(topic)),
                partition.logStartOffset(),
                partition.highWatermark(),
                partition.logEndOffset(),
                partition.sizeBytes()));
    }

    private void addPartitions(SeriesText text, List<Row> partitions) {
        var rows = text.addRows(partitions);
        rows.add(
                Series.TOPIC_PARTITIONS,
                row -> SeriesText.labels(Series.TOPIC_PARTITIONS, row.topic),
                row -> row.partition == 0 ? row.partitionCount : Double.NaN);
        rows.add(Series.CURRENT_OFFSET, Row::labels, Row::highWatermark);
        rows.add(Series.OLDEST_OFFSET, Row::labels, Row::startOffset);
        rows.add(Series.LEADER, Row::labels, row -> nodeId);
        rows.add(Series.REPLICAS, Row::labels, Row::replicas);
        rows.add(Series.IN_SYNC_REPLICA, Row::labels, Row::isr);
        rows.add(Series.LEADER_IS_PREFERRED, Row::labels, row -> 1);
        rows.add(Series.UNDER_REPLICATED_PARTITION, Row::labels, row -> row.isr < row.replicas ? 1 : 0);
        rows.add(Series.LOG_SIZE, Row::labels, Row::sizeBytes);
        rows.add(Series.LOG_START, Row::labels, Row::startOffset);
        rows.add(Series.LOG_END, Row::labels, Row::endOffset);
        rows.add(Series.UNDER_MIN_ISR, Row::labels, row -> row.isr < row.minIsr ? 1 : 0);
        rows.add(Series.AT_MIN_ISR, Row::labels, row -> row.isr == row.minIsr ? 1 : 0);
        rows.add(Series.REPLICAS_COUNT, Row::labels, Row::replicas);
    }

    private record Row(
            String topic,
            int partition,
            int partitionCount,
            int replicas,
            int isr,
            int minIsr,
            long startOffset,
            long highWatermark,
            long endOffset,
            long sizeBytes) {
        Labels labels() {
            return SeriesText.labels(Series.LOG_SIZE, topic, Integer.toString(partition));
        }
    }
}
