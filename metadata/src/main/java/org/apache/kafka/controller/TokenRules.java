// SPDX-License-Identifier: Apache-2.0
package org.apache.kafka.controller;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.jspecify.annotations.Nullable;

/**
 * A bridge to Kafka's rules for delegation tokens, whose builder is package-private. An instance serves one command: it is loaded with the
 * affected token, called once and discarded. Not thread-safe.
 */
public final class TokenRules {
    private final DelegationTokenCache present = new DelegationTokenCache(Set.of());
    private final DelegationTokenControlManager rules;

    /** @param secretKey what tokens are signed with; null: there are none */
    public TokenRules(@Nullable String secretKey, long maxLifetimeMs, long expiryMs) {
        rules = new DelegationTokenControlManager.Builder()
                .setTokenCache(present)
                .setDelegationTokenSecretKey(secretKey)
                .setDelegationTokenMaxLifeMs(maxLifetimeMs)
                .setDelegationTokenExpiryTimeMs(expiryMs)
                .build();
    }

    /** Loads an existing token. */
    public void present(DelegationToken token) {
        present.updateCache(token, Map.of());
    }

    public Result<CreateDelegationTokenResponseData> create(
            KafkaPrincipal requester, CreateDelegationTokenRequestData request, MetadataVersion version) {
        return Result.of(rules.createDelegationToken(context(requester), request, version));
    }

    public Result<RenewDelegationTokenResponseData> renew(
            KafkaPrincipal requester, RenewDelegationTokenRequestData request, MetadataVersion version) {
        return Result.of(rules.renewDelegationToken(context(requester), request, version));
    }

    public Result<ExpireDelegationTokenResponseData> expire(
            KafkaPrincipal requester, ExpireDelegationTokenRequestData request, MetadataVersion version) {
        return Result.of(rules.expireDelegationToken(context(requester), request, version));
    }

    private static ControllerRequestContext context(KafkaPrincipal requester) {
        return new ControllerRequestContext(new RequestHeaderData(), requester, OptionalLong.empty());
    }

    public record Result<T>(List<ApiMessageAndVersion> records, T response) {
        private static <T> Result<T> of(ControllerResult<T> result) {
            return new Result<>(result.records(), result.response());
        }
    }
}
