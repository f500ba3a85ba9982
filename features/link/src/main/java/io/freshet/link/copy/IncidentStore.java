// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.state.CopyIncidents;
import io.freshet.link.state.LinkStore;
import io.freshet.link.state.LinkedTopic;
import io.freshet.link.state.Links;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicIdPartition;

/** Stores {@link CopyIncidents} in the metadata quorum, so that they outlast a leader. Only the link's thread uses it. */
final class IncidentStore {
    private static final int ATTEMPTS = 5;

    private final LinkStore store;
    private final Executor thread;

    /** Changes are made one at a time, because those of a topic's partitions would conflict. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    IncidentStore(LinkStore store, Executor thread) {
        this.store = store;
        this.thread = thread;
    }

    CopyIncidents of(TopicIdPartition partition) {
        return store.current().incidents(partition.topic(), partition.topicId());
    }

    /** When the topic last began to be copied. */
    long copiedSinceMs(TopicIdPartition partition) {
        LinkedTopic topic = store.current().topic(partition.topic());
        return topic == null ? 0 : topic.sinceMs();
    }

    boolean isIdle() {
        return last.isDone();
    }

    /** Fails unless the change is committed, or unnecessary. */
    CompletableFuture<Boolean> update(TopicIdPartition partition, UnaryOperator<CopyIncidents> change) {
        CompletableFuture<Boolean> done = last.handle((value, error) -> true)
                .thenComposeAsync(ready -> attempt(partition, change, ATTEMPTS), thread);
        last = done;
        return done;
    }

    private CompletableFuture<Boolean> attempt(
            TopicIdPartition partition, UnaryOperator<CopyIncidents> change, int attempts) {
        Links seen = store.current();
        LinkedTopic topic = seen.topic(partition.topic());
        if (attempts == 0 || topic == null || !topic.phase().isCopied()) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Failed to store the state of the copy; retrying");
        }
        CopyIncidents known = seen.incidents(partition.topic(), partition.topicId());
        CopyIncidents next = change.apply(known);
        if (next.equals(known)) {
            return CompletableFuture.completedFuture(true);
        }
        // Rewriting the topic makes the change fail if the topic was switched or removed in the meantime.
        return store.change(seen)
                .put(topic)
                .put(topic, next)
                .commit()
                .thenComposeAsync(
                        isCommitted -> isCommitted
                                ? CompletableFuture.completedFuture(true)
                                : attempt(partition, change, attempts - 1),
                        thread);
    }
}
