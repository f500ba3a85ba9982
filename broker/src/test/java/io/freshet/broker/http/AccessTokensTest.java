// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.authentication.PasswordAuthenticator.Account;
import io.freshet.broker.config.HttpTokenSettings;
import io.freshet.broker.http.AccessToken.Claims;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;

class AccessTokensTest implements Clock {
    private static final long EXPIRY_MS = 60_000;
    private static final long MAX_LIFETIME_MS = 600_000;
    private static final Account ALICE = new Account("alice", "CLIENT", "PLAIN");
    private static final byte[] STORED = {1, 2, 3};

    private final Map<Integer, AccessTokens> brokers = new HashMap<>();
    private final Map<Integer, byte[]> credentials = new HashMap<>();
    private final List<PeerRequest> requests = new ArrayList<>();
    private long nowMs = 1_000_000;

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return nowMs * 1_000_000;
    }

    private AccessTokens start(int id, String secret) {
        credentials.put(id, STORED);
        AccessTokens.Cluster cluster =
                new AccessTokens.Cluster(id, account -> Optional.ofNullable(credentials.get(id)), (other, request) -> {
                    requests.add(request);
                    return brokers.containsKey(other)
                            ? CompletableFuture.completedFuture(
                                    brokers.get(other).confirm(request))
                            : new CompletableFuture<>();
                });
        AccessTokens tokens = new AccessTokens(
                new HttpTokenSettings(EXPIRY_MS, MAX_LIFETIME_MS, new Password(secret)),
                cluster,
                this,
                Randomness.secure());
        brokers.put(id, tokens);
        return tokens;
    }

    private static boolean accepts(AccessTokens broker, AccessToken token) {
        return broker.verify(token).getNow(Optional.empty()).isPresent();
    }

    @Test
    void withASharedKeyAnotherBrokerNeedsTheSameCredentialAndKey() {
        AccessToken token = AccessToken.parse(
                        start(1, "s").issue(ALICE, STORED, nowMs).text())
                .orElseThrow();

        assertThat(accepts(start(2, "other"), token)).isFalse();
        assertThat(accepts(start(2, ""), token)).isFalse();
        AccessTokens second = start(2, "s");
        assertThat(accepts(second, token)).isTrue();
        credentials.put(2, new byte[] {9});
        assertThat(accepts(second, token)).isFalse();
        credentials.remove(2);
        assertThat(accepts(second, token)).isFalse();
        assertThat(requests).isEmpty();
    }

    @Test
    void withoutAKeyTheCredentialIsNotEnoughToCheckOrForgeAToken() {
        AccessToken token = start(1, "").issue(ALICE, STORED, nowMs);
        assertThat(accepts(start(1, ""), token)).isFalse();
    }

    @Test
    void withoutAKeyTheSignerConfirmsItsTokens() {
        AccessToken token = start(1, "").issue(ALICE, STORED, nowMs);
        AccessTokens second = start(2, "");

        assertThat(accepts(second, token)).isTrue();
        assertThat(requests.toString()).doesNotContain(token.signature());
        assertThat(accepts(second, new AccessToken(token.claims(), token.encodedClaims(), "")))
                .isFalse();
        credentials.put(2, new byte[] {9});
        assertThat(accepts(second, token))
                .as("the signer has not seen the new password yet")
                .isFalse();
    }

    @Test
    void requestsToASilentSignerAreBounded() {
        AccessToken token = start(1, "").issue(ALICE, STORED, nowMs);
        brokers.remove(1);
        AccessTokens second = start(2, "");
        for (int i = 0; i < 64; i++) {
            assertThat(second.verify(token)).isNotDone();
        }
        assertThat(second.verify(token)).isCompletedExceptionally();
        assertThat(accepts(second, start(3, "").issue(ALICE, STORED, nowMs)))
                .as("another signer")
                .isTrue();
    }

    @Test
    void aRequestAboutAForgedTokenDoesNotDependOnTheCredential() {
        AccessToken token = start(1, "").issue(ALICE, STORED, nowMs);
        AccessToken forged = new AccessToken(token.claims(), token.encodedClaims(), "chosen");
        AccessTokens second = start(2, "");
        assertThat(accepts(second, forged)).isFalse();
        credentials.put(2, new byte[] {9});
        assertThat(accepts(second, forged)).isFalse();
        assertThat(requests).hasSize(2).containsOnly(requests.get(0));
    }

    @Test
    void withoutAStoredCredentialEachRenewalRequiresThePassword() {
        assertThat(start(1, "s").issue(ALICE, new byte[0], nowMs).claims().renewable())
                .isFalse();
    }

    @Test
    void renewalsEndWithinTheMaximumLifetime() {
        AccessTokens tokens = start(1, "");
        long startMs = nowMs;
        AccessToken token = tokens.issue(ALICE, STORED, startMs);
        while (token.claims().renewable()) {
            assertThat(token.claims().exp() * 1000).isEqualTo(nowMs + EXPIRY_MS);
            nowMs += 54_000;
            token = tokens.issue(ALICE, STORED, startMs);
        }

        assertThat(token.claims().exp() * 1000).as("asks for the password").isLessThan(nowMs);
        assertThat(tokens.remainingMs(token)).isEqualTo(EXPIRY_MS);
        nowMs = startMs + MAX_LIFETIME_MS;
        assertThat(tokens.remainingMs(token)).isNotPositive();
    }

    @Test
    void anAlteredTokenIsRejected() {
        AccessTokens tokens = start(1, "");
        AccessTokens second = start(2, "");
        AccessToken token = tokens.issue(ALICE, STORED, nowMs);
        Claims extended = new Claims("alice", "CLIENT", "PLAIN", 1, true, Long.MAX_VALUE, Long.MAX_VALUE, nowMs);
        assertThat(accepts(tokens, new AccessToken(extended, extended.encode(), token.signature())))
                .isFalse();

        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            String text = token.text();
            int at = random.nextInt(text.length());
            String altered =
                    text.substring(0, at) + (char) random.nextInt(256) + (i % 4 == 0 ? "" : text.substring(at + 1));
            if (!altered.equals(text)) {
                assertThat(AccessToken.parse(altered)
                                .filter(parsed -> accepts(tokens, parsed) || accepts(second, parsed)))
                        .as(altered)
                        .isEmpty();
            }
        }
    }
}
