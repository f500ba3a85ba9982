// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.retention;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;

/** Retains a record as long as any of its guards needs it. Thread-safe. */
public final class RetentionGuards implements RetentionGuard {
    private final List<RetentionGuard> guards = new CopyOnWriteArrayList<>();

    public void add(RetentionGuard guard) {
        guards.add(guard);
    }

    @Override
    public long neededFrom(TopicPartition partition) {
        return guards.stream()
                .mapToLong(guard -> guard.neededFrom(partition))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
