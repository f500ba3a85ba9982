// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.BufferLeaks;
import io.freshet.tests.kit.Incidents;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The kit's checks apply to a test that does not ask for them. */
@NullMarked
class IncidentCheckIT {
    @Test
    void anErrorOfAServerIsAnIncident() {
        LoggerFactory.getLogger("org.apache.kafka.clients.NetworkClient").error("of a client");
        LoggerFactory.getLogger("org.apache.kafka.raft.KafkaRaftClient").error("planted", new IOException("the cause"));
        assertThat(Incidents.takeExcept()).singleElement().asString().contains("planted", "the cause");
    }

    @Test
    void aLeakedBufferIsAnIncident() {
        assertThat(PooledByteBufAllocator.DEFAULT.directBuffer(16).refCnt()).isOne();
        Awaitility.await().untilAsserted(() -> {
            BufferLeaks.detect();
            assertThat(Incidents.takeExcept()).singleElement().asString().contains("LEAK", "aLeakedBufferIsAnIncident");
        });
    }
}
