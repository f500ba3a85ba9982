// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.tables.engine.index.IndexProgress;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The metrics of one table's key index. They exist from its first report on, so append tables have none. Thread-safe. */
final class IndexMeters implements AutoCloseable {
    private final MeterRegistry registry;
    private final Tags tags;
    private final List<Meter> all = new ArrayList<>();
    private volatile @Nullable IndexProgress latest;
    private boolean isClosed;

    IndexMeters(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
    }

    synchronized void record(IndexProgress progress) {
        if (isClosed) {
            return;
        }
        latest = progress;
        Counter rebuilds = Counter.builder("freshet.table.index.rebuilds")
                .description("Rebuilds of the key index from the whole table")
                .tags(tags)
                .register(registry);
        Counter rows = Counter.builder("freshet.table.index.rows.read")
                .description("Rows of data files that the key index has read")
                .tags(tags)
                .register(registry);
        if (all.isEmpty()) {
            all.addAll(List.of(
                    rebuilds,
                    rows,
                    gauge("freshet.table.index.keys", "Live keys of the upsert table", IndexProgress::liveRows),
                    gauge("freshet.table.index.bytes", "Size of the key index", IndexProgress::sizeBytes),
                    gauge(
                            "freshet.table.index.rows.remaining",
                            "Rows that the key index has to read before the next commit",
                            IndexProgress::remainingRows)));
        }
        rebuilds.increment(progress.isFirst() ? 1 : 0);
        rows.increment(progress.addedRows());
    }

    private Gauge gauge(String name, String description, ToLongFunction<IndexProgress> value) {
        return Gauge.builder(name, () -> value.applyAsLong(Objects.requireNonNull(latest)))
                .description(description)
                .tags(tags)
                .register(registry);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        all.forEach(registry::remove);
    }
}
