// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.topics;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.link.context.LinkContext;
import io.freshet.link.state.Link;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;

/** Provides the admin clients of sources without blocking. Thread-safe. */
record SourceCalls(LinkContext context) {
    static final int TIMEOUT_MS = 5_000;

    /** The shared client. Fails if another cluster responds at the link's address. */
    CompletableFuture<Admin> admin(Link link) {
        return context.sources()
                .adminAsync(link)
                .thenCompose(source -> source.describeCluster(new DescribeClusterOptions().timeoutMs(TIMEOUT_MS))
                        .clusterId()
                        .toCompletionStage()
                        .thenApply(id -> {
                            if (!link.sourceClusterId().equals(id)) {
                                throw new FreshetException(
                                        ErrorKind.UNAVAILABLE,
                                        "Another cluster responds at " + link.bootstrap() + "; restore the address");
                            }
                            return source;
                        }));
    }

    /** Describes the topics in one request, and returns a lookup of each result. */
    static Function<String, CompletableFuture<TopicDescription>> describe(
            CompletableFuture<Admin> source, Set<String> topics) {
        var requested = source.thenApply(
                admin -> admin.describeTopics(topics, new DescribeTopicsOptions().timeoutMs(TIMEOUT_MS))
                        .topicNameValues());
        return topic -> requested.thenCompose(
                results -> Objects.requireNonNull(results.get(topic)).toCompletionStage());
    }
}
