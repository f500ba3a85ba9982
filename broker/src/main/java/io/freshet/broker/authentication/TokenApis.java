// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.AuditLog;
import io.freshet.broker.api.Permissions;
import io.freshet.metadata.ClusterController;
import io.freshet.metadata.command.TokenCommandTypes;
import io.freshet.metadata.command.TokenCommandTypes.TokenRequest;
import io.freshet.protocol.KafkaRequest;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.requests.DescribeDelegationTokenRequest;
import org.apache.kafka.common.requests.DescribeDelegationTokenResponse;
import org.apache.kafka.common.requests.ExpireDelegationTokenRequest;
import org.apache.kafka.common.requests.ExpireDelegationTokenResponse;
import org.apache.kafka.common.requests.RenewDelegationTokenRequest;
import org.apache.kafka.common.requests.RenewDelegationTokenResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.security.DelegationTokenManager;

/** Making, renewing, ending and listing delegation tokens. Who may do what to which token is asked here, as Kafka has it. */
public final class TokenApis {
    /** The first version whose response includes the requester. */
    private static final short NAMES_REQUESTER = 3;

    private final ClusterController controller;
    private final DelegationTokens tokens;
    private final Permissions permissions;

    public TokenApis(ClusterController controller, DelegationTokens tokens, Permissions permissions) {
        this.controller = controller;
        this.tokens = tokens;
        this.permissions = permissions;
    }

    public void register(ApiRouter router) {
        router.register(ApiKeys.CREATE_DELEGATION_TOKEN, this::create)
                .register(ApiKeys.RENEW_DELEGATION_TOKEN, this::renew)
                .register(ApiKeys.EXPIRE_DELEGATION_TOKEN, this::expire)
                .register(ApiKeys.DESCRIBE_DELEGATION_TOKEN, this::describe);
    }

    /** Token requests require a caller that has authenticated by some means other than a token. */
    private static boolean mayRequest(KafkaRequest request) {
        return !request.principal().equals(KafkaPrincipal.ANONYMOUS)
                && !request.principal().tokenAuthenticated();
    }

    private void create(KafkaRequest request) {
        CreateDelegationTokenRequestData body = ((CreateDelegationTokenRequest) request.body()).data();
        KafkaPrincipal requester = request.principal();
        String name = body.ownerPrincipalName();
        if (body.ownerPrincipalType() == null) {
            // A name without a type: the controller rejects all types except User.
            body.setOwnerPrincipalType("");
        }
        KafkaPrincipal owner =
                name == null || name.isEmpty() ? requester : new KafkaPrincipal(body.ownerPrincipalType(), name);
        Errors rejection = !mayRequest(request)
                ? Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
                : owner.equals(requester) || mayCreateFor(request, owner)
                        ? Errors.NONE
                        : Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
        short version = request.header().apiVersion();
        if (rejection != Errors.NONE) {
            request.respond(CreateDelegationTokenResponse.prepareResponse(version, 0, rejection, owner, requester));
            return;
        }
        AsyncResponses.whenDone(
                request,
                controller.submit(TokenCommandTypes.CREATE_TOKEN, new TokenRequest<>(requester, "", body)),
                created -> {
                    if (created.errorCode() == Errors.NONE.code()) {
                        AuditLog.changed(request, "made the delegation token " + created.tokenId() + " for " + owner);
                    }
                    return new CreateDelegationTokenResponse(
                            version < NAMES_REQUESTER ? withoutRequester(created) : created);
                });
    }

    private static CreateDelegationTokenResponseData withoutRequester(CreateDelegationTokenResponseData created) {
        return created.setTokenRequesterPrincipalType("").setTokenRequesterPrincipalName("");
    }

    private boolean mayCreateFor(KafkaRequest request, KafkaPrincipal owner) {
        return permissions.allows(request, AclOperation.CREATE_TOKENS, ResourceType.USER, owner.toString());
    }

    private void renew(KafkaRequest request) {
        RenewDelegationTokenRequestData body = ((RenewDelegationTokenRequest) request.body()).data();
        if (!mayRequest(request)) {
            request.respond(new RenewDelegationTokenResponse(new RenewDelegationTokenResponseData()
                    .setErrorCode(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code())
                    .setExpiryTimestampMs(DelegationTokenManager.ERROR_TIMESTAMP)));
            return;
        }
        String id = tokens.idOf(body.hmac());
        AsyncResponses.whenDone(
                request,
                controller.submit(TokenCommandTypes.RENEW_TOKEN, new TokenRequest<>(request.principal(), id, body)),
                renewed -> {
                    if (renewed.errorCode() == Errors.NONE.code()) {
                        AuditLog.changed(request, "renewed the delegation token " + id);
                    }
                    return new RenewDelegationTokenResponse(renewed);
                });
    }

    private void expire(KafkaRequest request) {
        ExpireDelegationTokenRequestData body = ((ExpireDelegationTokenRequest) request.body()).data();
        if (!mayRequest(request)) {
            request.respond(new ExpireDelegationTokenResponse(new ExpireDelegationTokenResponseData()
                    .setErrorCode(Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code())
                    .setExpiryTimestampMs(DelegationTokenManager.ERROR_TIMESTAMP)));
            return;
        }
        String id = tokens.idOf(body.hmac());
        AsyncResponses.whenDone(
                request,
                controller.submit(TokenCommandTypes.EXPIRE_TOKEN, new TokenRequest<>(request.principal(), id, body)),
                ended -> {
                    if (ended.errorCode() == Errors.NONE.code()) {
                        AuditLog.changed(request, "changed the end of the delegation token " + id);
                    }
                    return new ExpireDelegationTokenResponse(ended);
                });
    }

    private void describe(KafkaRequest request) {
        DescribeDelegationTokenRequest body = (DescribeDelegationTokenRequest) request.body();
        short version = request.header().apiVersion();
        Errors rejection = !mayRequest(request)
                ? Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
                : tokens.isEnabled() ? Errors.NONE : Errors.DELEGATION_TOKEN_AUTH_DISABLED;
        List<DelegationToken> found =
                rejection != Errors.NONE || body.ownersListEmpty() ? List.of() : visible(request, body.data());
        request.respond(new DescribeDelegationTokenResponse(version, 0, rejection, found));
    }

    /** Their own, and those that the caller may see of others. */
    private List<DelegationToken> visible(KafkaRequest request, DescribeDelegationTokenRequestData body) {
        Optional<List<KafkaPrincipal>> owners = Optional.ofNullable(body.owners())
                .map(named -> named.stream()
                        .map(owner -> new KafkaPrincipal(owner.principalType(), owner.principalName()))
                        .toList());
        return tokens.find(token -> DelegationTokenManager.filterToken(
                request.principal(),
                owners,
                token,
                id -> permissions.shows(request, AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, id),
                owner ->
                        permissions.shows(request, AclOperation.DESCRIBE_TOKENS, ResourceType.USER, owner.toString())));
    }
}
