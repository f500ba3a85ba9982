// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.copy.ReadReplica.Route;
import io.freshet.link.source.SourceChannel;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;

/** The fetch session with one broker of the source, with one request in flight. Only the link's thread uses it. */
final class FetchSession {
    static final short LAST_VERSION_WITH_NAMES = 12;

    /** A broker serves one request per connection at a time, and there may be a session with a rack and one without. */
    private static final int RACK_CONNECTION = 2;

    private final Route route;
    private final FetchSessionHandler handler;
    private boolean isRestartDue;

    FetchSession(String link, Route route) {
        this.route = route;
        this.handler = new FetchSessionHandler(
                new LogContext("[link " + link + "] "), route.node().id());
    }

    CompletableFuture<ClientResponse> send(
            SourceChannel channel,
            Map<TopicPartition, FetchRequest.PartitionData> partitions,
            int maxBytes,
            int maxWaitMs) {
        if (isRestartDue) {
            isRestartDue = false;
            handler.handleError(new FreshetException(ErrorKind.FENCED, "A partition needs a full fetch response"));
        }
        FetchSessionHandler.Builder builder = handler.newBuilder(partitions.size(), false);
        partitions.forEach(builder::add);
        FetchSessionHandler.FetchRequestData data = builder.build();
        short version = data.canUseTopicIds() ? ApiKeys.FETCH.latestVersion(false) : LAST_VERSION_WITH_NAMES;
        return channel.send(
                route.node(),
                route.rack().isEmpty() ? 0 : RACK_CONNECTION,
                FetchRequest.Builder.forConsumer(version, maxWaitMs, 1, data.toSend())
                        .isolationLevel(IsolationLevel.READ_UNCOMMITTED)
                        .setMaxBytes(maxBytes)
                        .rackId(route.rack())
                        .metadata(data.metadata())
                        .removed(data.toForget())
                        .replaced(data.toReplace()));
    }

    /** Skips a response that says nothing about the partitions, because a quota has throttled it or the source has closed the session. */
    boolean skipIfEmpty(ClientResponse response) {
        FetchResponse body = (FetchResponse) response.responseBody();
        boolean isEmpty = body.error() == Errors.FETCH_SESSION_ID_NOT_FOUND
                || (body.throttleTimeMs() > 0 && body.data().responses().isEmpty());
        if (isEmpty) {
            handler.handleResponse(body, response.requestHeader().apiVersion());
        }
        return isEmpty;
    }

    /** The partitions that have changed. Throws if the response as a whole is an error; the next request then opens a new session. */
    Map<TopicPartition, FetchResponseData.PartitionData> read(ClientResponse response) {
        FetchResponse body = (FetchResponse) response.responseBody();
        short version = response.requestHeader().apiVersion();
        if (!handler.handleResponse(body, version)) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    body.error() == Errors.NONE
                            ? "The source's response to a fetch has other partitions than the request; retrying"
                            : "The source returned " + body.error() + " for a fetch; retrying");
        }
        return body.responseData(handler.sessionTopicNames(), version);
    }

    /** The next response includes all partitions. */
    void restart() {
        isRestartDue = true;
    }

    void onFailure(Throwable error) {
        handler.handleError(error);
    }
}
