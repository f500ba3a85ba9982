// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.Audit;
import io.freshet.broker.api.Replies;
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

/** Users of SCRAM, and logins that come where there is none under way: the front end has taken all others. */
public final class LoginApis {
    private LoginApis() {}

    /** Adds the two requests of a login, so that clients are told of them. */
    public static void registerLogins(ApiRouter router) {
        router.register(
                        ApiKeys.SASL_HANDSHAKE,
                        request -> Replies.fail(
                                request,
                                new IllegalSaslStateException(
                                        "SASL is not enabled on this listener, or authentication has already"
                                                + " completed")))
                .register(
                        ApiKeys.SASL_AUTHENTICATE,
                        request -> Replies.fail(
                                request,
                                new IllegalSaslStateException(
                                        "Received a SaslAuthenticate request without a preceding SaslHandshake"
                                                + " request")));
    }

    /** Adds what administrators do with users. */
    public static void registerUsers(ApiRouter router, ClusterController controller, Supplier<MetadataImage> image) {
        router.register(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, request -> {
                    var asked = ((DescribeUserScramCredentialsRequest) request.body()).data();
                    request.respond(new DescribeUserScramCredentialsResponse(
                            image.get().scram().describe(asked)));
                })
                .register(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, request -> alter(request, controller));
    }

    private static void alter(KafkaRequest request, ClusterController controller) {
        var changes = ((AlterUserScramCredentialsRequest) request.body()).data();
        Replies.whenDone(request, controller.alterScramCredentials(changes), answer -> {
            Set<String> changed = answer.results().stream()
                    .filter(result -> result.errorCode() == Errors.NONE.code())
                    .map(AlterUserScramCredentialsResult::user)
                    .collect(Collectors.toSet());
            changes.deletions().stream()
                    .filter(one -> changed.contains(one.name()))
                    .forEach(one -> Audit.changed(request, "deleted " + password(one.mechanism(), one.name())));
            changes.upsertions().stream()
                    .filter(one -> changed.contains(one.name()))
                    .forEach(one -> Audit.changed(request, "set " + password(one.mechanism(), one.name())));
            return new AlterUserScramCredentialsResponse(answer);
        });
    }

    private static String password(byte mechanism, String user) {
        return "the " + ScramMechanism.fromType(mechanism).mechanismName() + " password of user " + user;
    }
}
