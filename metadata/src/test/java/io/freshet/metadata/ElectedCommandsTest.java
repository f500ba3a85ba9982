// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.IdRange;
import io.freshet.common.stream.SegmentCommit;
import io.freshet.metadata.ClusterController.BrokerSpec;
import io.freshet.metadata.ClusterController.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands of three voters while their leader changes. */
class ElectedCommandsTest {
    @TempDir
    Path directory;

    private TestQuorum quorum;
    private Map<Integer, TestNode> nodes;

    @BeforeEach
    void start() {
        quorum = TestQuorum.start(directory, FreshetVersion.SUPPORTED);
        nodes = quorum.nodes;
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    @Test
    void everyNodeCommandsAndSeesItsOwnWrites() {
        nodes.forEach((id, node) -> {
            node.register();
            assertThat(node.createTopic("of-" + id, 3).errorCode()).isZero();
            assertThat(node.node.image().topics().getTopic("of-" + id)).isNotNull();
        });
        nodes.values().forEach(node -> {
            TestNode.get(node.controller.barrier());
            assertThat(node.node.image().topics().topicsById()).hasSize(3);
        });
    }

    @Test
    @Tag("slow")
    @Tag("cluster")
    void aVoterWithoutTheControllerRoleStillReceivesAllSegments() throws IOException {
        quorum.stop(3);
        TestNode broker = quorum.node(1);
        broker.register();
        long stream = broker.stream(broker.createTopic("events", 1).topicId(), 0);
        TestNode.get(broker.controller.registerBroker(new BrokerSpec(
                4, Uuid.randomUuid(), List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "localhost", 9192)), null)));
        long object = broker.reserveId();
        SegmentCommit[] segments = LongStream.range(0, 1_000)
                .mapToObj(i -> broker.segment(stream, i, i + 1, object))
                .toArray(SegmentCommit[]::new);
        assertThat(broker.commit(object, segments)).isEmpty();

        TestNode.get(quorum.openWithoutControllerRole(3)
                .node
                .awaitOffset(broker.node.image().offset()));

        assertThat(quorum.logBytes(3)).isGreaterThan(48_000);
    }

    @Test
    void commandsGoOnUnderANewLeader() {
        Set<Long> given = new HashSet<>();
        for (int round = 0; round < 3; round++) {
            int leader = nodes.values()
                    .iterator()
                    .next()
                    .node
                    .leaderNode()
                    .orElseThrow()
                    .id();
            List<CompletableFuture<IdRange>> requested = new ArrayList<>();
            nodes.forEach((id, node) -> {
                if (id != leader) {
                    for (int i = 0; i < 50; i++) {
                        requested.add(node.controller.reserveObjectIds(1));
                    }
                }
            });
            quorum.stop(leader);
            nodes.values().forEach(node -> requested.add(node.controller.reserveObjectIds(1)));
            for (CompletableFuture<IdRange> ids : requested) {
                assertThat(given.add(TestNode.get(ids).first()))
                        .as("given once")
                        .isTrue();
            }
            quorum.open(leader, FreshetVersion.SUPPORTED);
            TestNode elected = Objects.requireNonNull(nodes.get(leader));
            TestNode.get(elected.node.ready());
            TestNode.get(elected.controller.barrier());
        }
        assertThat(given).hasSize(3 * 102);
    }
}
