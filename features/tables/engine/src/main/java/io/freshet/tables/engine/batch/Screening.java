// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.batch;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.engine.commit.PartitionProgress;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Decides which rounds of a publisher put their records through a {@link Trial}, which doubles their cost. These are the rounds that read
 * the records of a failed round again, and those that follow a round whose trial rejected a record. Used by one thread.
 */
public final class Screening {
    /** By partition, the end of what the failed round had read. */
    private Map<Integer, PartitionProgress> suspectEnds = Map.of();

    private boolean hasRejected;
    private boolean isRetry;

    public boolean isOn() {
        return hasRejected || !suspectEnds.isEmpty();
    }

    /** Whether the current round repeats a failed one, so that nothing has been committed since. */
    public boolean isRetry() {
        return isRetry;
    }

    /**
     * Returns whether the round is to be repeated with a trial; otherwise the caller throws {@code error}.
     *
     * @param ends how far the round has read
     */
    public boolean failed(Throwable error, Supplier<Map<Integer, PartitionProgress>> ends) {
        if (isOn() && error instanceof OutOfMemoryError) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table writer ran out of its heap of "
                            + (Runtime.getRuntime().maxMemory() >> 20)
                            + " MiB, and no single record is the cause. Increase the heap (KAFKA_HEAP_OPTS)",
                    error);
        }
        if (isOn() || !Trial.isSuspicious(error)) {
            return false;
        }
        suspectEnds = ends.get();
        isRetry = true;
        return true;
    }

    public void written(Round round) {
        hasRejected = round.hasTrialRejected();
    }

    public void committed(Map<Integer, PartitionProgress> to) {
        isRetry = false;
        if (isPast(to)) {
            suspectEnds = Map.of();
        }
    }

    /** Whether {@code progress} includes all records of the failed round. */
    public boolean isPast(Map<Integer, PartitionProgress> progress) {
        return suspectEnds.entrySet().stream()
                .allMatch(end ->
                        progress.getOrDefault(end.getKey(), end.getValue()).next()
                                >= end.getValue().next());
    }
}
