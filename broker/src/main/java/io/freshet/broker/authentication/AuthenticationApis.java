// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import io.freshet.broker.api.AuditLog;
import io.freshet.metadata.ClusterController;
import io.freshet.protocol.KafkaRequest;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;
import org.apache.kafka.image.MetadataImage;

/**
 * Handles SCRAM users, and SASL requests that arrive while no authentication is in progress. The front end handles the other SASL requests.
 */
public final class AuthenticationApis {
    private AuthenticationApis() {}

    /** Registers the two SASL APIs so that they are advertised to clients. */
    public static void registerAuthentication(ApiRouter router) {
        router.register(
                        ApiKeys.SASL_HANDSHAKE,
                        request -> AsyncResponses.fail(
                                request,
                                new IllegalSaslStateException(
                                        "SASL is not enabled on this listener, or authentication has already"
                                                + " completed")))
                .register(
                        ApiKeys.SASL_AUTHENTICATE,
                        request -> AsyncResponses.fail(
                                request,
                                new IllegalSaslStateException(
                                        "Received a SaslAuthenticate request without a preceding SaslHandshake"
                                                + " request")));
    }

    /** Adds what administrators do with users. */
    public static void registerUsers(ApiRouter router, ClusterController controller, Supplier<MetadataImage> image) {
        router.register(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, request -> {
                    var requested = ((DescribeUserScramCredentialsRequest) request.body()).data();
                    request.respond(new DescribeUserScramCredentialsResponse(
                            image.get().scram().describe(requested)));
                })
                .register(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, request -> alter(request, controller));
    }

    private static void alter(KafkaRequest request, ClusterController controller) {
        var changes = ((AlterUserScramCredentialsRequest) request.body()).data();
        AsyncResponses.whenDone(request, controller.alterScramCredentials(changes), response -> {
            Set<String> changed = response.results().stream()
                    .filter(result -> result.errorCode() == Errors.NONE.code())
                    .map(AlterUserScramCredentialsResult::user)
                    .collect(Collectors.toSet());
            changes.deletions().stream()
                    .filter(one -> changed.contains(one.name()))
                    .forEach(one -> AuditLog.changed(request, "deleted " + password(one.mechanism(), one.name())));
            changes.upsertions().stream()
                    .filter(one -> changed.contains(one.name()))
                    .forEach(one -> AuditLog.changed(request, "set " + password(one.mechanism(), one.name())));
            return new AlterUserScramCredentialsResponse(response);
        });
    }

    private static String password(byte mechanism, String user) {
        return "the " + ScramMechanism.fromType(mechanism).mechanismName() + " password of user " + user;
    }
}
