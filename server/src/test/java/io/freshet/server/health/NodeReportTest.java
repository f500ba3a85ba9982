// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.health.NodeReport;
import io.freshet.broker.health.Problem;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.wal.replica.DiskShortage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeReportTest {
    private static <T> T decode(String json, Class<T> type) {
        return PeerRequest.decode(StandardCharsets.UTF_8.encode(json), type);
    }

    @Test
    void theReportOfAControllerNamesItsSlowDisk() {
        Problem slow = SlowDisk.problem(7, new DiskShortage(DiskShortage.Resource.THROUGHPUT, 10_000, 1 << 20));
        byte[] sent = PeerRequest.encode(new NodeReport(List.of(), List.of(), false, "a", List.of(slow)));
        assertThat(PeerRequest.decode(ByteBuffer.wrap(sent), NodeReport.class).problemsOf(7))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.key()).isEqualTo("wal_disks/7/throughput");
                    assertThat(problem.what()).contains("node 7", "lacks throughput", "10 ms");
                });
    }

    @Test
    void theReportsOfAnEarlierReleaseAreRead() {
        String report = "{\"low\": [{\"nodeId\": 7, \"directory\": \"/d\", \"freeBytes\": 1}], \"faults\": [\"typo\"]}";
        assertThat(decode(report, NodeReport.class).problemsOf(7))
                .extracting(Problem::key)
                .containsExactly("disk/7", "configuration/7");
        String problem =
                "{\"level\": \"bad\", \"what\": \"w\", \"advice\": \"a\", \"check\": \"broker\", \"subject\": \"7\"}";
        assertThat(decode(problem, Problem.class)).isEqualTo(Problem.bad("broker", 7, "w", "a"));
    }

    @Test
    void aQuotaCallbackOnlyOnAControllerIsAFault() {
        NodeReport with = new NodeReport(List.of(), List.of(), true, "", List.of());
        NodeReport without = new NodeReport(List.of(), List.of(), false, "", List.of());
        assertThat(with.comparedWithBroker(7, false).problems())
                .singleElement()
                .asString()
                .contains("Set it on the brokers");
        assertThat(with.comparedWithBroker(7, true).problems()).isEmpty();
        assertThat(without.comparedWithBroker(7, true).problems()).isEmpty();
    }
}
