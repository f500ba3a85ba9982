// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import static java.util.Objects.requireNonNull;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Replicas that keep their slots in {@link ModelStore}s. Tests write to the stores directly. */
final class ModelReplicas implements Replicas {
    private final Map<Integer, Node> nodes = new TreeMap<>();

    ModelStore add(ReadFixture time, int nodeId, ReplicaNodes.Role role, String rack) {
        ModelStore store = new ModelStore(time);
        nodes.put(nodeId, new Node(nodeId, role, rack, store));
        return store;
    }

    @Override
    public ReplicaNodes nodes() {
        return new ReplicaNodes(nodes.values().stream().map(Node::described).toList(), Map.of());
    }

    @Override
    public Replica of(int nodeId) {
        return requireNonNull(nodes.get(nodeId));
    }

    private record Node(int id, ReplicaNodes.Role role, String rack, ModelStore store) implements Replica {
        ReplicaNodes.Node described() {
            return new ReplicaNodes.Node(id, role, role == ReplicaNodes.Role.CONTROLLER ? null : rack);
        }

        @Override
        public CompletableFuture<Status> status() {
            return CompletableFuture.completedFuture(new Status("mark", rack, false, false));
        }

        @Override
        public CompletableFuture<ByteBuffer> read(Key wal, long slot) {
            String name = ObjectKeys.slotKey(wal.brokerId(), wal.walEpoch(), slot);
            return store.contents.stat(name).thenCompose(stat -> {
                ByteBuffer bytes = ByteBuffer.allocate(
                        stat.isEmpty() ? 1 : (int) stat.get().sizeBytes());
                return store.port().read(name, 0, bytes).thenApply(done -> {
                    if (stat.isEmpty()) {
                        throw new FreshetException(ErrorKind.MISSING, "The slot arrived after the request");
                    }
                    return bytes.flip();
                });
            });
        }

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
    }
}
