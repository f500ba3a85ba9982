// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.runtime.Clock;
import io.freshet.metadata.command.TokenCommandTypes.TokenRequest;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState.Speculation;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.metadata.RemoveDelegationTokenRecord;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.apache.kafka.controller.TokenRules;
import org.apache.kafka.controller.TokenRules.Result;
import org.apache.kafka.metadata.DelegationTokenData;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.jspecify.annotations.Nullable;

/**
 * Delegation tokens, by Kafka's rules and in Kafka's records, which hold no secrets: a token's password follows from its id and a key that all
 * nodes have. Who makes a token also removes some that are over. Metadata thread.
 */
final class TokenCommands {
    private static final int MAX_REMOVED = 1000;

    private final Clock clock;
    private final @Nullable String secretKey;
    private final long maxLifetimeMs;
    private final long expiryMs;
    private final long checkIntervalMs;

    TokenCommands(CommandInputs inputs) {
        this.clock = inputs.clock();
        Object secret = inputs.staticConfig().get(DelegationTokenManagerConfigs.DELEGATION_TOKEN_SECRET_KEY_CONFIG);
        this.secretKey =
                secret instanceof Password password && !password.value().isEmpty() ? password.value() : null;
        this.maxLifetimeMs = longOf(
                inputs,
                DelegationTokenManagerConfigs.DELEGATION_TOKEN_MAX_LIFETIME_CONFIG,
                DelegationTokenManagerConfigs.DELEGATION_TOKEN_MAX_LIFE_TIME_MS_DEFAULT);
        this.expiryMs = longOf(
                inputs,
                DelegationTokenManagerConfigs.DELEGATION_TOKEN_EXPIRY_TIME_MS_CONFIG,
                DelegationTokenManagerConfigs.DELEGATION_TOKEN_EXPIRY_TIME_MS_DEFAULT);
        this.checkIntervalMs = longOf(
                inputs,
                DelegationTokenManagerConfigs.DELEGATION_TOKEN_EXPIRY_CHECK_INTERVAL_MS_CONFIG,
                DelegationTokenManagerConfigs.DELEGATION_TOKEN_EXPIRY_CHECK_INTERVAL_MS_DEFAULT);
    }

    private static long longOf(CommandInputs inputs, String key, long orElse) {
        return inputs.staticConfig().get(key) instanceof Long value ? value : orElse;
    }

    Decision<CreateDelegationTokenResponseData> create(
            Speculation state, TokenRequest<CreateDelegationTokenRequestData> requested) {
        Result<CreateDelegationTokenResponseData> created =
                rules().create(requested.requester(), requested.request(), version(state));
        List<ApiMessageAndVersion> records = new ArrayList<>(created.records());
        if (!records.isEmpty()) {
            records.addAll(removalsOfExpired(state));
        }
        return Decision.of(records, created.response());
    }

    private List<ApiMessageAndVersion> removalsOfExpired(Speculation state) {
        long nowMs = clock.wallMs();
        return state.image().delegationTokens().tokens().values().stream()
                .map(DelegationTokenData::tokenInformation)
                .filter(token -> token.expiryTimestamp() < nowMs)
                .limit(MAX_REMOVED)
                .map(token -> new ApiMessageAndVersion(
                        new RemoveDelegationTokenRecord().setTokenId(token.tokenId()), (short) 0))
                .toList();
    }

    Decision<RenewDelegationTokenResponseData> renew(
            Speculation state, TokenRequest<RenewDelegationTokenRequestData> requested) {
        TokenRules rules =
                rulesFor(state, requested.tokenId(), requested.request().hmac());
        Result<RenewDelegationTokenResponseData> renewed =
                rules.renew(requested.requester(), requested.request(), version(state));
        return Decision.of(renewed.records(), renewed.response());
    }

    Decision<ExpireDelegationTokenResponseData> expire(
            Speculation state, TokenRequest<ExpireDelegationTokenRequestData> requested) {
        DelegationTokenData known = state.image().delegationTokens().tokens().get(requested.tokenId());
        // Kafka calls a token expired until its next check removes it. Here it may be there for longer.
        boolean isGone =
                known != null && known.tokenInformation().expiryTimestamp() <= clock.wallMs() - checkIntervalMs;
        TokenRules rules = isGone
                ? rules()
                : rulesFor(state, requested.tokenId(), requested.request().hmac());
        Result<ExpireDelegationTokenResponseData> ended =
                rules.expire(requested.requester(), requested.request(), version(state));
        return Decision.of(ended.records(), ended.response());
    }

    private TokenRules rules() {
        return new TokenRules(secretKey, maxLifetimeMs, expiryMs);
    }

    /** @param hmac the token's password, which the caller's node has found to be that of the id */
    private TokenRules rulesFor(Speculation state, String tokenId, byte[] hmac) {
        TokenRules rules = rules();
        DelegationTokenData known = state.image().delegationTokens().tokens().get(tokenId);
        if (known != null) {
            TokenInformation token = known.tokenInformation();
            rules.present(new DelegationToken(token, hmac));
        }
        return rules;
    }

    private static MetadataVersion version(Speculation state) {
        return state.image().features().metadataVersionOrThrow();
    }
}
