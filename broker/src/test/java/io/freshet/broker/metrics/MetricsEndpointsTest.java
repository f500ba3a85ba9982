// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.traffic.TopicTraffic;
import io.freshet.broker.traffic.TrafficByTopic;
import io.freshet.http.StreamedBody;
import io.freshet.http.WebResponse;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsEndpointsTest {
    private final PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ManualScheduler scheduler = new ManualScheduler();
    private final MetricsEndpoints endpoints = new MetricsEndpoints(meters, scheduler);

    @AfterEach
    void close() {
        endpoints.close();
        meters.close();
    }

    private CompletableFuture<WebResponse> request(Series.Page page) {
        return endpoints.handle(page).toCompletableFuture();
    }

    private String text(Series.Page page) {
        return String.join("", parts(request(page)));
    }

    private static List<String> parts(CompletableFuture<WebResponse> reply) {
        WebResponse response = reply.orTimeout(20, TimeUnit.SECONDS).join();
        assertThat(response.status()).isEqualTo(200);
        StreamedBody body = Objects.requireNonNull(response.stream());
        List<String> parts = new ArrayList<>();
        for (boolean hasNext = true; hasNext; ) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            hasNext = assertDoesNotThrow(() -> body.writeNext(out));
            parts.add(out.toString(StandardCharsets.UTF_8));
        }
        return parts;
    }

    @Test
    void trafficIsShownUnderKafkasNamesWhateverTheTopicIsCalled() {
        TrafficByTopic traffic = new TrafficByTopic();
        endpoints.add(new TopicSeries(traffic));
        TopicTraffic odd = traffic.count(new TopicIdPartition(new Uuid(1, 1), 0, "a\"b\\c\n"));
        odd.appended(100, 3);
        odd.fetched(70, 0, Errors.NONE);
        traffic.count(new TopicIdPartition(new Uuid(1, 2), 0, "idle"));
        meters.counter("freshet.test").increment();

        assertThat(text(Series.Page.MAIN))
                .contains("freshet_test_total 1.0\n")
                .contains("# TYPE kafka_server_brokertopicmetrics_bytesin_total counter\n")
                .contains("kafka_server_brokertopicmetrics_bytesin_total{topic=\"a\\\"b\\\\c\\n\"} 100.0\n")
                .contains("kafka_server_brokertopicmetrics_messagesin_total{topic=\"a\\\"b\\\\c\\n\"} 3.0\n")
                .contains("kafka_server_brokertopicmetrics_bytesout_total{topic=\"a\\\"b\\\\c\\n\"} 70.0\n")
                .contains("process_cpu_seconds_total ")
                .contains("jvm_gc_collection_seconds_count{gc=")
                .doesNotContain("idle\"");
    }

    @Test
    void whatIsSlowToPrepareHoldsAPageUpForSomeSecondsOnly() {
        endpoints.add((text, page) -> text.add(Series.GROUP_COUNT, 4), CompletableFuture::new);
        CompletableFuture<WebResponse> reply = request(Series.Page.PARTITIONS);
        assertThat(reply).isNotDone();
        scheduler.advance(10_000);
        assertThat(String.join("", parts(reply))).contains("numgroups 4.0\n").doesNotContain("process_cpu");
    }

    @Test
    void tenThousandTopicsAreAPageOfLessThanTwoSeconds() {
        TrafficByTopic traffic = new TrafficByTopic();
        endpoints.add(new TopicSeries(traffic));
        for (int i = 0; i < 10_000; i++) {
            TopicTraffic topic = traffic.count(new TopicIdPartition(new Uuid(1, i), 0, "topic-" + i));
            topic.appended(100, 1);
            topic.fetched(100, 0, Errors.NONE);
        }
        text(Series.Page.MAIN);
        long begin = System.nanoTime();
        assertThat(text(Series.Page.MAIN).lines().filter(line -> line.contains("{topic=")))
                .hasSize(70_000);
        assertThat(System.nanoTime() - begin).isLessThan(TimeUnit.SECONDS.toNanos(2));
    }

    @Test
    void rowsAreRenderedOneAtATimeUnderOneHeader() {
        AtomicInteger rendered = new AtomicInteger();
        endpoints.add((text, page) -> {
            for (String group : List.of("a", "b")) {
                text.addRows(List.of(0, 1, 2))
                        .add(
                                Series.GROUP_LAG,
                                row -> SeriesText.labels(Series.GROUP_LAG, group, "t", row.toString()),
                                row -> row == 1 ? Double.NaN : rendered.incrementAndGet());
            }
        });
        CompletableFuture<WebResponse> reply = request(Series.Page.PARTITIONS);

        StreamedBody body = Objects.requireNonNull(reply.join().stream());
        assertThat(body.retainedBytes()).isPositive();
        assertThat(rendered).hasValue(0);
        assertThat(parts(reply))
                .filteredOn(part -> !part.isEmpty())
                .containsExactly(
                        """
                        # HELP kafka_consumergroup_lag Consumer lag of a group in records
                        # TYPE kafka_consumergroup_lag gauge
                        kafka_consumergroup_lag{consumergroup="a",partition="0",topic="t"} 1.0
                        """,
                        "kafka_consumergroup_lag{consumergroup=\"a\",partition=\"2\",topic=\"t\"} 2.0\n",
                        "kafka_consumergroup_lag{consumergroup=\"b\",partition=\"0\",topic=\"t\"} 3.0\n",
                        "kafka_consumergroup_lag{consumergroup=\"b\",partition=\"2\",topic=\"t\"} 4.0\n");
    }

    @Test
    void noTwoSeriesHaveTheSameName() {
        Set<String> names = new HashSet<>();
        List<String> twice = Arrays.stream(Series.values())
                .map(Series::queryName)
                .filter(name -> !names.add(name))
                .toList();
        assertThat(twice).isEmpty();
    }
}
