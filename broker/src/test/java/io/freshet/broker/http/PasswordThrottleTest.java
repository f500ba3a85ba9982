// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.protocol.SaslMechanisms.Identity;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

/** Who waits after wrong passwords, and how long sessions last. */
class PasswordThrottleTest {
    private static final KafkaPrincipal ALICE = new KafkaPrincipal("User", "alice");

    private final Time time = new Time();

    private static final class Time implements Clock {
        private long nowMs = 5;

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(nowMs);
        }

        @Override
        public long wallMs() {
            return nowMs;
        }
    }

    @Test
    void theWaitGrowsAndIsForOneUserAtOneAddressOnly() {
        PasswordThrottle attempts = new PasswordThrottle(time);
        for (int i = 1; i < PasswordThrottle.FREE; i++) {
            attempts.failed("10.0.0.1 alice");
            assertThat(attempts.waitMs("10.0.0.1 alice")).isZero();
        }
        attempts.failed("10.0.0.1 alice");
        assertThat(attempts.waitMs("10.0.0.1 alice")).isEqualTo(1_000);
        assertThat(attempts.waitMs("10.0.0.1 bob")).isZero();
        assertThat(attempts.waitMs("10.0.0.2 alice")).isZero();
        time.nowMs += 1_000;
        assertThat(attempts.waitMs("10.0.0.1 alice")).isZero();
        for (int i = 0; i < 50; i++) {
            attempts.failed("10.0.0.1 alice");
        }
        assertThat(attempts.waitMs("10.0.0.1 alice")).isEqualTo(PasswordThrottle.LONGEST_WAIT_MS);
        attempts.succeeded("10.0.0.1 alice");
        assertThat(attempts.waitMs("10.0.0.1 alice")).isZero();
    }

    @Test
    void sessionsEndAutomatically() {
        Sessions sessions = new Sessions(100, 1_000, time);
        sessions.begin("used", "alice", new Identity(ALICE, 0));
        sessions.begin("idle", "alice", new Identity(ALICE, 0));
        sessions.begin("short", "alice", new Identity(ALICE, 50));
        for (int passed = 60; passed < 1_000; passed += 60) {
            time.nowMs += 60;
            assertThat(sessions.find("used")).as("after %d ms", passed).contains(ALICE);
            assertThat(sessions.find("short")).isEmpty();
        }
        assertThat(sessions.find("idle")).isEmpty();
        time.nowMs += 60;
        assertThat(sessions.find("used")).isEmpty();
    }

    @Test
    void whoLogsInAgainAndAgainPushesOutNobodyElse() {
        Sessions sessions = new Sessions(100, 1_000, time);
        sessions.begin("of bob", "bob", new Identity(new KafkaPrincipal("User", "bob"), 0));
        for (int i = 0; i <= Sessions.MAX_PER_USER; i++) {
            sessions.begin("secret " + i, "alice", new Identity(ALICE, 0));
        }
        assertThat(sessions.find("secret 0")).isEmpty();
        assertThat(sessions.find("secret 1")).contains(ALICE);
        assertThat(sessions.find("of bob")).isPresent();
        sessions.endOf("alice");
        assertThat(sessions.find("secret 1")).isEmpty();
        assertThat(sessions.find("of bob")).isPresent();
    }
}
