// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares the acknowledgments and seals of replicated WALs with the bytes on the voters' disks. Shares no code with the WAL. */
final class ReplicaAudit {
    private static final int HEADER_BYTES = 44;

    private final World world;
    private final Map<String, List<Copy>> copies = new HashMap<>();
    private final Map<String, Set<SimReplicaDisk>> synced = new HashMap<>();
    // By WAL epoch, which is unique in a cluster.
    private final Map<Long, Long> acknowledgedEnds = new HashMap<>();
    private final Map<Long, Long> sealedEnds = new HashMap<>();

    /** @param bytes the header and the slot */
    private record Copy(SimReplicaDisk disk, String file, int position, ByteBuffer bytes) {
        boolean isRecoverable(WalState wal) {
            return disk.holds(file, position, bytes.array())
                    && wal.placement().stores().stream().anyMatch(store -> file.startsWith(store.mark() + "-"));
        }
    }

    ReplicaAudit(World world) {
        this.world = world;
    }

    /** Returns what the disk runs when it has synced this write. */
    Runnable written(SimReplicaDisk disk, String file, int position, byte[] bytes) {
        List<String> keys = new ArrayList<>();
        ByteBuffer group = ByteBuffer.wrap(bytes);
        int at = 0;
        while (at + HEADER_BYTES <= bytes.length && group.getInt(at + 12) > 0) {
            int end = at + HEADER_BYTES + group.getInt(at + 12);
            String key = ObjectKeys.slotKey(group.getInt(at + 24), group.getLong(at + 28), group.getLong(at + 36));
            keys.add(key);
            copies.computeIfAbsent(key, first -> new ArrayList<>())
                    .add(new Copy(disk, file, position + at, ByteBuffer.wrap(Arrays.copyOfRange(bytes, at, end))));
            at = (end + 63) & -64;
        }
        return () -> keys.forEach(
                key -> synced.computeIfAbsent(key, first -> new HashSet<>()).add(disk));
    }

    /** Always returns true: the fences must stop an owner without the help of a lease. */
    boolean acknowledges(int brokerId, long walEpoch, long slot) {
        String key = ObjectKeys.slotKey(brokerId, walEpoch, slot);
        world.ledger.check(
                synced.getOrDefault(key, Set.of()).size() >= 2,
                () -> key + " is acknowledged before two disks have synced it");
        world.ledger.check(
                slot < sealedEnds.getOrDefault(walEpoch, Long.MAX_VALUE),
                () -> key + " is acknowledged beyond the seal");
        acknowledgedEnds.put(walEpoch, slot + 1);
        return true;
    }

    /** Call it after each change of the metadata. */
    void committed() {
        for (WalState wal : world.cluster().manifests().wals()) {
            if (!wal.isExpress()) {
                continue;
            }
            long end = acknowledgedEnds.getOrDefault(wal.brokerEpoch(), 0L);
            if (wal.isSealed() && sealedEnds.put(wal.brokerEpoch(), wal.sealedEndSlot()) == null) {
                world.counts.add(wal.sealedEndSlot() > end ? "slot counts without an acknowledgment" : "WAL is sealed");
                world.ledger.check(
                        wal.sealedEndSlot() >= end, () -> wal + " is sealed, but was acknowledged up to " + end);
            }
            for (long number = wal.startSlot(); number < Math.max(end, wal.sealedEndSlot()); number++) {
                String key = ExpressAudit.key(wal, number);
                world.ledger.check(recoverable(wal, key) != null, () -> key + " of " + wal + " has no durable copy");
            }
        }
    }

    /** A slot as a takeover would find it after a power loss of all voters; null if there is no intact copy. */
    byte @Nullable [] recoverable(WalState wal, String key) {
        for (Copy copy : copies.getOrDefault(key, List.of())) {
            if (copy.isRecoverable(wal)) {
                return Arrays.copyOfRange(copy.bytes.array(), HEADER_BYTES, copy.bytes.limit());
            }
        }
        SimStore.StoredObject object = world.store.get(key);
        return object == null ? null : object.bytes();
    }
}
