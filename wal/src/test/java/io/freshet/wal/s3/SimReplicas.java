// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.wal.replica.LocalReplica;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaDirectory;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.ReplicaNodes.Node;
import io.freshet.wal.replica.ReplicaNodes.Role;
import io.freshet.wal.replica.ReplicaStamper;
import io.freshet.wal.replica.Replicas;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Real replicas in directories, which respond in virtual time. */
final class SimReplicas implements Replicas {
    /** The nodes that cannot be reached. */
    final Set<Integer> down = new HashSet<>();

    /** The nodes to which puts were sent. */
    final List<Integer> receivers = new ArrayList<>();

    final List<String> copies = new ArrayList<>();
    final Map<Integer, Long> putDelaysMs = new HashMap<>();
    final List<String> events = new ArrayList<>();
    Role role = Role.CONTROLLER;
    boolean sendsThreeCopies = true;
    boolean endsInQuorum = true;

    private final Map<Integer, String> racks = new TreeMap<>();
    private final Set<Integer> paused = new HashSet<>();
    private final SimRuntime runtime;
    private final Path directory;
    private final Map<Integer, LocalReplica> replicas = new HashMap<>();
    private final Map<Integer, SimRuntime.Host> hosts = new HashMap<>();

    SimReplicas(SimRuntime runtime, Path directory) {
        this.runtime = runtime;
        this.directory = directory;
    }

    /** Adds or restarts a node. */
    void start(int id, String rack) {
        remove(id);
        SimRuntime.Host host = runtime.host();
        hosts.put(id, host);
        racks.put(id, rack);
        replicas.put(
                id,
                new LocalReplica(new LocalReplica.Parts(
                        disk(id), rack, host.executor(), runtime, host.randomness(), 1 << 20, 1 << 20)));
    }

    /** Each replica compares its stamp with the quorum's, and reports a new one if that is due. */
    void stamp(ReplicaStamper.Quorum quorum) {
        for (LocalReplica replica : replicas.values()) {
            replica.start();
            ReplicaStamper stamper = new ReplicaStamper(replica, quorum, runtime);
            for (int round = 0; round < 2; round++) {
                runtime.advance(10);
                stamper.run();
            }
        }
        runtime.advance(10);
    }

    @Override
    public void addEvent(String text) {
        events.add(text);
    }

    ReplicaDirectory disk(int id) {
        return new ReplicaDirectory(directory.resolve("replica-" + id));
    }

    void pause(int id) {
        paused.add(id);
        Objects.requireNonNull(hosts.get(id)).pause();
    }

    void leave(int id) {
        Objects.requireNonNull(replicas.get(id)).leave();
    }

    void remove(int id) {
        racks.remove(id);
        paused.remove(id);
        Optional.ofNullable(hosts.remove(id)).ifPresent(SimRuntime.Host::resume);
        Optional.ofNullable(replicas.remove(id)).ifPresent(LocalReplica::close);
        runtime.advance(0);
    }

    @Override
    public ReplicaNodes nodes() {
        boolean areBrokers = role == Role.BROKER;
        return new ReplicaNodes(
                racks.keySet().stream()
                        .map(id -> new Node(id, role, areBrokers ? racks.get(id) : null))
                        .toList(),
                areBrokers ? racks : Map.of());
    }

    @Override
    public boolean sendsThreeCopies() {
        return sendsThreeCopies;
    }

    @Override
    public boolean endsInQuorum(long walEpoch) {
        return endsInQuorum;
    }

    @Override
    public Replica of(int nodeId) {
        Replica replica = Optional.ofNullable(replicas.get(nodeId)).orElseThrow(() -> Replicas.notAMember(nodeId));
        if (down.contains(nodeId)) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "no connection");
        }
        return new Observed(nodeId, replica);
    }

    private final class Observed implements Replica {
        private final int nodeId;
        private final Replica real;

        Observed(int nodeId, Replica real) {
            this.nodeId = nodeId;
            this.real = real;
        }

        @Override
        public CompletableFuture<Status> status() {
            return whenRunning().thenCompose(done -> real.status());
        }

        @Override
        public CompletableFuture<Void> put(Key wal, long slot, List<ByteBuffer> body) {
            receivers.add(nodeId);
            Long delayMs = putDelaysMs.get(nodeId);
            if (delayMs == null) {
                return real.put(wal, slot, body);
            }
            CompletableFuture<Void> due = new CompletableFuture<>();
            Objects.requireNonNull(hosts.get(nodeId)).schedule(delayMs, () -> due.complete(null));
            return due.thenCompose(done -> real.put(wal, slot, body));
        }

        @Override
        public CompletableFuture<Void> checkFence(Key wal) {
            return whenRunning().thenCompose(done -> real.checkFence(wal));
        }

        /** For the requests that do not need the replica's thread, which is all that a pause stops. */
        private CompletableFuture<Void> whenRunning() {
            return paused.contains(nodeId) ? new CompletableFuture<>() : CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> copy(Key wal, long slot, List<ByteBuffer> body) {
            copies.add(slot + " to " + nodeId);
            return real.copy(wal, slot, body);
        }

        @Override
        public CompletableFuture<Contents> list(Key wal, boolean fences) {
            return real.list(wal, fences);
        }

        @Override
        public CompletableFuture<ByteBuffer> read(Key wal, long slot) {
            return real.read(wal, slot);
        }
    }
}
