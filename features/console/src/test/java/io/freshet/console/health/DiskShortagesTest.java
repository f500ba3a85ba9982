// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.feature.LowDisks;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.wal.replica.DiskShortage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskShortagesTest {
    private static final DiskShortage IOPS = new DiskShortage(DiskShortage.Resource.IOPS, 10_000, 4096);

    private static List<Problem> received(byte[] report) {
        return ClusterChecks.ofNode(7, PeerRequest.decode(ByteBuffer.wrap(report), LowDisks.Report.class));
    }

    @Test
    void theReportOfAControllerNamesItsSlowDisk() {
        assertThat(received(PeerRequest.encode(new LowDisks.Report(List.of(), List.of(), List.of(), false, "a", IOPS))))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.key()).isEqualTo("wal_disks/7");
                    assertThat(problem.what()).contains("node 7", "lacks IOPS", "10 ms");
                });
    }

    @Test
    void theReportOfAnEarlierReleaseHasNoShortage() {
        assertThat(received("{\"low\": [], \"faults\": []}".getBytes(StandardCharsets.UTF_8)))
                .isEmpty();
    }

    @Test
    void theBusiestTopicsAreListedOnlyIfADiskLacksThroughput() {
        Problem topic =
                Problem.note(DiskShortages.CHECK, "orders", "busy", "move it").ofTopic();
        Problem iops = DiskShortages.problem(1, IOPS);
        Problem throughput =
                DiskShortages.problem(2, new DiskShortage(DiskShortage.Resource.THROUGHPUT, 8_000, 1 << 20));
        assertThat(DiskShortages.withoutUselessAdvice(List.of(iops, topic))).containsExactly(iops);
        assertThat(DiskShortages.withoutUselessAdvice(List.of(throughput, topic)))
                .containsExactly(throughput, topic);
    }
}
