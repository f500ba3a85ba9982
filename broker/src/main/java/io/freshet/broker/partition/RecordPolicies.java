// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Looks up the {@link RecordPolicy} of a topic in all registered sources; a batch must pass each of them. Thread-safe. */
public final class RecordPolicies implements Function<String, @Nullable RecordPolicy> {
    private volatile Function<String, @Nullable RecordPolicy> lookup = topic -> null;

    /** @param source returns the policy of a topic, or null; called for every append, so it must be cheap */
    public synchronized void add(Function<String, @Nullable RecordPolicy> source) {
        Function<String, @Nullable RecordPolicy> earlier = lookup;
        lookup = topic -> both(earlier.apply(topic), source.apply(topic));
    }

    @Override
    public @Nullable RecordPolicy apply(String topic) {
        return lookup.apply(topic);
    }

    private static @Nullable RecordPolicy both(@Nullable RecordPolicy first, @Nullable RecordPolicy second) {
        if (first == null || second == null) {
            return first == null ? second : first;
        }
        return records -> {
            first.require(records);
            second.require(records);
        };
    }
}
