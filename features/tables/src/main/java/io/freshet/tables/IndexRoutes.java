// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.http.HttpCall;
import io.freshet.broker.http.HttpRoutes;
import io.freshet.broker.http.Permission;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.http.WebResponse;
import io.freshet.tables.api.IndexAction;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.api.TopicTable;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** {@code /api/tables/TOPIC/index}: forwards requests for a table's key index to the broker that publishes the table. */
record IndexRoutes(FeatureContext context, TableTopics topics, LazyTableService running) {
    private static final String ROUTE = "/api/tables/{topic}/index";
    private static final String SUBJECT = "table-index";
    private static final String TOPIC = "topic";
    private static final String ACTION = "action";

    void add(AclCatalogPermissions permissions) {
        context.endpoints().peerRequests().add(SUBJECT, this::serve);
        HttpRoutes routes = context.endpoints().http();
        routes.get(ROUTE, Permission.topic(AclOperation.READ), call -> forward(call, IndexAction.SCAN));
        routes.delete(ROUTE, permissions.onTopic(AclOperation.ALTER), call -> forward(call, IndexAction.DISCARD));
    }

    private CompletableFuture<WebResponse> forward(HttpCall call, IndexAction action) {
        TopicTable table = find(call.variable(TOPIC));
        int publisher = TableTopics.publisher(table, context.metadata().image());
        if (publisher < 0) {
            return CompletableFuture.completedFuture(
                    response(IndexStatus.unavailable("no broker publishes the table; see freshet table info")));
        }
        PeerRequest request = new PeerRequest(SUBJECT, Map.of(TOPIC, table.topic(), ACTION, action.name()));
        return context.cluster()
                .peers()
                .query(publisher, request, IndexStatus.class)
                .exceptionally(error -> IndexStatus.unavailable(
                        String.valueOf(FreshetException.of(error).getMessage())))
                .thenApply(IndexRoutes::response);
    }

    private static WebResponse response(IndexStatus status) {
        return HttpRoutes.json(status.state() == IndexStatus.State.pending ? 202 : 200, status);
    }

    private CompletableFuture<Object> serve(PeerRequest request) {
        return running.query(service -> CompletableFuture.completedFuture(service.index(
                find(request.parameters().getOrDefault(TOPIC, "")),
                IndexAction.valueOf(request.parameters().getOrDefault(ACTION, "")))));
    }

    private TopicTable find(String topic) {
        return topics.find(topic)
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.MISSING, "Topic " + topic + " has no table; set table.enable=true to create one"));
    }
}
