// SPDX-License-Identifier: Apache-2.0
package kafka.server;

import java.util.List;
import java.util.concurrent.Executor;
import kafka.server.share.DelayedShareFetch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.purgatory.DelayedOperationPurgatory;
import org.apache.kafka.server.share.fetch.DelayedShareFetchKey;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;

/**
 * Keeps the share fetches that wait for records. It has the name of the class that Kafka's {@code SharePartitionManager} and
 * {@code DelayedShareFetch} ask for this, and those of its methods that they call: they read records through ports of their own, so
 * nothing else of Kafka's replicas is needed. A new version of Kafka may ask for more; {@code ShareGroupTest} then fails.
 *
 * <p>Safe for use by many threads.
 */
public final class ReplicaManager implements AutoCloseable {
    private final DelayedOperationPurgatory<DelayedShareFetch> waiting;
    private final Timer timer;
    private final Executor later;

    /**
     * @param timer expires waiting fetches; closed with this object
     * @param purgeInterval the number of completed fetches that may accumulate before they are purged
     * @param later runs tasks that must not run while a fetch is being completed
     */
    public ReplicaManager(Timer timer, int nodeId, int purgeInterval, Executor later) {
        this.waiting = new DelayedOperationPurgatory<>("ShareFetch", timer, nodeId, purgeInterval);
        this.timer = timer;
        this.later = later;
    }

    /** Completes {@code fetch} immediately if possible, otherwise when one of {@code keys} changes or it times out. */
    public void addDelayedShareFetchRequest(DelayedShareFetch fetch, List<DelayedShareFetchKey> keys) {
        waiting.tryCompleteElseWatch(fetch, keys);
    }

    /** Something has changed for the fetches that wait for {@code key}. */
    public void completeDelayedShareFetchRequest(DelayedShareFetchKey key) {
        waiting.checkAndComplete(key);
    }

    public void addShareFetchTimerRequest(TimerTask task) {
        timer.add(task);
    }

    public void addToActionQueue(Runnable action) {
        later.execute(action);
    }

    /** Stops the threads. Waiting fetches are never completed. */
    @Override
    public void close() {
        Utils.closeQuietly(waiting::shutdown, "waiting share fetches");
    }
}
