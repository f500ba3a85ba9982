// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.schemas.access.AllowedRegistries;
import io.freshet.tables.api.TableCluster;
import io.freshet.tables.api.TopicTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.image.MetadataImage;

/** Connects the committers and writers of different brokers. Only brokers can send its requests. Thread-safe. */
record WriterPeers(FeatureContext context) implements TableCluster {
    private static final String SUBJECT = "table-writer";
    private static final String COUNTS = "table-writer-counts";
    private static final String REQUEST = "request";

    /** The response to {@link #COUNTS}. */
    record Counts(Map<String, Integer> byTopic) {}

    /** By topic, the number of writers of the latest commit. Tables whose committer does not respond are missing. */
    CompletableFuture<Map<String, Integer>> writerCounts(List<TopicTable> tables) {
        MetadataImage image = context.metadata().image();
        Map<String, Integer> counts = new ConcurrentHashMap<>();
        CompletableFuture<?>[] requested = tables.stream()
                .map(table -> TableTopics.publisher(table, image))
                .distinct()
                .filter(broker -> TableTopics.isRunning(broker, image))
                .map(broker -> context.cluster()
                        .peers()
                        .query(broker, PeerRequest.about(COUNTS), Counts.class)
                        .thenAccept(received -> counts.putAll(received.byTopic)))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(requested).handle((done, error) -> counts);
    }

    void serve(LazyTableService service) {
        context.endpoints()
                .peerRequests()
                .add(
                        COUNTS,
                        request -> service.query(
                                running -> CompletableFuture.completedFuture(new Counts(running.writerCounts()))));
        context.endpoints()
                .peerRequests()
                .add(
                        SUBJECT,
                        request -> service.query(running -> CompletableFuture.completedFuture(
                                running.serveCommitter(request.parameters().getOrDefault(REQUEST, "{}")))));
    }

    @Override
    public int brokerId() {
        return context.config().nodeId();
    }

    @Override
    public Layout layout(TopicTable topic) {
        return TableTopics.layout(topic, context.metadata().image(), brokerId());
    }

    @Override
    public CompletableFuture<Map<Integer, Long>> stableOffsets(TopicTable topic) {
        return context.topics().lags().stableOffsets(topic.topic());
    }

    @Override
    public Optional<String> rejection(TopicTable topic) {
        return TableTopics.writerRejection(
                topic,
                context.metadata().image(),
                AllowedRegistries.of(context.config().kafka()));
    }

    @Override
    public CompletableFuture<String> send(int brokerId, String request) {
        return context.cluster()
                .peers()
                .query(brokerId, new PeerRequest(SUBJECT, Map.of(REQUEST, request)), String.class);
    }
}
