// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import io.freshet.broker.traffic.TopicTraffic.Totals;
import io.freshet.broker.traffic.TrafficByTopic;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;

/** Traffic by topic. As in Kafka, a topic that has been unused since startup has no series, which keeps the response small. */
public record TopicSeries(TrafficByTopic traffic) implements SeriesSource {
    @Override
    public void addTo(SeriesText text, Series.Page page) {
        if (page != Series.Page.MAIN) {
            return;
        }
        List<Row> all = traffic.all().stream()
                .map(topic -> new Row(topic.topic(), topic.totals()))
                .toList();
        var written = text.addRows(all.stream().filter(Row::isWritten).toList());
        written.add(Series.BYTES_IN, Row::labels, row -> row.totals.bytesIn());
        written.add(Series.MESSAGES_IN, Row::labels, row -> row.totals.recordsIn());
        written.add(Series.PRODUCE_REQUESTS, Row::labels, row -> row.totals.produceRequests());
        written.add(Series.FAILED_PRODUCE_REQUESTS, Row::labels, row -> row.totals.failedProduceRequests());
        var read = text.addRows(all.stream().filter(Row::isRead).toList());
        read.add(Series.BYTES_OUT, Row::labels, row -> row.totals.bytesOut());
        read.add(Series.FETCH_REQUESTS, Row::labels, row -> row.totals.fetchRequests());
        read.add(Series.FAILED_FETCH_REQUESTS, Row::labels, row -> row.totals.failedFetchRequests());
    }

    private record Row(String topic, Totals totals) {
        Labels labels() {
            return SeriesText.labels(Series.BYTES_IN, topic);
        }

        boolean isWritten() {
            return totals.recordsIn() > 0 || totals.produceRequests() > 0;
        }

        boolean isRead() {
            return totals.bytesOut() > 0 || totals.fetchRequests() > 0;
        }
    }
}
