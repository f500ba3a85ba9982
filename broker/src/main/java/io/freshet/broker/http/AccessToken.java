// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.freshet.broker.authentication.PasswordAuthenticator.Account;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.FreshetException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The syntax of an access token of this cluster: {@code freshet1.CLAIMS.SIGNATURE}, both parts in Base64url. The claims are JSON and are placed as
 * in a JWT, because Iceberg's Java client reads {@code exp} there. They are unverified until {@link AccessTokens#verify} succeeds.
 *
 * @param encodedClaims as they appear in the token
 * @param signature in Base64url
 */
record AccessToken(Claims claims, String encodedClaims, String signature) {
    private static final String PREFIX = "freshet1.";
    private static final int MAX_LENGTH = 8192;

    /**
     * @param sub the name that the user authenticated with
     * @param listener the Kafka listener that checked the password
     * @param mechanism the SASL mechanism that checked the password
     * @param signer the only broker that has the key; null if the key is {@code http.token.secret.key}
     * @param renewable whether the token can be exchanged without the password
     * @param exp in seconds: from then on, a client must send its password to get the next token
     * @param expiresAtMs when the token stops being accepted
     * @param authenticatedAtMs when the user last sent the password
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Claims(
            @Nullable String sub,
            @Nullable String listener,
            @Nullable String mechanism,
            @Nullable Integer signer,
            boolean renewable,
            long exp,
            long expiresAtMs,
            long authenticatedAtMs) {
        String encode() {
            return Base64.getUrlEncoder().withoutPadding().encodeToString(PeerRequest.encode(this));
        }
    }

    /** Whether {@code text} claims to be such a token, as opposed to one of an identity provider. */
    static boolean isOwn(String text) {
        return text.startsWith(PREFIX);
    }

    /** Empty if {@code text} is not such a token. */
    static Optional<AccessToken> parse(String text) {
        String[] parts = text.split("\\.", 3);
        if (!isOwn(text) || parts.length != 3 || text.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        try {
            Claims claims =
                    PeerRequest.decode(ByteBuffer.wrap(Base64.getUrlDecoder().decode(parts[1])), Claims.class);
            return claims == null || claims.sub == null
                    ? Optional.empty()
                    : Optional.of(new AccessToken(claims, parts[1], parts[2]));
        } catch (IllegalArgumentException | FreshetException e) {
            return Optional.empty();
        }
    }

    String user() {
        return String.valueOf(claims.sub);
    }

    Account account() {
        return new Account(user(), String.valueOf(claims.listener), String.valueOf(claims.mechanism));
    }

    /** The token itself. Never log it. */
    String text() {
        return withoutSignature() + signature;
    }

    String withoutSignature() {
        return PREFIX + encodedClaims + ".";
    }

    @Override
    public String toString() {
        return "token of " + user();
    }
}
