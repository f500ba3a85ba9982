// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.fake.MemoryCluster;
import io.freshet.broker.fake.MemoryPartitionLogs;
import io.freshet.broker.http.HttpPermissions;
import io.freshet.broker.lag.GroupLag;
import io.freshet.broker.peers.Peers;
import io.freshet.common.runtime.Clock;
import io.freshet.console.TopicEndpoints.Row;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The list of topics while brokers take their time. */
class TopicEndpointsTest {
    private static final int MOMENT_MS = 60;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final MemoryCluster cluster = new MemoryCluster(1, new MemoryPartitionLogs());
    private final Map<String, CompletableFuture<Object>> requested = new TreeMap<>();
    private final Peers peers = new Peers(
            new Peers.Self(1, MemoryCluster.LISTENER, request -> requested(request.about())),
            cluster,
            scheduler,
            () -> {
                throw new AssertionError("there is no other broker");
            });
    private final ClusterView view = new ClusterView(cluster, peers, Clock.system(), scheduler);
    private final TopicEndpoints endpoints = new TopicEndpoints(view, new GroupEndpoints(view), new RowCache<>());

    private CompletableFuture<Object> requested(String about) {
        return requested.computeIfAbsent(about, first -> new CompletableFuture<>());
    }

    private CompletableFuture<Listing<Row>> list(Map<String, String> parameters) {
        return endpoints.list(parameters, new HttpPermissions(null, Permissions.ALL));
    }

    private void respondWithSizes() {
        requested(NodeRequestHandler.TOPICS)
                .complete(new NodeReports.Topics(List.of(new NodeReports.Topic("orders", 2, 700, 100, 5, 6, 7))));
    }

    private void respondWithGroups() {
        var partition = new GroupLag.PartitionLag("orders", 0, 3, 5, 2, 60_000, false);
        requested(NodeRequestHandler.GROUPS)
                .complete(new NodeReports.Groups(
                        List.of(new GroupLag("billing", "Classic", "Stable", 1, List.of(partition)))));
    }

    @Test
    void whoWantsItSoonGetsWhatIsKnownAndTheRestWithTheNextRequest() {
        cluster.createTopic("orders", 2);
        Map<String, String> soon = Map.of("soon", "true");
        CompletableFuture<Listing<Row>> first = list(soon);
        assertThat(first).isNotDone();
        scheduler.advance(MOMENT_MS);
        assertThat(first.join().isPartial()).isTrue();
        assertThat(first.join().rows()).containsExactly(new Row("orders", false, 2, 0, -1, -1, -1, -1, -1, -1, -1));
        respondWithSizes();
        respondWithGroups();
        assertThat(list(soon).join().isPartial()).isFalse();
        assertThat(list(soon).join().rows())
                .containsExactly(new Row("orders", false, 2, 0, 700, 100, 5, 6, 7, 1, 60_000));
    }

    @Test
    void scriptsGetSizesAndWhatTheySortBy() {
        cluster.createTopic("orders", 2);
        CompletableFuture<Listing<Row>> plain = list(Map.of());
        CompletableFuture<Listing<Row>> latest = list(Map.of("sort", "-behind"));
        scheduler.advance(MOMENT_MS);
        assertThat(plain).isNotDone();
        respondWithSizes();
        assertThat(plain.join().rows()).extracting(Row::bytes, Row::groups).containsExactly(tuple(700L, -1));
        assertThat(latest).isNotDone();
        respondWithGroups();
        assertThat(latest.join().rows()).extracting(Row::behindMs).containsExactly(60_000L);
    }
}
