// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.feed;

import io.freshet.link.digest.SourceBroker.Sequence;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * The next sequences of the feed's own producers in one partition of the source. They are read before the source's end is, so a batch
 * that arrives in between makes them too low, and the source rejects the next batch instead of appending it. Not thread-safe.
 */
final class FeedSequences {
    /** Above the IDs that any cluster assigns. All leaders use it, so the source recognizes a predecessor's batch. */
    static final long PRODUCER_ID = 1L << 62;

    private final Map<Long, Sequence> next = new HashMap<>();
    private boolean isUsed;
    private boolean isKnown;
    private boolean isSupported = true;

    /** Whether the next check must begin with {@link #load}. */
    boolean needsLoad() {
        return isUsed && !isKnown;
    }

    /** False if a check is needed first. */
    boolean require() {
        isUsed = true;
        return isKnown;
    }

    /** False if the source is older than Kafka 2.8, which cannot describe its producers. */
    boolean isSupported() {
        return isSupported;
    }

    void load(Map<Long, Sequence> described, boolean supported) {
        next.clear();
        next.putAll(described);
        isSupported = supported;
        isKnown = true;
    }

    Sequence next(long producerId, short producerEpoch) {
        Sequence known = next.get(producerId);
        return known != null && known.producerEpoch() == producerEpoch
                ? known
                : new Sequence(producerId, producerEpoch, 0);
    }

    void advance(Sequence sent, int records) {
        int value = DefaultRecordBatch.incrementSequence(sent.value(), records);
        next.put(sent.producerId(), new Sequence(sent.producerId(), sent.producerEpoch(), value));
    }

    void forget() {
        isKnown = false;
    }
}
