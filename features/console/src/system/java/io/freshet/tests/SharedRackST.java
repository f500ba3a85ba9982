// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.freshet.tests.kit.cluster.Cluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three dedicated controllers in one rack, and a broker in another. */
@Slow.Tools
@LongRun
@Timeout(400)
class SharedRackST {
    @Test
    void statusReportsTheVotersAndTheReplicas(@TempDir Path directory) throws Exception {
        try (Cluster cluster = Cluster.of(directory.resolve("cluster"), 4)
                .dedicatedControllers()
                .settings(Map.of("wal.lanes", "replicated,s3", "wal.lane", "replicated", "wal.replica.enable", "false"))
                .nodeSettings(node -> Map.of("broker.rack", node.id() <= 3 ? "a" : "b"))
                .start()) {
            await().atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofSeconds(2))
                    .untilAsserted(() -> assertThat(HttpVisitor.as("", "", cluster.http(4))
                                    .get("/api/status")
                                    .body())
                            .contains("Voters 1, 2, 3 share rack a", "No node offers a disk in rack b"));
        }
    }
}
