// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.metrics;

import io.freshet.broker.http.HttpRoutes;
import io.freshet.broker.http.Permission;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.http.WebResponse;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Serves {@code /metrics} and {@code /metrics/partitions}. The values are collected on a dedicated thread, so that they do not delay the
 * health endpoints, and their text is streamed. Sources may be added during startup. Thread-safe.
 */
public final class MetricsEndpoints implements AutoCloseable {

    private static final int QUEUE_LENGTH = 16;
    /** Series that are not ready by then keep their previous values, because Prometheus times out a scrape after 10 s. */
    private static final long PREPARATION_MS = 4_000;

    private final PrometheusMeterRegistry meters;
    private final Scheduler scheduler;
    private final ExecutorService thread = Threads.pool("freshet-metrics", 1, QUEUE_LENGTH);
    private final List<SeriesSource> sources = new CopyOnWriteArrayList<>();
    private final List<Supplier<? extends CompletableFuture<?>>> preparations = new CopyOnWriteArrayList<>();

    public MetricsEndpoints(PrometheusMeterRegistry meters, Scheduler scheduler) {
        this.meters = meters;
        this.scheduler = scheduler;
        add(new ProcessSeries());
        add(new NetworkSeries(meters));
    }

    public void add(SeriesSource source) {
        sources.add(source);
    }

    /** The same for a source that has to ask others first; {@code preparation} begins that, and may end late or fail. */
    public void add(SeriesSource source, Supplier<? extends CompletableFuture<?>> preparation) {
        preparations.add(preparation);
        sources.add(source);
    }

    public void addTo(HttpRoutes routes) {
        routes.forScrapers().get("/metrics", Permission.METRICS, call -> handle(Series.Page.MAIN));
        routes.forScrapers().get("/metrics/partitions", Permission.METRICS, call -> handle(Series.Page.PARTITIONS));
    }

    CompletionStage<WebResponse> handle(Series.Page page) {
        CompletableFuture<?>[] prepared = preparations.stream()
                .map(preparation -> preparation.get().handle((done, failure) -> null))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture<Void> ready = CompletableFuture.allOf(prepared);
        if (!ready.isDone()) {
            var limit = scheduler.schedule(PREPARATION_MS, () -> ready.complete(null));
            ready.thenRun(limit::cancel);
        }
        CompletableFuture<WebResponse> reply = new CompletableFuture<>();
        ready.thenRun(() -> render(page, reply));
        return reply;
    }

    private void render(Series.Page page, CompletableFuture<WebResponse> reply) {
        try {
            thread.execute(() -> {
                try {
                    reply.complete(WebResponse.streamed(WebResponse.PROMETHEUS, collect(page)));
                } catch (RuntimeException e) {
                    reply.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            reply.complete(busy());
        }
    }

    private static WebResponse busy() {
        return WebResponse.text(503, "too many concurrent metrics requests; retry");
    }

    private MetricsBody collect(Series.Page page) {
        SeriesText text = new SeriesText();
        sources.forEach(source -> source.addTo(text, page));
        return new MetricsBody(
                page == Series.Page.MAIN ? meters.getPrometheusRegistry().scrape() : MetricSnapshots.of(), text);
    }

    @Override
    public void close() {
        Threads.stop(thread, Duration.ofSeconds(5));
    }
}
