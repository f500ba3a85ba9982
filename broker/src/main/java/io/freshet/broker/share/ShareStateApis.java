// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AsyncResponses;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DeleteShareGroupStateRequest;
import org.apache.kafka.common.requests.DeleteShareGroupStateResponse;
import org.apache.kafka.common.requests.InitializeShareGroupStateRequest;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.WriteShareGroupStateRequest;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;
import org.jspecify.annotations.Nullable;

/** What brokers ask the share coordinator: they keep the state of the share partitions there that they lead. */
final class ShareStateApis {
    /** The coordinator takes the caller's context and has no use for it. */
    static final @Nullable RequestContext NO_CONTEXT = null;

    private ShareStateApis() {}

    static void register(ApiRouter router, ShareCoordination shares) {
        router.register(
                ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
                request -> AsyncResponses.whenDone(
                        request,
                        shares.coordinator()
                                .initializeState(
                                        NO_CONTEXT, ((InitializeShareGroupStateRequest) request.body()).data()),
                        InitializeShareGroupStateResponse::new));
        router.register(
                ApiKeys.READ_SHARE_GROUP_STATE,
                request -> AsyncResponses.whenDone(
                        request,
                        shares.coordinator()
                                .readState(NO_CONTEXT, ((ReadShareGroupStateRequest) request.body()).data()),
                        ReadShareGroupStateResponse::new));
        router.register(
                ApiKeys.WRITE_SHARE_GROUP_STATE,
                request -> AsyncResponses.whenDone(
                        request,
                        write(shares, ((WriteShareGroupStateRequest) request.body()).data()),
                        WriteShareGroupStateResponse::new));
        router.register(
                ApiKeys.DELETE_SHARE_GROUP_STATE,
                request -> AsyncResponses.whenDone(
                        request,
                        shares.coordinator()
                                .deleteState(NO_CONTEXT, ((DeleteShareGroupStateRequest) request.body()).data()),
                        DeleteShareGroupStateResponse::new));
        router.register(
                ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
                request -> AsyncResponses.whenDone(
                        request,
                        shares.coordinator()
                                .readStateSummary(
                                        NO_CONTEXT, ((ReadShareGroupStateSummaryRequest) request.body()).data()),
                        ReadShareGroupStateSummaryResponse::new));
    }

    /** The coordinator does not validate the ranges, and could store one that it then fails to merge. */
    private static CompletableFuture<WriteShareGroupStateResponseData> write(
            ShareCoordination shares, WriteShareGroupStateRequestData request) {
        boolean isValid = request.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.stateBatches().stream())
                .allMatch(batch -> batch.firstOffset() <= batch.lastOffset() && batch.lastOffset() < Long.MAX_VALUE);
        return isValid
                ? shares.coordinator().writeState(NO_CONTEXT, request)
                : CompletableFuture.failedFuture(
                        new InvalidRequestException("A state batch has an invalid range of offsets"));
    }
}
