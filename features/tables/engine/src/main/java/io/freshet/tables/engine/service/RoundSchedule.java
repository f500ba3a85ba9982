// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.runtime.Scheduler;
import io.freshet.tables.api.TableCluster;
import io.freshet.tables.engine.writers.RoundQueue;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Decides when each table runs its next round, and in which queue. A round that would have to wait for a slot is skipped if the end
 * offsets of its topic have not changed, so idle tables use only slots that are free. Thread-safe; no call blocks.
 *
 * @param failing for tables that keep failing, so that any number of them delays no other table
 * @param isolated for tables that may have caused an OutOfMemoryError
 * @param isCatalogExternal if true, idle tables skip rounds even if a slot is free, because catalog requests may be billed
 */
record RoundSchedule(
        RoundQueue healthy,
        RoundQueue failing,
        RoundQueue isolated,
        TableCluster cluster,
        Scheduler scheduler,
        boolean isCatalogExternal) {
    /** A round lets rounds with a shorter lag target pass for at most this fraction of its own. */
    private static final int DELAY_DIVISOR = 4;

    /** Runs the table's rounds until it is stopped. */
    void begin(FollowedTopic topic) {
        if (topic.isPausedByOperator()) {
            topic.check();
            return;
        }
        RoundQueue queue = topic.isIsolated() ? isolated : topic.health().isFailing() ? failing : healthy;
        boolean runsIfIdle = !isCatalogExternal || topic.isRoundRequested();
        if (queue != healthy || (runsIfIdle && queue.canStartNow())) {
            enqueue(topic, queue, Map.of());
            return;
        }
        CompletableFuture.completedFuture(topic.topic())
                .thenCompose(cluster::stableOffsets)
                .exceptionally(unknown -> Map.of())
                .thenAccept(offsets -> {
                    if (topic.skipIfIdle(offsets)) {
                        beginLater(topic, topic.idlePauseMs());
                    } else {
                        enqueue(topic, queue, offsets);
                    }
                });
    }

    /** @param offsets the last stable offsets of the topic; empty if they are unknown */
    private void enqueue(FollowedTopic topic, RoundQueue queue, Map<Integer, Long> offsets) {
        topic.health().queued(queue::standstillNanos);
        queue.add(topic.lag().dividedBy(DELAY_DIVISOR), slot -> {
            TablePublishers.useOwnLibraries();
            if (!topic.isStopped()) {
                beginLater(topic, topic.round(slot, queue::hasWaiting, offsets));
            }
        });
    }

    private void beginLater(FollowedTopic topic, long delayMs) {
        scheduler.schedule(delayMs, () -> {
            if (!topic.isStopped()) {
                begin(topic);
            }
        });
    }

    /** Must be called periodically, to detect stuck rounds. */
    void check() {
        healthy.startNext();
        failing.startNext();
        isolated.startNext();
    }
}
