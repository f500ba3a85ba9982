// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.Problem;
import io.freshet.broker.peers.PeerRequest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventLogTest {
    @Test
    void aLostSessionThatALaggingBrokerReportsLaterIsOneEvent() {
        Event first = lostSession(1_000, 7);
        Event second = lostSession(1_500, 9);

        assertThat(EventLog.latest(Stream.of(lostSession(2_000, 7), first, second, first)))
                .containsExactly(second, first);
    }

    @Test
    void anEventWithoutAnEpochIsStoredAsInThePreviousRelease() {
        String stored = "{\"atMs\":1,\"nodeId\":3,\"level\":\"note\",\"text\":\"t\",\"topic\":null,\"key\":\"\"}";

        Event event = PeerRequest.decode(UTF_8.encode(stored), Event.class);

        assertThat(event).isEqualTo(new Event(1, 3, "note", "t", null, ""));
        assertThat(new String(PeerRequest.encode(event), UTF_8)).isEqualTo(stored);
    }

    private static Event lostSession(long atMs, long epoch) {
        return new Event(atMs, 3, Problem.BAD, "Broker 3 lost its session", null, EventLog.lostSession(3), epoch);
    }
}
