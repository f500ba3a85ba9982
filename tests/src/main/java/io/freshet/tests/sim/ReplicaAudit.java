// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Compares the acknowledgments and seals of replicated WALs with the bytes on the replicas' disks. Shares no code with the WAL. */
final class ReplicaAudit {
    private static final int HEADER_BYTES = 44;

    private final World world;
    private final Map<String, List<Copy>> copies = new HashMap<>();
    private final Map<String, List<Copy>> synced = new HashMap<>();

    /** The marks under which a disk may have lost slots. */
    private final Set<String> harmed = new HashSet<>();
    // By WAL epoch, which is unique in a cluster.
    private final Map<Long, Long> acknowledgedEnds = new HashMap<>();
    private final Map<Long, Long> sealedEnds = new HashMap<>();
    private final Map<Long, SortedMap<Long, Set<Integer>>> receivers = new HashMap<>();

    private final Map<Long, Supplier<CompletableFuture<Boolean>>> fenceChecks = new HashMap<>();

    /** @param bytes the header and the slot */
    private record Copy(SimReplicaDisk disk, String file, int position, ByteBuffer bytes) {
        boolean isRecoverable(WalState wal) {
            return isPlaced(wal) && disk.holds(file, position, bytes.array());
        }

        boolean isPlaced(WalState wal) {
            return wal.placement().stores().stream().anyMatch(store -> file.startsWith(store.mark() + "-"));
        }
    }

    ReplicaAudit(World world) {
        this.world = world;
    }

    /** Returns what the disk runs when it has synced this write. */
    Runnable written(SimReplicaDisk disk, String file, int position, byte[] bytes) {
        Map<String, Copy> added = new HashMap<>();
        ByteBuffer group = ByteBuffer.wrap(bytes);
        int at = 0;
        while (file.endsWith(".slots") && at + HEADER_BYTES <= bytes.length && group.getInt(at + 12) > 0) {
            int end = at + HEADER_BYTES + group.getInt(at + 12);
            String key = ObjectKeys.slotKey(group.getInt(at + 24), group.getLong(at + 28), group.getLong(at + 36));
            Copy copy = new Copy(disk, file, position + at, ByteBuffer.wrap(Arrays.copyOfRange(bytes, at, end)));
            added.put(key, copy);
            copies.computeIfAbsent(key, first -> new ArrayList<>()).add(copy);
            at = (end + 63) & -64;
        }
        return () -> added.forEach((key, copy) ->
                synced.computeIfAbsent(key, first -> new ArrayList<>()).add(copy));
    }

    /** The owner of the WAL runs this fence check right after the seal, if it is still running. */
    void checksFenceAfterSeal(long walEpoch, Supplier<CompletableFuture<Boolean>> check) {
        fenceChecks.put(walEpoch, check);
    }

    private void requireFailedCheck(WalState wal) {
        Supplier<CompletableFuture<Boolean>> check = fenceChecks.remove(wal.brokerEpoch());
        if (check != null) {
            check.get().thenAccept(isUnfenced -> {
                world.counts.add("owner checks the fence after the seal");
                world.ledger.check(!isUnfenced, () -> wal + " is sealed, but passes a fence check");
            });
        }
    }

    void harmed(Collection<String> marks) {
        harmed.addAll(marks);
    }

    boolean isHarmed(String mark) {
        return harmed.contains(mark);
    }

    void sent(long walEpoch, long slot, int nodeId) {
        receivers
                .computeIfAbsent(walEpoch, first -> new TreeMap<>())
                .computeIfAbsent(slot, first -> new HashSet<>())
                .add(nodeId);
    }

    /** For each slot of a WAL from {@code fromSlot} on, the number of nodes to which it was sent. */
    List<Integer> sentCopies(long walEpoch, long fromSlot) {
        return receivers.getOrDefault(walEpoch, new TreeMap<>()).tailMap(fromSlot).values().stream()
                .map(Set::size)
                .toList();
    }

    long acknowledgedEnd(long walEpoch) {
        return acknowledgedEnds.getOrDefault(walEpoch, 0L);
    }

    /** Always returns true: the fences must stop an owner without the help of a lease. */
    boolean acknowledges(int brokerId, long walEpoch, long slot) {
        String key = ObjectKeys.slotKey(brokerId, walEpoch, slot);
        List<Copy> confirmed = synced.getOrDefault(key, List.of());
        world.ledger.check(
                confirmed.stream().map(Copy::disk).distinct().count() >= 2,
                () -> key + " is acknowledged before two disks have synced it");
        world.cluster().manifests().wals(brokerId).stream()
                .filter(wal -> wal.brokerEpoch() == walEpoch)
                .forEach(wal -> checkPlaces(wal, key, confirmed));
        world.ledger.check(
                slot < sealedEnds.getOrDefault(walEpoch, Long.MAX_VALUE),
                () -> key + " is acknowledged beyond the seal");
        acknowledgedEnds.put(walEpoch, slot + 1);
        return true;
    }

    private void checkPlaces(WalState wal, String key, List<Copy> confirmed) {
        List<SimReplicaDisk> placed = confirmed.stream()
                .filter(copy -> copy.isPlaced(wal))
                .map(Copy::disk)
                .distinct()
                .toList();
        world.ledger.check(
                placed.size() >= 2, () -> key + " is acknowledged with a disk that " + wal + " does not use");
        DiskNodes nodes = Objects.requireNonNull(world.diskNodes());
        if (nodes.racksOf(wal) == 3) {
            world.ledger.check(
                    placed.stream().map(disk -> disk.rack).distinct().count() >= 2,
                    () -> key + " is acknowledged by the disks of one rack");
        }
    }

    /** Call it after each change of the metadata, and after a disk is destroyed. */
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
                requireFailedCheck(wal);
            }
            boolean hasLostDisk = wal.placement().stores().stream().anyMatch(store -> isHarmed(store.mark()));
            for (long number = wal.startSlot(); number < Math.max(end, wal.sealedEndSlot()); number++) {
                String key = ExpressAudit.key(wal, number);
                world.ledger.check(recoverable(wal, key) != null, () -> key + " of " + wal + " has no durable copy");
                world.ledger.check(
                        hasLostDisk || world.store.get(key) != null || disksWith(wal, key) >= 2,
                        () -> key + " of " + wal + " would not survive the loss of one disk");
            }
        }
    }

    private long disksWith(WalState wal, String key) {
        return copies.getOrDefault(key, List.of()).stream()
                .filter(copy -> copy.isRecoverable(wal))
                .map(Copy::disk)
                .distinct()
                .count();
    }

    /** A slot as a takeover would find it after a power loss of all nodes; null if there is no intact copy. */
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
