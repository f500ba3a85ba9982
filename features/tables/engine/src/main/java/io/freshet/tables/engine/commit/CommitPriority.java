// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.commit;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Threads;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.Table;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks publishers, by a property of the table, to let a correction go first. One whose commit takes longer than publishers pause would
 * else lose every race. It is no lock: commits are as safe without it. Used by one thread.
 */
public final class CommitPriority {
    /** After this time, the requester is considered dead. */
    public static final Duration LONGEST_WAIT = Duration.ofSeconds(20);

    private static final Logger LOG = LoggerFactory.getLogger(CommitPriority.class);
    static final String PROPERTY = "freshet.correction-waits";
    private static final Duration POLL = Duration.ofMillis(200);

    private final Table table;

    public CommitPriority(Table table) {
        this.table = table;
    }

    /** As the table was read last. */
    public boolean isRequested() {
        return table.properties().containsKey(PROPERTY);
    }

    public void request() {
        if (!isRequested()) {
            tryTo(() -> table.updateProperties().set(PROPERTY, "true").commit());
        }
    }

    public void end() {
        if (isRequested()) {
            tryTo(() -> table.updateProperties().remove(PROPERTY).commit());
        }
    }

    /** Waits until the correction is through, for {@link #LONGEST_WAIT} at most. */
    public void give(Clock clock, BooleanSupplier isStopped) {
        long beganNs = clock.nanoTime();
        while (isRequested() && !isStopped.getAsBoolean()) {
            if (clock.nanoTime() - beganNs >= LONGEST_WAIT.toNanos()) {
                LOG.info("Resuming publishing to {} after timing out waiting for a repair operation", table.name());
                end();
                return;
            }
            Threads.pause(POLL);
            tryTo(table::refresh);
        }
    }

    /** A persistent catalog failure is reported by the following commit. */
    private void tryTo(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.debug("Failed to update property {} of {}", PROPERTY, table.name(), e);
        }
    }
}
