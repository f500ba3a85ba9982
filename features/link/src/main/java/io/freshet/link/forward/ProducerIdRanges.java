// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.forward;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.link.context.LinkContext;
import io.freshet.link.source.SourceChannel;
import io.freshet.link.state.Link;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/** Keeps the producer IDs of this cluster apart from those of a source. */
public final class ProducerIdRanges {
    private static final int TIMEOUT_MS = 10_000;
    private static final int RETRY_MS = 100;

    private ProducerIdRanges() {}

    /**
     * Asks the source for a producer ID and moves this cluster's allocator above it. Call it before the link is stored; it may be
     * repeated. It may block to open a connection.
     *
     * @return the link's {@link Link#localProducerIdsEnd}
     */
    public static CompletableFuture<Long> separate(LinkContext context, Link link) {
        Scheduler scheduler = context.broker().services().scheduler();
        var controller = context.broker().metadata().controller();
        var brokers = context.sources()
                .admin(link)
                .describeCluster(new DescribeClusterOptions().timeoutMs(TIMEOUT_MS))
                .nodes();
        SourceChannel channel = SourceChannel.open(
                context.sources(), link, "ids", context.broker().services().clock());
        return brokers.toCompletionStage()
                .thenCompose(nodes -> sourceId(channel, nodes.iterator().next(), scheduler, TIMEOUT_MS / RETRY_MS))
                .whenComplete((id, error) -> channel.close())
                .thenCompose(controller::skipProducerIds)
                .toCompletableFuture();
    }

    /** A Kafka broker responds with a retriable error until it has fetched its first block of IDs. */
    private static CompletableFuture<Long> sourceId(
            SourceChannel channel, Node node, Scheduler scheduler, int attempts) {
        var request = new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(TIMEOUT_MS);
        return channel.send(node, 0, new InitProducerIdRequest.Builder(request)).thenCompose(sent -> {
            InitProducerIdResponse response = (InitProducerIdResponse) sent.responseBody();
            Errors error = response.error();
            if (error == Errors.NONE) {
                return CompletableFuture.completedFuture(response.data().producerId());
            }
            if (attempts == 1 || !(error.exception() instanceof RetriableException)) {
                throw failure(error);
            }
            CompletableFuture<Boolean> pause = new CompletableFuture<>();
            scheduler.schedule(RETRY_MS, () -> pause.complete(true));
            return pause.thenCompose(over -> sourceId(channel, node, scheduler, attempts - 1));
        });
    }

    private static FreshetException failure(Errors error) {
        return error == Errors.CLUSTER_AUTHORIZATION_FAILED
                ? new FreshetException(
                        ErrorKind.DENIED,
                        "The link's user may not get a producer ID from the source; grant it IdempotentWrite on that"
                                + " cluster")
                : new FreshetException(
                        ErrorKind.UNAVAILABLE, "The source returned " + error + " instead of a producer ID; retry");
    }
}
