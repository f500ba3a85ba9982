// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.freshet.broker.authentication.PasswordAuthenticator.Account;
import io.freshet.broker.config.HttpTokenSettings;
import io.freshet.broker.http.AccessToken.Claims;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.KeyedLimit;
import io.freshet.common.runtime.Randomness;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Issues and verifies access tokens. A token holds no password. Its signature is an HMAC of the claims and of the user's stored credential, so it
 * stops working when the credential is changed or removed.
 *
 * <p>The key is {@code http.token.secret.key}. Without it, the key is random and never leaves this process: other brokers ask this one to confirm
 * its tokens, and a restart invalidates them. Thread-safe; never blocks.
 */
final class AccessTokens {
    /** The subject of the request that {@link #confirm} serves. */
    static final String CONFIRM = "access-token";

    private static final String HMAC = "HmacSHA256";
    private static final int KEY_BYTES = 32;
    private static final byte[] NO_CREDENTIAL = {};
    /** For each signer. Unauthenticated clients can cause these requests. */
    private static final int MAX_CONFIRMATIONS = 64;

    private final HttpTokenSettings settings;
    private final long expiryMs;
    private final Cluster cluster;
    private final Clock clock;
    private final boolean isKeyShared;
    private final byte[] key;
    private final KeyedLimit<Integer> confirmations = new KeyedLimit<>(MAX_CONFIRMATIONS);

    /**
     * @param credentials an account's current credential; empty if the account does not exist on this broker
     * @param brokers sends a request to {@link #confirm} of another broker
     */
    record Cluster(
            int nodeId,
            Function<Account, Optional<byte[]>> credentials,
            BiFunction<Integer, PeerRequest, CompletableFuture<Boolean>> brokers) {}

    AccessTokens(HttpTokenSettings settings, Cluster cluster, Clock clock, Randomness randomness) {
        this.settings = settings;
        this.expiryMs = Math.min(settings.expiryMs(), settings.maxLifetimeMs());
        this.cluster = cluster;
        this.clock = clock;
        this.isKeyShared = !settings.secret().value().isEmpty();
        this.key = isKeyShared ? settings.secret().value().getBytes(UTF_8) : randomKey(randomness);
    }

    /** How long a new token is valid. */
    long expirySeconds() {
        return expiryMs / 1000;
    }

    /**
     * A token for a user who has just been authenticated.
     *
     * <p>Iceberg's Java client adds its password to an exchange if {@code exp} has passed, and otherwise only after several rejected attempts.
     * So a token that is not renewable has an {@code exp} in the past, although it is valid for as long as any other.
     *
     * @param credential what the user was authenticated against. If it has no bytes, a password change cannot be detected, so each renewal
     *     requires the password
     * @param authenticatedAtMs when the user last sent the password
     */
    AccessToken issue(Account account, byte[] credential, long authenticatedAtMs) {
        long endMs = authenticatedAtMs + settings.maxLifetimeMs();
        long expiresAtMs = Math.min(clock.wallMs() + expiryMs, endMs);
        boolean isRenewable = credential.length > 0 && expiresAtMs + expiryMs <= endMs;
        Claims claims = new Claims(
                account.user(),
                account.listener(),
                account.mechanism(),
                isKeyShared ? null : cluster.nodeId,
                isRenewable,
                (isRenewable ? expiresAtMs : authenticatedAtMs) / 1000,
                expiresAtMs,
                authenticatedAtMs);
        String encodedClaims = claims.encode();
        return new AccessToken(claims, encodedClaims, hmac(key, encodedClaims, credential));
    }

    /** Milliseconds until the token expires; not positive if it has. */
    long remainingMs(AccessToken token) {
        return Math.max(0, token.claims().expiresAtMs()) - clock.wallMs();
    }

    /**
     * The credential that the token was issued for. Empty if that is not the current one, or if the token was altered. Fails with DENIED
     * if its signer does not respond, and with THROTTLED if too many tokens wait for that signer.
     */
    CompletableFuture<Optional<byte[]>> verify(AccessToken token) {
        Optional<byte[]> credential = cluster.credentials.apply(token.account());
        Integer signer = token.claims().signer();
        if (credential.isEmpty() || signer == null || signer == cluster.nodeId) {
            return CompletableFuture.completedFuture(
                    credential.filter(bytes -> isEqual(token.signature(), hmac(key, token.encodedClaims(), bytes))));
        }
        if (!confirmations.tryAcquire(signer)) {
            return CompletableFuture.failedFuture(new FreshetException(
                    ErrorKind.THROTTLED, "Too many concurrent authentication attempts; retry in a second"));
        }
        // A proof of the credential under a forged signature would let its forger guess the password offline.
        return query(signer, token, NO_CREDENTIAL)
                .thenCompose(isGenuine ->
                        isGenuine ? query(signer, token, credential.get()) : CompletableFuture.completedFuture(false))
                .handle((isConfirmed, error) -> {
                    confirmations.release(signer);
                    if (error != null) {
                        throw new FreshetException(
                                ErrorKind.DENIED,
                                "The broker that issued the access token is not available; retry, or request a new token",
                                error);
                    }
                    return credential.filter(bytes -> isConfirmed);
                });
    }

    private CompletableFuture<Boolean> query(int signer, AccessToken token, byte[] credential) {
        PeerRequest peerRequest = new PeerRequest(
                CONFIRM, Map.of("unsigned", token.withoutSignature(), "proof", proof(token.signature(), credential)));
        return CompletableFuture.completedFuture(peerRequest)
                .thenCompose(request -> cluster.brokers.apply(signer, request));
    }

    /** Whether another broker has a token that this one signed, and the same credential for it if the proof includes one. */
    boolean confirm(PeerRequest request) {
        String proof = request.parameters().getOrDefault("proof", "");
        return AccessToken.parse(request.parameters().getOrDefault("unsigned", ""))
                .flatMap(token -> cluster.credentials.apply(token.account()).filter(credential -> {
                    String signature = hmac(key, token.encodedClaims(), credential);
                    return isEqual(proof, proof(signature, NO_CREDENTIAL))
                            || isEqual(proof, proof(signature, credential));
                }))
                .isPresent();
    }

    /** Reveals neither argument, since the connection between brokers may not be encrypted. */
    private static String proof(String signature, byte[] credential) {
        return hmac((CONFIRM + signature).getBytes(UTF_8), "", credential);
    }

    private static boolean isEqual(String actual, String expected) {
        return MessageDigest.isEqual(expected.getBytes(UTF_8), actual.getBytes(UTF_8));
    }

    private static String hmac(byte[] key, String encodedClaims, byte[] credential) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            mac.update((encodedClaims + ".").getBytes(UTF_8));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal(credential));
        } catch (GeneralSecurityException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "This JVM does not support HMAC-SHA-256", e);
        }
    }

    private static byte[] randomKey(Randomness randomness) {
        ByteBuffer bytes = ByteBuffer.allocate(KEY_BYTES);
        while (bytes.hasRemaining()) {
            bytes.putLong(randomness.nextLong());
        }
        return bytes.array();
    }
}
