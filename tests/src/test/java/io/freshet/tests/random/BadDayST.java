// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.ForeignClients;
import io.freshet.tests.Slow;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** One seed of {@link BadDay}, on Freshet with fixed bounds. */
@Slow.Cluster
class BadDayST {
    /** Three nodes, whose active controller stops while the object store does not respond. */
    private static final long SEED = 419;

    @Test
    void theClusterServesThroughOverlappingFaults(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        ForeignClients.assumeInstalled("gcc (Debian packages gcc and libc6-dev)", "gcc", "--version");
        assertThat(new BadDay(DayPlan.draw(SEED), directory, null).run(null)).isEmpty();
    }
}
