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
    /** Three nodes, of which one crashes and restarts while the object store rejects all requests. */
    private static final long SEED = 999;

    @Test
    void theClusterServesThroughOverlappingFaults(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        ForeignClients.assumeInstalled("gcc (Debian packages gcc and libc6-dev)", "gcc", "--version");
        assertThat(new BadDay(DayPlan.draw(SEED), directory, null).run(null)).isEmpty();
    }
}
