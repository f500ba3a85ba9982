// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.ChunkSource;
import io.freshet.server.quorum.ReplicaMembers;
import io.freshet.tests.sim.quorum.NodeRun;
import io.freshet.tests.sim.quorum.SimNetwork;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import io.freshet.wal.replica.StagingDisk;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The nodes' staged objects, as one process reaches them over the simulated network. */
record StagingLinks(WholeCluster cluster, StagingNodes disks, NodeRun from) implements Replicas {
    private static final long TIMEOUT_MS = 2_000;

    @Override
    public ReplicaNodes nodes() {
        return ReplicaMembers.of(
                from.quorum().image(), from.quorum().voterIds(), from.quorum().manifests()::member);
    }

    @Override
    public Replica of(int nodeId) {
        return (Replica) Proxy.newProxyInstance(
                Replica.class.getClassLoader(), new Class<?>[] {Replica.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("staging")) {
                        throw new IllegalStateException("This run has no replicated WAL");
                    }
                    return new Link(this, nodeId);
                });
    }

    private <T> CompletableFuture<T> send(int to, Function<StagingDisk, CompletableFuture<T>> request) {
        if (to == from.id()) {
            return request.apply(disks.of(from));
        }
        CompletableFuture<T> response = new CompletableFuture<>();
        Runnable unreachable = () -> response.completeExceptionally(
                new FreshetException(ErrorKind.UNAVAILABLE, "No response from node " + to));
        var timer = from.process().schedule(TIMEOUT_MS, unreachable);
        response.whenComplete((value, error) -> timer.cancel());
        SimNetwork network = cluster.quorum().network;
        network.requestOnce(
                from,
                to,
                "staging request",
                receiver -> request.apply(disks.of(receiver))
                        .whenComplete((value, error) -> network.respond(to, from, "staging response", () -> {
                            if (error == null) {
                                response.complete(value);
                            } else {
                                response.completeExceptionally(FreshetException.of(error));
                            }
                        })),
                unreachable);
        return response;
    }

    private record Link(StagingLinks links, int nodeId) implements StagingDisk {
        @Override
        public CompletableFuture<Status> status(boolean listsObjects) {
            return links.send(nodeId, disk -> disk.status(listsObjects));
        }

        @Override
        public CompletableFuture<Void> write(long objectId, long sizeBytes, long position, List<ByteBuffer> chunk) {
            ByteBuffer sent = ByteBuffer.allocate((int) ChunkSource.sizeBytes(chunk));
            chunk.forEach(part -> sent.put(part.duplicate()));
            sent.flip();
            CompletableFuture<Void> written =
                    links.send(nodeId, disk -> disk.write(objectId, sizeBytes, position, List.of(sent)));
            return links.cluster.storage().sabotage.countsFailedCopies()
                    ? written.exceptionally(error -> null)
                    : written;
        }

        @Override
        public CompletableFuture<ByteBuffer> read(long objectId, long position, int length) {
            links.cluster.storage().counts.add("staged object is read");
            return links.send(nodeId, disk -> disk.read(objectId, position, length));
        }
    }
}
