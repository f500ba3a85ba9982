// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import io.freshet.metadata.ClusterController;
import io.freshet.metadata.command.CommandType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.Node;
import org.apache.kafka.raft.LeaderAndEpoch;

/** A node whose state and command results are controlled by the test. */
final class FakeHost implements CommandHost {
    static final String CLUSTER = "cluster-1";

    private final int nodeId;
    private final TreeMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();
    private LeaderAndEpoch leader = LeaderAndEpoch.UNKNOWN;
    private Set<Integer> voters = Set.of();
    private final List<String> named = new ArrayList<>();
    private BiFunction<CommandType<?, ?>, Object, CompletableFuture<?>> commands = (type, request) -> {
        throw new UnsupportedOperationException(type.name());
    };
    private long applied;

    FakeHost(int nodeId) {
        this.nodeId = nodeId;
    }

    static Node node(int id) {
        return new Node(id, "host-" + id, 9000 + id);
    }

    void leader(int id, int epoch) {
        leader = new LeaderAndEpoch(id < 0 ? OptionalInt.empty() : OptionalInt.of(id), epoch);
    }

    void voters(Integer... ids) {
        voters = Set.of(ids);
    }

    List<String> named() {
        return named;
    }

    void apply(long offset) {
        applied = offset;
        while (!waiting.isEmpty() && waiting.firstKey() <= offset) {
            waiting.pollFirstEntry().getValue().complete(null);
        }
    }

    @Override
    public int nodeId() {
        return nodeId;
    }

    @Override
    public String clusterId() {
        return CLUSTER;
    }

    @Override
    public LeaderAndEpoch leader() {
        return leader;
    }

    @Override
    public Optional<Node> voter(int nodeId) {
        return Optional.of(node(nodeId));
    }

    @Override
    public Set<Integer> voterIds() {
        return voters;
    }

    @Override
    public void named(Node leader, int epoch) {
        named.add(leader.id() + " in " + epoch);
    }

    /** What this node's controller does while it leads. */
    void runs(BiFunction<CommandType<?, ?>, Object, CompletableFuture<?>> commands) {
        this.commands = commands;
    }

    @Override
    public ClusterController local() {
        return new ClusterController() {
            @Override
            @SuppressWarnings("unchecked") // the test knows its own commands
            public <Q, A> CompletableFuture<A> submit(CommandType<Q, A> type, Q request) {
                return (CompletableFuture<A>) commands.apply(type, request);
            }
        };
    }

    @Override
    public long appliedOffset() {
        return applied;
    }

    @Override
    public CompletableFuture<Void> awaitOffset(long offset) {
        return applied >= offset
                ? CompletableFuture.completedFuture(null)
                : waiting.computeIfAbsent(offset, key -> new CompletableFuture<>());
    }
}
