// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/**
 * Checks the six invariants of wal/design/express-wal.md at every write, deletion, acknowledgment and seal. It sees only the contents
 * of the stores and the committed metadata, and shares no code with the WAL.
 */
public final class ExpressAudit {
    private static final long NO_END = Long.MAX_VALUE;
    private static final long NEVER = Long.MAX_VALUE;

    private final World world;
    private final SimBucket main;
    private final List<SimBucket> stores;
    private final Map<String, Slot> slots = new HashMap<>();
    private final Map<String, Wal> wals = new HashMap<>();
    private final Set<SimStore.StoredObject> damaged = new HashSet<>();

    /** What was ever written under a key. The masks have one bit for each store. */
    private static final class Slot {
        private byte @Nullable [] data;
        private int dataMask;
        private int fenceMask;
    }

    private static final class Wal {
        private long acknowledgedEnd;
        private long end = NO_END;
        private int possibleEnds;
        private long orphanedAtMs = NEVER;
        private boolean isClosing;
        private boolean isSealed;
        private int placementVersion = 1;
        /** The store that was lost after the takeover may have begun. */
        private @Nullable SimBucket lost;
    }

    ExpressAudit(World world, SimBucket main, List<SimBucket> stores) {
        this.world = world;
        this.main = main;
        this.stores = stores;
        main.contents().watch((key, bytes) -> changed(main, key, bytes));
        stores.forEach(store -> store.contents().watch((key, bytes) -> changed(store, key, bytes)));
    }

    private Wal facts(int brokerId, long walEpoch) {
        return wals.computeIfAbsent(brokerId + "/" + walEpoch, name -> new Wal());
    }

    private Wal facts(WalState wal) {
        return facts(wal.brokerId(), wal.brokerEpoch());
    }

    private Slot slot(String key) {
        return slots.computeIfAbsent(key, unknown -> new Slot());
    }

    static String key(WalState wal, long slot) {
        return ObjectKeys.slotKey(wal.brokerId(), wal.brokerEpoch(), slot);
    }

    private @Nullable WalState state(ObjectKeys.Slot name) {
        return world.cluster().manifests().wals(name.brokerId()).stream()
                .filter(wal -> wal.brokerEpoch() == name.brokerEpoch())
                .findFirst()
                .orElse(null);
    }

    private void require(int invariant, boolean holds, Supplier<String> otherwise) {
        world.ledger.check(holds, () -> "Invariant " + invariant + ": " + otherwise.get());
    }

    /** @param bytes null for a deletion */
    private void changed(SimBucket place, String key, byte @Nullable [] bytes) {
        if (!key.startsWith(ObjectKeys.WAL_PREFIX)) {
            return;
        }
        Optional<ObjectKeys.Slot> slot = ObjectKeys.slot(key);
        ObjectKeys.Slot name = slot.or(() -> ObjectKeys.walOfNote(key)).orElse(null);
        if (name == null) {
            require(6, bytes != null, () -> key + " is deleted from " + place);
        } else if (!WalEpochs.isExpress(name.brokerEpoch())) {
            return;
        } else if (bytes == null) {
            WalState wal = state(name);
            require(
                    6,
                    wal == null || (slot.isPresent() && name.number() < wal.startSlot()),
                    () -> key + " of " + wal + " is deleted from " + place);
        } else if (slot.isPresent()) {
            slotWritten(place, name, key, bytes);
        } else if (key.endsWith("/end")) {
            endWritten(name, Long.parseLong(new String(bytes, StandardCharsets.UTF_8).split("[ \n]", 3)[1]));
        }
    }

    static boolean isFence(String key, byte[] bytes) {
        return ObjectFile.read(key, bytes, -1).segments().isEmpty();
    }

    private void slotWritten(SimBucket place, ObjectKeys.Slot name, String key, byte[] bytes) {
        Slot slot = slot(key);
        Wal wal = facts(name.brokerId(), name.brokerEpoch());
        int bit = place == main ? 0 : 1 << stores.indexOf(place);
        if (!Arrays.equals(bytes, slot.data) && isFence(key, bytes)) {
            int before = Integer.bitCount(slot.fenceMask);
            slot.fenceMask |= bit;
            if (before == 1 && Integer.bitCount(slot.fenceMask) == 2 && wal.end == NO_END && ++wal.possibleEnds == 2) {
                world.counts.add("recoverers find different possible ends");
            }
            return;
        }
        require(1, slot.data == null || Arrays.equals(bytes, slot.data), () -> key + " has other data in " + place);
        if (place == main) {
            world.counts.add("slot is copied to the main bucket");
        } else if ((slot.fenceMask & bit) != 0 && name.number() >= Math.min(wal.end, wal.acknowledgedEnd)) {
            world.counts.add("owner writes where a fence was lost");
        } else if (wal.isSealed) {
            world.counts.add("owner's put arrives after the seal");
        }
        slot.data = bytes;
        slot.dataMask |= bit;
    }

    private void endWritten(ObjectKeys.Slot name, long end) {
        WalState state = state(name);
        if (state == null) {
            return;
        }
        Wal wal = facts(state);
        require(4, wal.end == NO_END || wal.end == end, () -> state + " ends at " + wal.end + " and at " + end);
        wal.end = end;
        require(
                3,
                wal.acknowledgedEnd <= end,
                () -> state + " ends at " + end + ", but was acknowledged up to " + wal.acknowledgedEnd);
        int fences = Integer.bitCount(slot(key(state, end)).fenceMask);
        require(
                3,
                fences >= 2 || wal.isClosing || !hadTwoStores(state),
                () -> state + " ends at " + end + " with " + fences + " fences");
        world.counts.add(fences < 2 && wal.isClosing ? "owner writes the end" : "end has " + fences + " fences");
    }

    static boolean hadTwoStores(WalState wal) {
        return wal.placement().stores().stream().filter(WalStore::isMarked).count() >= 2;
    }

    /**
     * The WAL has reported a slot as durable. Returns whether the owner's lease is valid.
     *
     * @param leaseLeftMs how long the lease is still valid when the owner loses its registration
     */
    boolean acknowledges(int brokerId, long walEpoch, long lsn, long leaseLeftMs) {
        if (world.time.nowMs() - leaseLeftMs >= orphanedAtMs(brokerId, walEpoch)) {
            world.counts.add("lease prevents an acknowledgment");
            return false;
        }
        Wal wal = facts(brokerId, walEpoch);
        for (; wal.acknowledgedEnd <= lsn; wal.acknowledgedEnd++) {
            String key = ObjectKeys.slotKey(brokerId, walEpoch, wal.acknowledgedEnd);
            require(2, Integer.bitCount(slot(key).dataMask) >= 2, () -> key + " is acknowledged without two copies");
            require(3, lsn < wal.end, () -> key + " is acknowledged, but the WAL ends at " + wal.end);
            if (wal.orphanedAtMs != NEVER) {
                world.counts.add("owner acknowledges after a false alarm");
            }
        }
        return true;
    }

    /** The owner may now write the end without a fence. */
    void closing(int brokerId, long walEpoch) {
        facts(brokerId, walEpoch).isClosing = true;
    }

    /** Call it after each change of the metadata. */
    public void committed(MetadataImage image) {
        for (WalState state : world.cluster().manifests().wals()) {
            if (!state.isExpress()) {
                continue;
            }
            Wal wal = facts(state);
            BrokerRegistration owner = image.cluster().broker(state.brokerId());
            boolean hasEnded = world.cluster()
                    .manifests()
                    .member(state.brokerId())
                    .filter(member -> member.brokerEpoch() == state.registration() && member.hasEnded())
                    .isPresent();
            if (owner == null || owner.epoch() != state.registration() || hasEnded || state.isSealed()) {
                wal.orphanedAtMs = Math.min(wal.orphanedAtMs, world.time.nowMs());
            }
            if (state.placement().version() > wal.placementVersion) {
                wal.placementVersion = state.placement().version();
                world.counts.add("store is admitted to an open WAL");
            }
            if (state.isSealed() && !wal.isSealed) {
                wal.isSealed = true;
                sealed(state, wal);
            }
        }
    }

    private void sealed(WalState state, Wal wal) {
        world.counts.add("express WAL is sealed");
        require(
                4,
                state.sealedEndSlot() == Math.max(wal.end, state.startSlot()),
                () -> state + " is sealed, but the end in the main bucket is "
                        + (wal.end == NO_END ? "missing" : wal.end));
        for (long number = state.startSlot(); number < state.sealedEndSlot(); number++) {
            String key = key(state, number);
            long copies = stores.stream()
                    .filter(store -> store == wal.lost || holdsData(store, key))
                    .count();
            require(
                    5,
                    copies >= 2 || holdsData(main, key),
                    () -> key + " has " + copies + " copies at the seal of " + state);
            if (number >= wal.acknowledgedEnd) {
                world.counts.add("slot counts without an acknowledgment");
            }
        }
    }

    /** A damaged copy counts, because readers are not required to read every copy. */
    boolean holdsData(SimBucket place, String key) {
        SimStore.StoredObject object = place.contents().get(key);
        return object != null && (damaged.contains(object) || Arrays.equals(object.bytes(), slot(key).data));
    }

    /** An open WAL may have lost two stores, and is then never sealed. A sealed one must have an intact copy. */
    byte @Nullable [] recoverable(WalState wal, String key) {
        byte[] data = slot(key).data;
        List<SimBucket> places = new ArrayList<>(stores);
        places.add(main);
        boolean isIntact = places.stream()
                .map(place -> place.contents().get(key))
                .anyMatch(object -> object != null && Arrays.equals(object.bytes(), data));
        return isIntact || !wal.isSealed() ? data : null;
    }

    /** Flips one bit of a copy. */
    void damage(SimBucket store, String key, SimRandom random) {
        SimStore.StoredObject intact = Objects.requireNonNull(store.contents().get(key));
        byte[] bytes = intact.bytes().clone();
        bytes[random.below(bytes.length)] ^= (byte) (1 << random.below(8));
        SimStore.StoredObject copy = new SimStore.StoredObject(bytes, intact.nonce(), intact.modifiedAtMs());
        store.contents().objects().put(key, copy);
        damaged.add(copy);
    }

    /** When the owner lost its registration; {@link Long#MAX_VALUE} if it has not. */
    long orphanedAtMs(int brokerId, long walEpoch) {
        return facts(brokerId, walEpoch).orphanedAtMs;
    }

    boolean hasPossibleEnd(WalState wal) {
        return facts(wal).possibleEnds > 0;
    }

    boolean isOrphaned(WalState wal) {
        return facts(wal).orphanedAtMs != NEVER;
    }

    /** The one store that this WAL has lost since its takeover may have begun, or in which it has a damaged copy. */
    @Nullable
    SimBucket lost(WalState wal) {
        return facts(wal).lost;
    }

    void lose(WalState wal, SimBucket store) {
        facts(wal).lost = store;
    }
}
