// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.wal.replica.LocalReplica;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaDirectory;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.Replicas;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Real replicas in directories, which respond in virtual time. */
final class SimReplicas implements Replicas {
    /** The voters that cannot be reached. */
    final Set<Integer> down = new HashSet<>();

    private final SimRuntime runtime;
    private final Path directory;
    private final Map<Integer, LocalReplica> replicas = new HashMap<>();
    private final Map<Integer, SimRuntime.Host> hosts = new HashMap<>();

    SimReplicas(SimRuntime runtime, Path directory) {
        this.runtime = runtime;
        this.directory = directory;
    }

    /** Adds or restarts a voter. */
    void start(int id, String rack) {
        remove(id);
        SimRuntime.Host host = runtime.host();
        hosts.put(id, host);
        replicas.put(
                id,
                new LocalReplica(new LocalReplica.Parts(
                        disk(id), rack, host.executor(), runtime, host.randomness(), 1 << 20, 1 << 20)));
    }

    ReplicaDirectory disk(int id) {
        return new ReplicaDirectory(directory.resolve("replica-" + id));
    }

    void pause(int id) {
        Objects.requireNonNull(hosts.get(id)).pause();
    }

    void remove(int id) {
        Optional.ofNullable(hosts.remove(id)).ifPresent(SimRuntime.Host::resume);
        Optional.ofNullable(replicas.remove(id)).ifPresent(LocalReplica::close);
        runtime.advance(0);
    }

    @Override
    public ReplicaNodes nodes() {
        return new ReplicaNodes(
                replicas.keySet().stream()
                        .sorted()
                        .map(id -> new ReplicaNodes.Node(id, ReplicaNodes.Role.CONTROLLER, null))
                        .toList(),
                Map.of());
    }

    @Override
    public Replica of(int nodeId) {
        Replica replica = Optional.ofNullable(replicas.get(nodeId)).orElseThrow(() -> Replicas.notAMember(nodeId));
        if (down.contains(nodeId)) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "no connection");
        }
        return replica;
    }
}
