// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import io.freshet.broker.lag.GroupLag;
import io.freshet.broker.lag.GroupLag.PartitionLag;
import io.freshet.broker.lag.GroupLags;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The groups that this broker coordinates, as they were when {@link GroupLags} was asked last: {@link MetricsEndpoints} asks it first. */
public record GroupSeries(GroupLags lags, String clusterId) implements SeriesSource {
    private static final double MS_PER_SECOND = 1000;

    @Override
    public void addTo(SeriesText text, Series.Page page) {
        List<GroupLag> groups = lags.last();
        if (page == Series.Page.MAIN) {
            text.add(Series.GROUP_COUNT, groups.size());
            groups.forEach(group -> addSums(text, group));
        } else {
            groups.forEach(group -> addPartitions(text, group));
        }
    }

    private void addSums(SeriesText text, GroupLag group) {
        String name = group.group();
        if (group.members() >= 0) {
            text.add(Series.GROUP_MEMBERS, SeriesText.labels(Series.GROUP_MEMBERS, name), group.members());
        }
        Map<String, List<PartitionLag>> byTopic = group.partitions().stream()
                .collect(Collectors.groupingBy(PartitionLag::topic, TreeMap::new, Collectors.toList()));
        byTopic.forEach((topic, partitions) -> {
            var labels = SeriesText.labels(Series.GROUP_LAG_SUM, name, topic);
            text.add(
                    Series.GROUP_OFFSET_SUM,
                    labels,
                    partitions.stream().mapToLong(PartitionLag::committedOffset).sum());
            text.add(
                    Series.GROUP_LAG_SUM,
                    labels,
                    partitions.stream()
                            .mapToLong(partition -> Math.max(0, partition.records()))
                            .sum());
        });
        text.add(Series.GROUP_OFFSETS_OUTSIDE_LOG, SeriesText.labels(Series.GROUP_OFFSETS_OUTSIDE_LOG, name), (double)
                group.offsetsOutsideLog());
        if (group.behindMs() >= 0) {
            text.add(
                    Series.GROUP_MAX_LAG_SECONDS,
                    SeriesText.labels(Series.GROUP_MAX_LAG_SECONDS, clusterId, name),
                    group.behindMs() / MS_PER_SECOND);
        }
    }

    private void addPartitions(SeriesText text, GroupLag group) {
        String name = group.group();
        for (PartitionLag partition : group.partitions()) {
            String number = Integer.toString(partition.partition());
            var labels = SeriesText.labels(Series.GROUP_LAG, name, partition.topic(), number);
            text.add(Series.GROUP_OFFSET, labels, partition.committedOffset());
            if (partition.records() >= 0) {
                text.add(Series.GROUP_LAG, labels, partition.records());
            }
            if (partition.behindMs() >= 0) {
                text.add(
                        Series.GROUP_LAG_SECONDS,
                        SeriesText.labels(Series.GROUP_LAG_SECONDS, clusterId, name, partition.topic(), number),
                        partition.behindMs() / MS_PER_SECOND);
            }
        }
    }
}
