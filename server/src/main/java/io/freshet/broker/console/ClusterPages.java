// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.console;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.broker.console.OverviewPages.About;
import io.freshet.broker.http.Viewer;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Question;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.console.WebReply;
import io.freshet.console.WebRequest;
import io.freshet.console.WebRoute;
import io.freshet.console.WebRoutes;
import io.freshet.metadata.MetadataNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.jspecify.annotations.Nullable;

/**
 * The console's JSON, on any broker for the whole cluster. Pages are made on an executor; until {@link #serve} they are answered with 503.
 * Safe for use by many threads.
 */
public final class ClusterPages implements WebRoute {
    private static final List<String> PREFIXES = List.of(
            "/api/cluster",
            "/api/groups",
            "/api/storage/brokers",
            "/api/what-if",
            "/api/events",
            "/api/clients",
            "/api/access");

    private static final String TOPICS = "/api/topics";

    private final Executor executor;
    private final Function<WebRequest, Viewer> viewers;
    private volatile @Nullable Pages pages;

    private record Pages(
            OverviewPages overview,
            TopicPages topics,
            GroupPages groups,
            RecordPages records,
            RecordSender sender,
            WhatIfPages whatIf,
            AccessPages access) {}

    /** Makes the writer of JSON when the first page is written, which a start would have to wait for. */
    private static final class Json {
        private static final ObjectMapper WRITER = new ObjectMapper();
    }

    /**
     * What the pages are made of.
     *
     * @param node this broker's own part
     * @param peers a way to all brokers; closed by the caller
     * @param sender writes records for users; closed by the caller
     * @param quorum asks the metadata quorum's leader
     * @param bootstrap where Kafka clients find this node
     * @param isSecured whether there is an authorizer
     * @param sessionMs after which a silent broker counts as dead
     */
    public record Sources(
            MetadataNode metadata,
            NodeAnswers node,
            Peers peers,
            RecordSender sender,
            Supplier<CompletableFuture<DescribeQuorumResponseData>> quorum,
            int nodeId,
            String bootstrap,
            boolean isSecured,
            long sessionMs,
            Clock clock,
            Scheduler scheduler) {}

    /** @param viewers tells what the sender of a request may see */
    public ClusterPages(Executor executor, Function<WebRequest, Viewer> viewers) {
        this.executor = executor;
        this.viewers = viewers;
    }

    /** Adds the pages to the console. */
    public void addTo(WebRoutes routes) {
        PREFIXES.forEach(prefix -> routes.add(prefix, this));
        routes.add(TOPICS, Set.of("GET", "HEAD", "POST"), WebRoutes.MAX_BODY_BYTES, this);
    }

    /** From now on the pages are served. */
    public void serve(Sources sources) {
        ClusterView view = new ClusterView(sources.metadata, sources.peers, sources.clock, sources.scheduler);
        QuorumFacts quorum = new QuorumFacts(sources.quorum);
        GroupPages groups = new GroupPages(view);
        About about = new About(sources.metadata.clusterId(), sources.nodeId, sources.bootstrap, sources.isSecured);
        pages = new Pages(
                new OverviewPages(view, quorum, sources.node.events(), about),
                new TopicPages(view, groups, new KnownRows<>()),
                groups,
                new RecordPages(sources.metadata, sources.peers),
                sources.sender,
                new WhatIfPages(view, quorum, sources.nodeId, sources.sessionMs),
                new AccessPages(view));
    }

    @Override
    public CompletionStage<WebReply> answer(WebRequest request) {
        Pages now = pages;
        if (now == null) {
            return CompletableFuture.completedFuture(error(503, "this node is still starting; retry"));
        }
        try {
            return CompletableFuture.supplyAsync(() -> page(now, request, viewers.apply(request)), executor)
                    .thenCompose(page -> page)
                    .thenApplyAsync(ClusterPages::json, executor)
                    .exceptionally(ClusterPages::failure);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(error(503, "too many requests for these pages at once; retry"));
        }
    }

    private static CompletableFuture<?> page(Pages pages, WebRequest request, Viewer viewer) {
        List<String> names = request.namesBelow("/api");
        Map<String, String> parameters = new HashMap<>();
        request.parameters().forEach((name, values) -> parameters.put(name, values.get(0)));
        String second = names.size() > 1 ? names.get(1) : "";
        boolean isList = second.isEmpty() && names.size() <= 2;
        if (request.method().equals("POST")
                && (names.size() != 3 || !names.get(2).equals("records"))) {
            throw new FreshetException(ErrorKind.INVALID, "Nothing can be sent to " + request.path());
        }
        return switch (names.get(0)) {
            case "topics" ->
                isList
                        ? pages.topics.list(parameters, viewer)
                        : names.size() == 2
                                ? pages.topics.topic(second, parameters, viewer)
                                : names.size() == 3 && names.get(2).equals("records")
                                        ? records(pages, second, parameters, request, viewer)
                                        : missing(request);
            case "groups" -> isList ? pages.groups.list(parameters, viewer) : pages.groups.group(second, viewer);
            case "cluster" -> isList ? pages.overview.cluster(parameters) : missing(request);
            case "storage" -> names.size() == 2 ? pages.overview.storage() : missing(request);
            case "events" -> isList ? pages.overview.events(viewer) : missing(request);
            case "what-if" -> isList ? pages.whatIf.forecast(parameters, viewer) : missing(request);
            case "clients" -> isList ? pages.access.clients(parameters) : missing(request);
            case "access" -> isList ? CompletableFuture.completedFuture(pages.access.access(viewer)) : missing(request);
            default -> missing(request);
        };
    }

    private static CompletableFuture<?> records(
            Pages pages, String topic, Map<String, String> parameters, WebRequest request, Viewer viewer) {
        if (request.method().equals("POST")) {
            return pages.sender.send(topic, request.body(), viewer);
        }
        viewer.requireRecords(topic);
        return pages.records.page(topic, parameters);
    }

    private static CompletableFuture<?> missing(WebRequest request) {
        throw new FreshetException(ErrorKind.MISSING, "Nothing is at " + request.path() + "; see docs/guides/console.md");
    }

    private static WebReply json(Object page) {
        try {
            return new WebReply(200, WebReply.JSON, Map.of(), Json.WRITER.writeValueAsBytes(page));
        } catch (JsonProcessingException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot write " + page.getClass() + " as JSON", e);
        }
    }

    private static WebReply failure(Throwable failed) {
        FreshetException known = FreshetException.of(failed);
        int status = switch (known.kind()) {
            case INVALID -> 400;
            case DENIED -> 403;
            case MISSING -> 404;
            case UNAVAILABLE, THROTTLED, INDETERMINATE -> 503;
            default -> throw known;
        };
        return error(status, String.valueOf(known.getMessage()));
    }

    private static WebReply error(int status, String message) {
        return new WebReply(status, WebReply.JSON, Map.of(), Question.encode(Map.of("error", message)));
    }
}
