// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.freshet.broker.peers.Question;
import io.freshet.common.FreshetException;
import io.freshet.http.WebReply;
import io.freshet.http.WebRequest;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * {@code /api/login}: GET says who the visitor is, POST begins a session of the console, DELETE ends it.
 *
 * @param bootstrap where Kafka clients find this node
 */
public record LoginPage(HttpGate gate, int nodeId, String bootstrap) {

    private static final int MAX_BODY_BYTES = 4096;

    /**
     * Who the visitor is.
     *
     * @param isAsked whether users log in here
     * @param user in Kafka's words; null if nobody has logged in
     * @param seesCluster whether the pages about the cluster as a whole are there for the visitor
     */
    record Known(boolean isAsked, @Nullable String user, boolean seesCluster, String bootstrap) {}

    /** What a browser sends. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Given(@Nullable String user, @Nullable String password) {
        @Override
        public String toString() {
            return String.valueOf(user);
        }
    }

    public void addTo(HttpRoutes routes) {
        routes.get("/api/login", Permission.ANYONE, call -> CompletableFuture.completedFuture(known(call)));
        routes.withBodyLimit(MAX_BODY_BYTES).post("/api/login", Permission.ANYONE, call -> begin(call.request()));
        routes.delete("/api/login", Permission.ANYONE, call -> end(call.request()));
    }

    private CompletionStage<WebReply> end(WebRequest request) {
        gate.end(request);
        return CompletableFuture.completedFuture(
                WebReply.empty(204).with("Set-Cookie", SessionCookie.header(request, nodeId, "")));
    }

    private WebReply known(HttpCall call) {
        boolean isAsked = gate.asksForLogin();
        var user = call.request().visitor().user();
        boolean seesCluster = !isAsked || (user != null && call.viewer().seesCluster(AclOperation.DESCRIBE));
        Known known = new Known(
                isAsked, user == null ? null : user.toString(), seesCluster, isAsked && user == null ? "" : bootstrap);
        return HttpRoutes.json(200, known);
    }

    private CompletionStage<WebReply> begin(WebRequest request) {
        if (request.header("Content-Type")
                .filter(type -> type.startsWith("application/json"))
                .isEmpty()) {
            return CompletableFuture.completedFuture(
                    ErrorFormat.JSON.reply(415, "Send {\"user\": …, \"password\": …} as application/json"));
        }
        Given given;
        try {
            given = Question.decode(ByteBuffer.wrap(request.body()), Given.class);
        } catch (FreshetException e) {
            given = new Given(null, null);
        }
        if (given == null || given.user == null || given.password == null) {
            return CompletableFuture.completedFuture(
                    ErrorFormat.JSON.reply(400, "Send {\"user\": …, \"password\": …} as JSON"));
        }
        return gate.begin(given.user, given.password, request.visitor())
                .thenApply(
                        secret -> WebReply.empty(204).with("Set-Cookie", SessionCookie.header(request, nodeId, secret)))
                .exceptionally(error -> GateReplies.loginFailure(request, ErrorFormat.JSON, error));
    }
}
