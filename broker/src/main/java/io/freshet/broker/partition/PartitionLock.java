// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.partition;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** The lock of a partition, which its parts share. It is never held during I/O. */
final class PartitionLock {
    private final ReentrantLock lock = new ReentrantLock();

    void lock() {
        lock.lock();
    }

    void unlock() {
        lock.unlock();
    }

    <T> T get(Supplier<T> query) {
        lock.lock();
        try {
            return query.get();
        } finally {
            lock.unlock();
        }
    }

    void run(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            lock.unlock();
        }
    }
}
