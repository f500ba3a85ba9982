// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.catalog.FaultyWarehouse;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.commit.CommitPriority;
import io.freshet.tables.engine.repair.Backfill;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.TableRepair;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Corrections that are slower than the publisher of their table. */
class CommitPriorityTest {
    private static final LogPoint EARLIEST = LogPoint.parse("earliest");

    @TempDir
    Path directory;

    private final PublishedTopic orders = new PublishedTopic("string", "string");
    private boolean isRacing;
    private Warehouse fast;
    private Warehouse slow;

    @BeforeEach
    void open() {
        fast = Warehouse.create(directory);
        publishOne(Clock.system());
        slow = FaultyWarehouse.overtaken(directory, () -> {
            if (isRacing && !commitPriority().isRequested()) {
                publishOne(Clock.system());
            }
        });
    }

    @AfterEach
    void close() {
        slow.close();
        fast.close();
    }

    @Test
    void aSlowBackfillComesThrough() {
        Optional<Backfill.Done> done = repair().backfill()
                .run(orders.topic.open(), EARLIEST, LogPoint.parse("latest"), () -> false, progress -> isRacing = true);

        assertThat(done.orElseThrow().rows()).isOne();
        assertThat(orders.topic.rows()).as("races that it lost").hasSizeGreaterThan(1);
        assertThat(commitPriority().isRequested()).isFalse();
        assertThat(orders.check(fast).findings()).isEmpty();
    }

    @Test
    void aSlowSeekComesThrough() throws IOException {
        isRacing = true;

        repair().seek().run(orders.topic.open(), EARLIEST);

        assertThat(orders.rows(fast)).isEmpty();
        assertThat(commitPriority().isRequested()).isFalse();
    }

    @Test
    void aPublisherWaitsForADeadCorrectionOnlyOnce() throws IOException {
        commitPriority().request();
        List<Long> snapshotsWhileAsked = new ArrayList<>();
        long before = orders.table(fast).currentSnapshot().snapshotId();

        publishOne(new Clock() {
            private long nanos;

            @Override
            public long nanoTime() {
                if (commitPriority().isRequested()) {
                    snapshotsWhileAsked.add(orders.table(fast).currentSnapshot().snapshotId());
                    nanos += CommitPriority.LONGEST_WAIT.toNanos() / 2;
                }
                return nanos;
            }

            @Override
            public long wallMs() {
                return 0;
            }
        });

        assertThat(snapshotsWhileAsked).containsExactly(before, before, before);
        assertThat(commitPriority().isRequested()).isFalse();
        assertThat(orders.rows(fast)).hasSize(2);
    }

    private void publishOne(Clock clock) {
        orders.topic.add(0, "key", "value");
        orders.publish(fast, clock);
    }

    private CommitPriority commitPriority() {
        return new CommitPriority(orders.table(fast));
    }

    private TableRepair repair() {
        return new TableRepair(
                slow, PublishSettings.of("orders", PublishedTopic.NAME, orders.settings), Randomness.secure());
    }
}
