// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.server.lifecycle.SteppedTime;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicaProbeTest implements Replicas {
    private static final Voter WORKING =
            new Voter(CompletableFuture.completedFuture(new Replica.Status("mark", "", false, false)));
    private static final Voter FAILING = new Voter(CompletableFuture.failedFuture(Replicas.notAMember(0)));
    private static final Voter SILENT = new Voter(new CompletableFuture<>());

    private final SteppedTime time = new SteppedTime();
    private final Map<Integer, Voter> voters = new HashMap<>(Map.of(1, SILENT, 2, WORKING, 3, FAILING));
    private final Set<Integer> queried = new HashSet<>();
    private final ReplicaProbe probe = new ReplicaProbe(this, time.scheduler);

    @Test
    void listsTheNodesThatFailOrDoNotRespondInTime() {
        CompletableFuture<Optional<String>> result = probe.run();
        assertThat(result).isNotDone();

        time.advance(WriteProbe.TIMEOUT_MS);

        assertThat(result).isCompletedWithValue(Optional.of("the WAL replicas of nodes 1, 3"));
    }

    @Test
    void anyTwoVotersSufficeAtOnce() {
        voters.putAll(Map.of(4, FAILING, 5, WORKING));

        assertThat(probe.run()).isCompletedWithValue(Optional.empty());
    }

    @Test
    void manyNodesAreQueriedOnlyIfTheFirstOnesFail() {
        IntStream.range(4, 100).forEach(id -> voters.put(id, WORKING));
        assertThat(probe.run()).isCompletedWithValue(Optional.empty());
        assertThat(queried).hasSize(5);

        voters.putAll(Map.of(4, FAILING, 5, FAILING));
        CompletableFuture<Optional<String>> result = probe.run();
        time.advance(WriteProbe.TIMEOUT_MS);
        assertThat(result).isCompletedWithValue(Optional.empty());
    }

    @Test
    void aSingleVoterIsTooFew() {
        voters.keySet().retainAll(Set.of(2));

        assertThat(probe.run()).isCompletedWithValue(Optional.of("a second node for its replicated WAL"));
    }

    @Override
    public ReplicaNodes nodes() {
        return new ReplicaNodes(
                voters.keySet().stream()
                        .sorted()
                        .map(id -> new ReplicaNodes.Node(id, ReplicaNodes.Role.CONTROLLER, null))
                        .toList(),
                Map.of());
    }

    @Override
    public Replica of(int nodeId) {
        queried.add(nodeId);
        return voters.getOrDefault(nodeId, FAILING);
    }

    private record Voter(CompletableFuture<Status> status) implements Replica {
        @Override
        public CompletableFuture<Void> copy(Key wal, long slot, List<ByteBuffer> body) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> put(Key wal, long slot, List<ByteBuffer> body) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> checkFence(Key wal) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Contents> list(Key wal, boolean fences) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<ByteBuffer> read(Key wal, long slot) {
            throw new UnsupportedOperationException();
        }
    }
}
