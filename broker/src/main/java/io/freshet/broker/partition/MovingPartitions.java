// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Counts the partitions that are moving from or to this broker, and notifies the holders of their requests when to check again.
 * Thread-safe; listeners run on the calling thread and must return quickly.
 */
public final class MovingPartitions {
    private final AtomicInteger count = new AtomicInteger();
    private final List<Consumer<Boolean>> listeners = new CopyOnWriteArrayList<>();

    /** After each change, {@code listener} is called with whether any partition is moving. */
    public void addListener(Consumer<Boolean> listener) {
        listeners.add(listener);
        listener.accept(count.get() > 0);
    }

    /** Call it before appends to {@code partitions} partitions have to wait. */
    public void begin(int partitions) {
        notifyListeners(count.addAndGet(partitions));
    }

    /** Call it after appends to {@code partitions} partitions need not wait any more. */
    public void end(int partitions) {
        notifyListeners(count.addAndGet(-partitions));
    }

    private void notifyListeners(int moving) {
        listeners.forEach(listener -> listener.accept(moving > 0));
    }
}
