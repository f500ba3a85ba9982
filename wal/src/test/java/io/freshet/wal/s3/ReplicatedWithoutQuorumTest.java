// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.wal.slot.S3WalConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The owner of a replicated WAL on nodes 1, 2 and 3, which has no lease. */
class ReplicatedWithoutQuorumTest {
    private final ExpressCluster cluster = new ExpressCluster();
    private final SimRuntime runtime = cluster.runtime;
    private final SimReplicas nodes;
    private final S3Wal wal;

    ReplicatedWithoutQuorumTest(@TempDir Path directory) {
        nodes = new SimReplicas(runtime, directory);
        cluster.replicas = nodes;
        cluster.batching = S3WalConfig.Batching.IMMEDIATE;
        List.of(1, 2, 3).forEach(id -> nodes.start(id, ""));
        wal = runtime.await(cluster.start(List.of()));
        runtime.advance(10); // reserves the IDs of slots
    }

    @AfterEach
    void close() {
        nodes.nodes().nodes().forEach(node -> nodes.remove(node.id()));
    }

    private boolean check() {
        return runtime.await(wal.checkFence(runtime.nanoTime(), runtime.wallMs()));
    }

    /** Returns the latency in milliseconds. */
    private long write(String value) {
        long startMs = runtime.wallMs();
        SimEntry entry = new SimEntry(1, 1, wal.endLsn(), value);
        wal.append(entry);
        runtime.await(entry.lsn);
        return runtime.wallMs() - startMs;
    }

    @Test
    void twoReplicasSufficeWithoutTheQuorumAndTheObjectStore() {
        cluster.quorum.network = ExpressCluster.DOWN;
        cluster.main.network = ExpressCluster.DOWN;
        nodes.pause(1);
        assertThat(check()).isTrue();
        runtime.advance(10_000);
        assertThat(check()).isTrue();
    }

    @Test
    void oneReplicaProvesNothing() {
        nodes.down.addAll(List.of(2, 3));
        assertThat(check()).isFalse();
        assertThat(wal.failure()).isEmpty();
    }

    @Test
    void anIdleOwnerFindsTheFence() {
        nodes.down.add(1);
        runtime.await(cluster.takeOver(List.of()));
        nodes.down.clear();

        assertThat(check()).isFalse();
        assertThat(wal.failure().orElseThrow().kind()).isEqualTo(ErrorKind.FENCED);
    }

    @Test
    void replicasThatHaveForgottenTheirFencesProveNothing() {
        nodes.down.add(1);
        runtime.await(cluster.takeOver(List.of()));
        nodes.down.clear();
        List.of(2, 3).forEach(id -> nodes.start(id, ""));

        assertThat(check()).isFalse();
    }

    @Test
    void withdrawnReplicasProveNothing() {
        nodes.down.addAll(List.of(2, 3));
        runtime.advance(10_000);
        assertThat(cluster.wal().placement().isWritable()).isFalse();
        runtime.await(cluster.takeOver(List.of()));
        nodes.down.clear();

        assertThat(check()).isFalse();
    }

    @Test
    void afterALongSilenceAFenceCouldHaveBeenDiscarded() {
        long openedNs = runtime.nanoTime();
        long openedMs = runtime.wallMs();
        runtime.advance(TimeUnit.HOURS.toMillis(4));

        assertThat(runtime.await(wal.checkFence(openedNs, openedMs))).isFalse();
    }

    @Test
    void replicasAreNotWithdrawnWhileTheQuorumCannotAdmitThemAgain() {
        cluster.quorum.network = ExpressCluster.DOWN;
        nodes.down.addAll(List.of(2, 3));
        runtime.advance(10_000);
        nodes.down.clear();

        assertThat(check()).isTrue();
        assertThat(write("record")).isLessThan(5);
    }

    @Test
    void smallEntriesShareSlotsWhileTrimsAreOverdue() {
        int overdue = 3 * 4096;
        for (int i = 0; i < overdue; i++) {
            wal.append(new SimEntry(1, 1, i, "record"));
            runtime.advance(1);
        }
        assertThat(wal.endLsn()).isEqualTo(overdue);

        for (int i = 0; i < 1000; i++) {
            wal.append(new SimEntry(1, 1, overdue + i, "record"));
            runtime.advance(1);
        }
        assertThat(wal.endLsn() - overdue).isBetween(45L, 51L);
        assertThat(write("x".repeat(4096))).isLessThan(2);

        runtime.await(wal.trim(wal.endLsn()));
        assertThat(write("record") + write("record")).isLessThan(3);
    }
}
