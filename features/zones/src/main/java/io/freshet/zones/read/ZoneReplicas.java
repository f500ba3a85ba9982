// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.replica.ReplicaSlots;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds and reads the replica that a replicated WAL has in the reader's zone. Guarded by the reader's lock. */
final class ZoneReplicas {
    /** The last pause before a missing slot is requested again. The pauses double, from 1 ms. */
    private static final long MAX_PAUSE_MS = 32;

    private static final long RETRY_MS = 1_000;

    private final ZoneReader.Parts parts;
    private final Steps steps;
    private final Map<Integer, Rack> racks = new HashMap<>();

    /** By owner, the time until which missing slots are not awaited, because the last one did not arrive. */
    private final Map<Integer, Long> lacksSlotsUntilMs = new HashMap<>();

    /** The rack of a node changes only with a restart, which also changes its mark. */
    private record Rack(String mark, String name) {}

    ZoneReplicas(ZoneReader.Parts parts, Steps steps) {
        this.parts = parts;
        this.steps = steps;
    }

    /** The replica of a placement that is in this zone and receives slots. */
    Optional<WalStore> find(WalPlacement placement) {
        return placement.stores().stream()
                .filter(store ->
                        store.isReplica() && store.isMarked() && rackOf(store).equals(parts.zone()))
                .findFirst();
    }

    /** Empty if the replica has no rack, or has not reported it yet. */
    String rackOf(WalStore replica) {
        Rack known = racks.get(replica.nodeId());
        if (known == null || !known.mark.equals(replica.mark())) {
            Optional<String> registered = parts.stores().replicas().nodes().nodes().stream()
                    .filter(node -> node.id() == replica.nodeId())
                    .findAny()
                    .map(ReplicaNodes.Node::rack);
            known = new Rack(replica.mark(), registered.orElse(known == null ? "" : known.name));
            racks.put(replica.nodeId(), known);
            if (registered.isEmpty()) {
                query(replica.nodeId(), known);
            }
        }
        return known.name;
    }

    /** A dedicated controller registers no rack. */
    private void query(int nodeId, Rack assumed) {
        steps.whenDone(parts.stores().replicas().call(nodeId, Replica::status), (status, error) -> {
            if (error == null) {
                racks.replace(nodeId, assumed, new Rack(assumed.mark, status.rack()));
            } else {
                steps.after(RETRY_MS, () -> racks.remove(nodeId, assumed));
            }
        });
    }

    /** Waits briefly for a missing slot, because the other two replicas may have acknowledged it before it reached this one. */
    CompletableFuture<ByteBuffer> read(ReplicaSlots replica, long slot) {
        CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
        read(replica, slot, 1, result);
        return result;
    }

    private void read(ReplicaSlots replica, long slot, long pauseMs, CompletableFuture<ByteBuffer> result) {
        int ownerId = replica.wal().brokerId();
        steps.whenDone(replica.read(slot), (bytes, error) -> {
            long nowMs = TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime());
            if (error == null) {
                result.complete(bytes);
            } else if (FreshetException.of(error).kind() != ErrorKind.MISSING
                    || nowMs < lacksSlotsUntilMs.getOrDefault(ownerId, nowMs)) {
                result.completeExceptionally(error);
            } else if (pauseMs > MAX_PAUSE_MS) {
                lacksSlotsUntilMs.put(ownerId, nowMs + RETRY_MS);
                result.completeExceptionally(error);
            } else {
                steps.after(pauseMs, () -> read(replica, slot, 2 * pauseMs, result));
            }
        });
    }
}
