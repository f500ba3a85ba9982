// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.SerialTasks;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.DeleteOutcome;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes slots that the quorum has marked as no longer needed, up to 1000 per request and one request at a time. Failed deletions are
 * retried later. A deletion waits for any in-flight put of its slot, which could otherwise re-create it. Slots left by a crash are deleted
 * when their WAL is freed. Used by the lane only.
 */
public final class SlotDeletions {
    private static final Logger LOG = LoggerFactory.getLogger(SlotDeletions.class);
    private static final int MAX_KEYS = 1000;

    /** While a store is unavailable, further slots are left to the orphan sweep. */
    private static final int MAX_QUEUED_KEYS = 100_000;

    private final ObjectStore store;
    private final SerialTasks tasks;
    private final LaneRetries retries;
    private final ArrayDeque<String> queue = new ArrayDeque<>();
    private final Set<String> busy = new HashSet<>();
    private final Set<String> held = new HashSet<>();
    private boolean isDeleting;
    private boolean isStopped;
    private int failures;

    SlotDeletions(ObjectStore store, SerialTasks tasks, LaneRetries retries) {
        this.store = store;
        this.tasks = tasks;
        this.retries = retries;
    }

    void add(int brokerId, long brokerEpoch, long fromSlot, long endSlot) {
        for (long slot = fromSlot; slot < endSlot && queue.size() < MAX_QUEUED_KEYS; slot++) {
            String key = SlotWrite.keyOf(new SlotKey(brokerId, brokerEpoch, slot));
            if (busy.contains(key)) {
                held.add(key);
            } else {
                queue.add(key);
            }
        }
        pump();
    }

    /** Marks a written slot as still having a put in flight. */
    void busy(String key) {
        busy.add(key);
    }

    /** Marks the slot as having no more puts in flight. */
    void quiet(String key) {
        busy.remove(key);
        if (held.remove(key)) {
            queue.add(key);
            pump();
        }
    }

    void stop() {
        isStopped = true;
        queue.clear();
    }

    private void pump() {
        if (isDeleting || isStopped || queue.isEmpty()) {
            return;
        }
        isDeleting = true;
        List<String> keys = new ArrayList<>();
        while (keys.size() < MAX_KEYS && !queue.isEmpty()) {
            keys.add(queue.remove());
        }
        RetryLoop.start(() -> store.delete(keys))
                .whenComplete((outcome, error) -> tasks.execute(() -> deleted(keys, outcome, error)));
    }

    private void deleted(List<String> keys, @Nullable DeleteOutcome outcome, @Nullable Throwable error) {
        if (outcome != null && outcome.failed().isEmpty()) {
            failures = 0;
            isDeleting = false;
            pump();
            return;
        }
        List<String> left = outcome == null
                ? keys
                : keys.stream().filter(outcome.failed()::containsKey).toList();
        failures++;
        if (failures == 1 || failures % 60 == 0) {
            LOG.warn(
                    "Failed to delete {} trimmed slots from {} ({}); will retry",
                    left.size(),
                    store.describe(),
                    outcome == null
                            ? FreshetException.of(java.util.Objects.requireNonNull(error))
                                    .getMessage()
                            : outcome.failed().values().iterator().next());
        }
        if (isStopped) {
            return;
        }
        queue.addAll(left);
        retries.later(failures, () -> {
            isDeleting = false;
            pump();
        });
    }
}
