// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("cluster")
class EarlyElectionTest {
    @Test
    void votersReplaceAnUnreachableLeaderBeforeTheFetchTimeout(@TempDir Path directory) {
        try (TestQuorum quorum = new TestQuorum(directory, (clusterId, id) -> Optional.empty())) {
            quorum.settings.put("controller.quorum.fetch.timeout.ms", "600000");
            quorum.settings.put("controller.quorum.request.timeout.ms", "600000");
            quorum.formatAndOpen(FreshetVersion.SUPPORTED);
            int first = awaitLeader(quorum, -1);

            quorum.closeListener(first);

            awaitLeader(quorum, first);
        }
    }

    private static int awaitLeader(TestQuorum quorum, int exceptId) {
        return await().atMost(Duration.ofSeconds(60))
                .until(
                        () -> quorum.nodes.keySet().stream()
                                .filter(id ->
                                        id != exceptId && quorum.node(id).node.isActiveController())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
