// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Counts the replacements that have changed a partition's records, so that a reader can detect one. Thread-safe. */
final class RewriteCounter {
    private final LongConsumer dropCached;
    private final AtomicLong count = new AtomicLong();
    private final AtomicReference<@Nullable Expected> expected = new AtomicReference<>();

    private record Expected(long endOffset, BooleanSupplier isVisible) {}

    /** @param dropCached drops the cached records and segments below an offset */
    RewriteCounter(LongConsumer dropCached) {
        this.dropCached = dropCached;
    }

    void replaced(long endOffset) {
        dropCached.accept(endOffset);
        // In this order: a reader that sees the new count must not read the replaced segments.
        count.incrementAndGet();
    }

    /** Announces a replacement that must be counted from the moment that the manifest shows it. */
    void expect(long endOffset, BooleanSupplier isVisible) {
        get();
        expected.set(new Expected(endOffset, isVisible));
    }

    long get() {
        Expected next = expected.get();
        if (next != null && next.isVisible.getAsBoolean()) {
            replaced(next.endOffset);
            expected.compareAndSet(next, null);
        }
        return count.get();
    }
}
