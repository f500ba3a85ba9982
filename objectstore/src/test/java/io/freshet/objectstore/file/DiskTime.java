// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import io.freshet.common.runtime.Clock;

/** A clock that only a test moves. */
final class DiskTime implements Clock {
    private long nowNanos;

    void pass(long nanos) {
        nowNanos += nanos;
    }

    @Override
    public long wallMs() {
        return nowNanos / 1_000_000;
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }
}
