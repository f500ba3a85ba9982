// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class DiskThrottleTest {
    private static final long MS = 1_000_000;

    private final DiskTime time = new DiskTime();
    private final DiskThrottle pace = new DiskThrottle(time, time::pass, true);

    /** Writes to a disk that takes 4 ms per MiB, and returns the milliseconds that this took. */
    private long write(DiskThrottle.Steps steps, int mib) throws IOException {
        long beganNanos = time.nanoTime();
        for (long left = (long) mib << 20; left > 0; ) {
            long bytes = Math.min(left, Math.min(1 << 20, steps.maxBytes()));
            steps.run(() -> time.pass((bytes * 4 * MS) >> 20));
            left -= bytes;
        }
        return (time.nanoTime() - beganNanos) / MS;
    }

    private long upload(DiskThrottle of) throws IOException {
        try (DiskThrottle.Upload upload = of.upload()) {
            return write(upload, 64);
        }
    }

    @Test
    void occasionalUploadsUseAThirdOfTheDisk() throws IOException {
        for (int i = 0; i < 10; i++) {
            assertThat(upload(pace)).isEqualTo(3 * 256);
            time.pass(1_000 * MS);
        }
    }

    @Test
    void continuousUploadsLoseAtMostTheSlackHoweverLongTheDiskWasIdle() throws IOException {
        time.pass(3_600_000 * MS);
        long tookMs = 0;
        for (int i = 0; i < 100; i++) {
            tookMs += upload(pace);
        }
        assertThat(tookMs).isLessThan(100 * 256 + DiskThrottle.MAX_SLACK_NANOS / MS);
        time.pass(1_000 * MS);
        assertThat(upload(pace)).as("paced again after a quiet second").isEqualTo(3 * 256);
    }

    @Test
    void backgroundWorkUsesAQuarterOfTheDiskAndLessDuringAnUpload() throws IOException {
        assertThat(write(pace.background(), 1024)).isEqualTo(4 * 4096);
        DiskThrottle.Upload upload = pace.upload();
        assertThat(write(pace.background(), 1024)).isEqualTo(9 * 4096);
        upload.close();
        assertThat(write(pace.background(), 1024)).isEqualTo(4 * 4096);
    }

    @Test
    void aStalledStepIsFollowedByAShortPause() throws IOException {
        pace.background().run(() -> time.pass(5_000 * MS));
        assertThat(time.nanoTime()).isEqualTo(5_000 * MS + DiskThrottle.MAX_PAUSE_NANOS);
    }

    @Test
    void nothingPausesWhenDisabled() throws IOException {
        DiskThrottle disabled = new DiskThrottle(time, time::pass, false);
        assertThat(upload(disabled)).isEqualTo(256);
        assertThat(write(disabled.background(), 64)).isEqualTo(256);
    }
}
