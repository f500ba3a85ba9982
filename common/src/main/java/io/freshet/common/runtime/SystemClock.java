// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

enum SystemClock implements Clock {
    INSTANCE;

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long threadCpuWaitNs() {
        try {
            return Long.parseLong(
                    Files.readString(Path.of("/proc/thread-self/schedstat")).split(" ", -1)[1]);
        } catch (IOException | RuntimeException e) {
            return 0; // only Linux has the file
        }
    }
}
