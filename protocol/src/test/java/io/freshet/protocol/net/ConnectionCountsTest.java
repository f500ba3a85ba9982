// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.protocol.ConnectionLimits;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConnectionCountsTest {
    @Test
    void isFullOnlyAtALimitThatClientsShare() {
        InetAddress client = InetAddress.getLoopbackAddress();
        ConnectionCounts counts = new ConnectionCounts(new ConnectionLimits(2, 1));
        counts.tryOpen("A", client);
        assertThat(counts.isFull()).isFalse();

        counts.limit(new ConnectionLimits(1, 2));
        assertThat(counts.isFull()).isTrue();

        counts.limit(new ConnectionLimits(2, 2, Map.of(), Map.of("A", 1, "B", 0), ConnectionLimits.Rates.NONE));
        assertThat(counts.isFull()).isTrue();
        counts.close("A", client);
        assertThat(counts.isFull()).isFalse();
    }
}
