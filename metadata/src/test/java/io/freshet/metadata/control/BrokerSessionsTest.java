// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.BrokerRegistration;
import org.junit.jupiter.api.Test;

class BrokerSessionsTest {
    private static final long SESSION_MS = 3_000;
    private static final long EPOCH = 7;

    private static final class SetClock implements Clock {
        /** Close to the end, so that a session reaches over the wrap. */
        private long nowNs = Long.MAX_VALUE - TimeUnit.MILLISECONDS.toNanos(4_000);

        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return nowNs;
        }

        void advanceMs(long ms) {
            nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
        }
    }

    private static final List<BrokerRegistration> PRESENT = List.of(registration(1, EPOCH), registration(2, EPOCH));

    private final SetClock clock = new SetClock();
    private final BrokerSessions sessions = new BrokerSessions(clock, SESSION_MS);

    @Test
    void aControllerThatHeardOfNoOtherGivesEverybodyAFullSession() {
        pass(SESSION_MS - 1);
        sessions.begin(PRESENT, OptionalLong.empty());
        assertThat(endsAfterMs(1)).isEqualTo(SESSION_MS);
    }

    @Test
    void aBrokerLagsWhileItNeedsMoreThanASecondForAChange() {
        sessions.begin(PRESENT, OptionalLong.empty());
        for (long offset = 10; offset < 20; offset++) {
            sessions.noteProgress(1, EPOCH, offset - 1, offset);
            sessions.noteProgress(2, EPOCH, offset - 4, offset);
            pass(500);
        }
        assertThat(sessions.lagging()).containsExactly(2);

        sessions.noteProgress(2, EPOCH, 20, 20);
        assertThat(sessions.lagging()).isEmpty();
    }

    @Test
    void theSilenceBeforeTheElectionCounts() {
        long lastContactNs = clock.nanoTime();
        pass(1_500);
        sessions.begin(PRESENT, OptionalLong.of(lastContactNs));
        assertThat(isOver(2)).isFalse();
        assertThat(endsAfterMs(1)).isEqualTo(SESSION_MS - 1_500);
        assertThat(isOver(2)).isTrue();
    }

    @Test
    void afterAnOutageEverybodyHasAFullSession() {
        long lastContactNs = clock.nanoTime();
        pass(2 * SESSION_MS + 1);
        sessions.begin(PRESENT, OptionalLong.of(lastContactNs));
        assertThat(endsAfterMs(1)).isEqualTo(SESSION_MS);
    }

    @Test
    void everybodyHasATurnToBeHeardOf() {
        long lastContactNs = clock.nanoTime();
        pass(2 * SESSION_MS);
        sessions.begin(PRESENT, OptionalLong.of(lastContactNs));
        pass(SESSION_MS / 4);
        assertThat(isOver(1)).isFalse();
        sessions.renew(1, EPOCH);
        assertThat(endsAfterMs(1)).isEqualTo(SESSION_MS);
        assertThat(isOver(2)).isTrue();
    }

    @Test
    void registrationsAfterTheElectionHaveAFullSession() {
        long lastContactNs = clock.nanoTime();
        pass(2 * SESSION_MS);
        sessions.begin(List.of(registration(1, EPOCH - 1)), OptionalLong.of(lastContactNs));
        assertThat(endsAfterMs(1)).isEqualTo(SESSION_MS);
        assertThat(endsAfterMs(2)).isEqualTo(SESSION_MS);
    }

    private static BrokerRegistration registration(int brokerId, long epoch) {
        return new BrokerRegistration.Builder()
                .setId(brokerId)
                .setEpoch(epoch)
                .setIncarnationId(new Uuid(1, brokerId))
                .setListeners(List.of(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "localhost", 9092)))
                .setSupportedFeatures(Map.of())
                .setRack(Optional.empty())
                .build();
    }

    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed++) {
            clock.advanceMs(1);
            sessions.tick();
        }
    }

    private boolean isOver(int brokerId) {
        return sessions.expire(brokerId, EPOCH, TimeUnit.MILLISECONDS.toNanos(SESSION_MS));
    }

    private long endsAfterMs(int brokerId) {
        long ms = 0;
        while (!isOver(brokerId)) {
            pass(1);
            ms++;
        }
        return ms - 1; // over as soon as more than the session has passed
    }
}
