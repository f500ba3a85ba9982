// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.admin;

import io.freshet.common.runtime.Threads;
import io.freshet.link.context.LinkContext;
import io.freshet.link.schemas.SealedRegistries;
import io.freshet.link.source.KeyExchange;
import io.freshet.link.state.Link;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches missing keys, releases the clients of deleted links, and updates the metrics. It has a thread only while there are links. */
final class LinkMaintenance implements AutoCloseable {
    static final long PERIOD_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(LinkMaintenance.class);
    private static final int ROUNDS_PER_REPORT = 5;

    private final LinkContext context;
    private final LinkAdmin admin;
    private final KeyExchange keys;
    private final LinkMetrics metrics;
    private final ExecutorService thread = Threads.pool("freshet-link-upkeep", 1, 1);
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile boolean hadLinks;
    private long rounds;

    LinkMaintenance(LinkContext context, LinkAdmin admin, KeyExchange keys) {
        this.context = context;
        this.admin = admin;
        this.keys = keys;
        this.metrics = new LinkMetrics(context.broker().services().meters());
    }

    /** Does not block. */
    void tick() {
        boolean hasWork = hadLinks
                || !context.store().current().isEmpty()
                || context.sources().isInUse();
        if (hasWork && isRunning.compareAndSet(false, true)) {
            thread.execute(this::run);
        }
    }

    private void run() {
        try {
            List<Link> links = context.store().current().all();
            hadLinks = !links.isEmpty();
            context.sources().retain(admin::isKnown);
            links.forEach(keys::fetch);
            links.stream().map(SealedRegistries::envelope).forEach(keys::fetch);
            if (links.isEmpty() || !isReporter()) {
                metrics.show(List.of());
            } else if (rounds++ % ROUNDS_PER_REPORT == 0) {
                LinkReports reports = new LinkReports(context);
                metrics.show(links.stream()
                        .map(link -> reports.now(link, LinkReports.View.ALL))
                        .toList());
            }
        } catch (RuntimeException e) {
            LOG.warn("Failed to update the keys and metrics of links; retrying: {}", e.toString());
        } finally {
            isRunning.set(false);
        }
    }

    /** The unfenced broker with the lowest ID reports for the cluster. */
    private boolean isReporter() {
        return context.broker().metadata().image().cluster().brokers().values().stream()
                .noneMatch(broker -> !broker.fenced()
                        && broker.id() < context.broker().config().nodeId());
    }

    @Override
    public void close() {
        thread.shutdownNow();
        Threads.stop(thread, Duration.ofSeconds(5));
    }
}
