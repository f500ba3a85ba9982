// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.runtime.Clock;
import io.freshet.tables.engine.CommitListener;
import io.freshet.tables.engine.CommitReport;
import io.freshet.tables.engine.index.IndexProgress;
import io.freshet.tables.engine.writers.WriterMeters;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** What can be seen of one table from outside while this server publishes it. */
final class TableMeters implements CommitListener, AutoCloseable {
    private static final Duration[] BUCKETS = LongStream.of(1, 5, 10, 20, 30, 60, 70, 120, 300, 900, 3600)
            .mapToObj(Duration::ofSeconds)
            .toArray(Duration[]::new);
    private static final double NS_PER_SECOND = 1e9;

    private final MeterRegistry registry;
    private final Clock clock;
    private final Counter rows;
    private final Counter skipped;
    private final Counter commits;
    private final Counter failures;
    private final Counter conflicts;
    private final Counter files;
    private final Timer appendToVisible;
    private final Timer eventToVisible;
    private final List<Meter> all;
    private final IndexMeters index;
    private final WriterMeters writers;
    private volatile long wholeUpToNs;
    private volatile boolean isPaused;
    private volatile boolean isStalled;
    private volatile boolean isErasureBlocked;
    private volatile double deadLetters = Double.NaN;

    TableMeters(MeterRegistry registry, Clock clock, String topic) {
        this.registry = registry;
        this.clock = clock;
        this.wholeUpToNs = clock.nanoTime();
        Tags tags = Tags.of("topic", topic);
        index = new IndexMeters(registry, tags);
        writers = new WriterMeters(registry, tags);
        rows = counter("freshet.table.rows", "Rows committed", tags);
        skipped = counter(
                "freshet.table.skipped.records",
                "Records that publishing skipped, for example because of table.errors=skip",
                tags);
        commits = counter("freshet.table.commits", "Commits that added rows or skipped offset gaps", tags);
        failures = counter(
                "freshet.table.failures",
                "Failed publishing rounds; the next round resumes from the table's last commit",
                tags);
        conflicts = counter(
                "freshet.table.conflicts", "Commits rejected because the table's offsets changed concurrently", tags);
        files = counter("freshet.table.files", "Data files and delete files added by commits", tags);
        appendToVisible = histogram(
                "freshet.table.append.to.visible",
                "Per commit, the maximum time that a record may have waited at this publisher",
                tags);
        eventToVisible = histogram(
                "freshet.table.event.to.visible",
                "Per commit, the age of the oldest record based on its timestamp",
                tags);
        Gauge age = Gauge.builder("freshet.table.age", this, TableMeters::ageSeconds)
                .description("Maximum time that new records may have been waiting to be published")
                .baseUnit("seconds")
                .tags(tags)
                .register(registry);
        Gauge paused = Gauge.builder("freshet.table.paused", this, meters -> meters.isPaused ? 1 : 0)
                .description("1 if the table needs operator action or was paused by an operator; freshet "
                        + "table info shows the reason")
                .tags(tags)
                .register(registry);
        Gauge stalled = Gauge.builder("freshet.table.stalled", this, meters -> meters.isStalled ? 1 : 0)
                .description("1 if the table does not advance although the broker keeps retrying; freshet "
                        + "table info shows the reason")
                .tags(tags)
                .register(registry);
        Gauge letters = Gauge.builder("freshet.table.dead.letters", this, meters -> meters.deadLetters)
                .description("Records that are dead letters instead of rows, until they are repaired or deleted; "
                        + "NaN until the broker has opened the table")
                .tags(tags)
                .register(registry);
        Gauge erasure = Gauge.builder("freshet.table.erasure.blocked", this, meters -> meters.isErasureBlocked ? 1 : 0)
                .description("1 if deleted rows stay in the table's files beyond the erasure deadline")
                .tags(tags)
                .register(registry);
        all = List.of(
                rows,
                skipped,
                commits,
                failures,
                conflicts,
                files,
                appendToVisible,
                eventToVisible,
                age,
                paused,
                stalled,
                letters,
                erasure);
    }

    private Counter counter(String name, String meaning, Tags tags) {
        return Counter.builder(name).description(meaning).tags(tags).register(registry);
    }

    private Timer histogram(String name, String meaning, Tags tags) {
        return Timer.builder(name)
                .description(meaning)
                .tags(tags)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }

    WriterMeters writers() {
        return writers;
    }

    /** Everything that was in the topic at {@code nanoTime} is in the table. */
    void whole(long nanoTime) {
        wholeUpToNs = nanoTime;
    }

    @Override
    public void committed(CommitReport commit) {
        commits.increment();
        rows.increment(commit.rows());
        skipped.increment(commit.skipped());
    }

    @Override
    public void added(int newFiles, OptionalLong oldestTimestampMs) {
        files.increment(newFiles);
        appendToVisible.record(clock.nanoTime() - wholeUpToNs, TimeUnit.NANOSECONDS);
        oldestTimestampMs.ifPresent(
                timeMs -> eventToVisible.record(Math.max(0, clock.wallMs() - timeMs), TimeUnit.MILLISECONDS));
    }

    @Override
    public void indexing(IndexProgress progress) {
        index.record(progress);
    }

    @Override
    public void deadLetters(long count) {
        deadLetters = (double) count;
    }

    @Override
    public void erasureBlocked(boolean isBlocked) {
        isErasureBlocked = isBlocked;
    }

    @Override
    public void conflicted() {
        conflicts.increment();
    }

    void status(boolean paused, boolean stalled) {
        isPaused = paused;
        isStalled = stalled;
    }

    void failed() {
        failures.increment();
    }

    private double ageSeconds() {
        return (clock.nanoTime() - wholeUpToNs) / NS_PER_SECOND;
    }

    @Override
    public void close() {
        all.forEach(registry::remove);
        index.close();
        writers.close();
    }
}
