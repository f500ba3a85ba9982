// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import java.util.Arrays;
import java.util.stream.Collectors;

/** Writes docs/reference/metrics.md from {@link Series} and {@link OwnMeters}; a test keeps the file fresh. */
final class MetricsReference {
    private static final String BEGINNING = """
            # Metrics

            <!-- Generated from Series and OwnMeters; a test compares. -->

            Each node serves Prometheus text on `http.listener`:

            | path | has | read it |
            |---|---|---|
            | `/metrics` | the node, its topics, sums of consumer groups | every 15 to 60 s |
            | `/metrics/partitions` | a series for each partition, and for each partition of each group | every few minutes, or never |

            ```yaml
            scrape_configs:
              - job_name: freshet
                static_configs: [{targets: ["broker-1:8080", "broker-2:8080", "broker-3:8080"]}]
              - job_name: freshet-partitions
                metrics_path: /metrics/partitions
                scrape_interval: 2m
                static_configs: [{targets: ["broker-1:8080", "broker-2:8080", "broker-3:8080"]}]
            ```

            `config/prometheus/alerts.yml` has alerts, `config/grafana/` boards to import. Boards and alerts made for Strimzi (JMX exporter) or
            kafka_exporter work too: the first table has what they query.

            ## Names of Kafka's exporters

            Counters begin at 0 with the process. A topic has series here once it was used, on each broker that served it, and none after it was
            deleted. A topic's internal writes (offsets, transactions) count as bytes and records, not as requests.
            """;

    private static final String GROUPS = """

            Groups are shown by the broker that coordinates them. A group's lag in records is what `kafka-consumer-groups.sh` shows: offsets up to the
            end, those that key compaction removed included. Its lag in seconds is the age of the next record that the group will get, by that
            record's timestamp, and 0 if there is none; it is missing while the record cannot be read. With a login between brokers, their user needs
            READ on the topics for it, or has to be in `super.users`.

            Other series of `kafka_server_raftmetrics_` are those of Kafka's Raft client, under Kafka's names.

            For boards that query `kafka_server_brokertopicmetrics_bytesinpersec_total` (Strimzi's Metrics Reporter) or `…_bytesinpersec` (Confluent's
            examples), add one of these to the scrape configuration:

            ```yaml
            metric_relabel_configs:
              - source_labels: [__name__]
                regex: kafka_server_brokertopicmetrics_(bytesin|bytesout|messagesin|.*requests)_total
                target_label: __name__
                replacement: kafka_server_brokertopicmetrics_${1}persec_total   # or ${1}persec
            ```

            ## What clients measure

            Java clients from 3.7 on and librdkafka from 2.5 on push metrics of their own when a subscription asks for them (KIP-714):

            ```
            bin/kafka-client-metrics.sh --bootstrap-server localhost:9092 --alter --name all --metrics '*' --interval 60000
            ```

            Each client pushes to one broker. `freshet_clients_counted_total` has what all clients of a broker counted, and
            `freshet_clients_level` the greatest that one of them has, by the name that they give it without `org.apache.kafka.`. A broker keeps the newest push of
            1,000 clients and 16 MiB at most.

            ## Freshet's own

            Names that end in `_seconds` or `_bytes` and measure single events have `_count`, `_sum` and `_max`. A meter of something that has never
            happened may be missing.
            """;

    private MetricsReference() {}

    static String markdown() {
        StringBuilder text = new StringBuilder(BEGINNING);
        for (Series.Page page : Series.Page.values()) {
            text.append("\n| on `").append(page.path()).append("` | labels | meaning |\n|---|---|---|\n");
            Arrays.stream(Series.values())
                    .filter(series -> series.page() == page)
                    .forEach(series ->
                            row(text, series.queryName(), String.join(", ", series.labels()), series.meaning()));
        }
        text.append(GROUPS);
        for (OwnMeters.Part part : OwnMeters.all()) {
            text.append("\n### ").append(part.title()).append("\n\n| metric | labels | meaning |\n|---|---|---|\n");
            part.meters().forEach(meter -> row(text, meter.name(), meter.labels(), meter.meaning()));
        }
        return text.toString();
    }

    private static void row(StringBuilder text, String name, String labels, String meaning) {
        String quoted = labels.isEmpty()
                ? ""
                : Arrays.stream(labels.split(", "))
                        .map(label -> "`" + label + "`")
                        .collect(Collectors.joining(", "));
        text.append("| `")
                .append(name)
                .append("` | ")
                .append(quoted)
                .append(" | ")
                .append(meaning)
                .append(" |\n");
    }
}
