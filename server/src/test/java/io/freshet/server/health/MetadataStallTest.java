// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataStallTest {
    private final List<String> steps = new ArrayList<>();
    private long progress;
    private boolean mayLeave = true;
    private final MetadataStall stall = new MetadataStall(
            new MetadataStall.Broker(
                    () -> progress, () -> mayLeave, () -> steps.add("leave"), () -> steps.add("rejoin")),
            15_000);

    private void advance(int seconds) {
        for (int i = 0; i < seconds; i++) {
            stall.run();
        }
    }

    @Test
    void leavesOnceAndRejoinsWhenTheLogAdvances() {
        advance(60);
        assertThat(steps).containsExactly("leave");
        progress++;
        advance(1);
        assertThat(steps).containsExactly("leave", "rejoin");
        advance(1);
        assertThat(steps).as("a failed attempt is retried on a quiet log").containsExactly("leave", "rejoin", "rejoin");
    }

    @Test
    void staysWhileTheLogAdvancesSlowly() {
        advance(14);
        progress++;
        advance(14);
        assertThat(steps).isEmpty();
    }

    @Test
    void anOutageOfTheQuorumRestartsTheTimeout() {
        advance(14);
        mayLeave = false;
        advance(60);
        mayLeave = true;
        advance(14);
        assertThat(steps).isEmpty();
    }
}
