// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import io.freshet.broker.lag.GroupLag;
import io.freshet.broker.lag.GroupLag.PartitionLag;
import io.freshet.broker.lag.GroupLags;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The groups that this broker coordinates, as they were when {@link GroupLags} was asked last: {@link MetricsEndpoints} asks it first. */
public record GroupSeries(GroupLags lags, String clusterId) implements SeriesSource {
    private static final double MS_PER_SECOND = 1000;

    @Override
    public void addTo(SeriesText text, Series.Page page) {
        List<GroupLag> groups = lags.last();
        if (page == Series.Page.MAIN) {
            text.add(Series.GROUP_COUNT, groups.size());
            addGroups(text, groups);
            addSums(text, groups);
        } else {
            groups.forEach(group -> addPartitions(text, group));
        }
    }

    private void addGroups(SeriesText text, List<GroupLag> groups) {
        var rows = text.addRows(groups.stream()
                .map(group -> new Totals(group.group(), group.members(), group.offsetsOutsideLog(), group.behindMs()))
                .toList());
        rows.add(
                Series.GROUP_MEMBERS,
                row -> SeriesText.labels(Series.GROUP_MEMBERS, row.group),
                row -> known(row.members));
        rows.add(
                Series.GROUP_OFFSETS_OUTSIDE_LOG,
                row -> SeriesText.labels(Series.GROUP_OFFSETS_OUTSIDE_LOG, row.group),
                Totals::offsetsOutsideLog);
        rows.add(
                Series.GROUP_MAX_LAG_SECONDS,
                row -> SeriesText.labels(Series.GROUP_MAX_LAG_SECONDS, clusterId, row.group),
                row -> known(row.behindMs) / MS_PER_SECOND);
    }

    private static void addSums(SeriesText text, List<GroupLag> groups) {
        var rows = text.addRows(groups.stream().flatMap(GroupSeries::sums).toList());
        rows.add(Series.GROUP_OFFSET_SUM, TopicSum::labels, TopicSum::offsets);
        rows.add(Series.GROUP_LAG_SUM, TopicSum::labels, TopicSum::lag);
    }

    private static Stream<TopicSum> sums(GroupLag group) {
        Map<String, TopicSum> byTopic = new TreeMap<>();
        for (PartitionLag partition : group.partitions()) {
            String topic = partition.topic();
            long lag = Math.max(0, partition.records());
            byTopic.merge(topic, new TopicSum(group.group(), topic, partition.committedOffset(), lag), TopicSum::plus);
        }
        return byTopic.values().stream();
    }

    private void addPartitions(SeriesText text, GroupLag group) {
        String name = group.group();
        Function<PartitionLag, Labels> labels =
                row -> SeriesText.labels(Series.GROUP_LAG, name, row.topic(), Integer.toString(row.partition()));
        var rows = text.addRows(group.partitions());
        rows.add(Series.GROUP_OFFSET, labels, PartitionLag::committedOffset);
        rows.add(Series.GROUP_LAG, labels, row -> known(row.records()));
        rows.add(
                Series.GROUP_LAG_SECONDS,
                row -> SeriesText.labels(
                        Series.GROUP_LAG_SECONDS, clusterId, name, row.topic(), Integer.toString(row.partition())),
                row -> known(row.behindMs()) / MS_PER_SECOND);
    }

    private static double known(long value) {
        return value < 0 ? Double.NaN : (double) value;
    }

    private record Totals(String group, int members, long offsetsOutsideLog, long behindMs) {}

    private record TopicSum(String group, String topic, long offsets, long lag) {
        TopicSum plus(TopicSum other) {
            return new TopicSum(group, topic, offsets + other.offsets, lag + other.lag);
        }

        Labels labels() {
            return SeriesText.labels(Series.GROUP_LAG_SUM, group, topic);
        }
    }
}
