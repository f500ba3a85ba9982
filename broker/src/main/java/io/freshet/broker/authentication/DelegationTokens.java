// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.common.runtime.Clock;
import io.freshet.metadata.MetadataNode;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.security.DelegationTokenManager;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.jspecify.annotations.Nullable;

/**
 * The delegation tokens that the quorum has, for those who log in with one. Safe for use by many threads; changes come on the metadata
 * thread.
 */
public final class DelegationTokens implements MetadataNode.ImageListener {
    private final Clock clock;
    private final DelegationTokenCache known = new Known();
    private final DelegationTokenManager secrets;

    /** @param config has {@code delegation.token.secret.key}, the same on all nodes; without it there are no tokens */
    public DelegationTokens(AbstractConfig config, Clock clock) {
        this.clock = clock;
        this.secrets = new DelegationTokenManager(new DelegationTokenManagerConfigs(config), known);
    }

    @Override
    public void onChange(MetadataDelta delta, MetadataImage image) {
        if (delta.delegationTokenDelta() == null || !isEnabled()) {
            return;
        }
        delta.delegationTokenDelta().changes().forEach((id, token) -> {
            if (token.isPresent()) {
                known.updateCache(secrets.getDelegationToken(token.get().tokenInformation()), Map.of());
            } else {
                known.removeCache(id);
            }
        });
    }

    boolean isEnabled() {
        return secrets.isEnabled();
    }

    /** The id of the token with this password; empty if there is none. */
    String idOf(byte[] hmac) {
        TokenInformation token = known.tokenForHmac(Base64.getEncoder().encodeToString(hmac));
        return token == null ? "" : token.tokenId();
    }

    /** Those that can be used now. */
    List<DelegationToken> find(Predicate<TokenInformation> wanted) {
        return secrets.getTokens(token -> !isOver(token) && wanted.test(token));
    }

    private boolean isOver(TokenInformation token) {
        return token.expiryTimestamp() < clock.wallMs();
    }

    /** In the form that Kafka's callback handler for SCRAM asks. */
    DelegationTokenCache asCache() {
        return known;
    }

    /**
     * Derives a token's salted keys when a client authenticates with it, because that takes milliseconds and most tokens are not in use
     * yet.
     */
    private final class Known extends DelegationTokenCache {
        Known() {
            super(ScramMechanism.mechanismNames());
        }

        @Override
        public @Nullable ScramCredential credential(String mechanism, String tokenId) {
            TokenInformation token = token(tokenId);
            if (token == null || isOver(token)) {
                return null;
            }
            ScramCredential created = super.credential(mechanism, tokenId);
            return created == null ? create(mechanism, token) : created;
        }

        private ScramCredential create(String mechanism, TokenInformation token) {
            ScramMechanism kind = ScramMechanism.forMechanismName(mechanism);
            try {
                ScramCredential created = new ScramFormatter(kind)
                        .generateCredential(
                                secrets.getDelegationToken(token).hmacAsBase64String(), kind.minIterations());
                credentialCache(mechanism).put(token.tokenId(), created);
                return created;
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(
                        "This JVM does not provide the algorithms that " + mechanism + " requires", e);
            }
        }
    }
}
