// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Names of objects in the bucket. Data keys begin with the id's low bits reversed, so that prefixes spread evenly. */
public final class ObjectKeys {
    /** All data objects are under this prefix. */
    public static final String DATA_PREFIX = "data/";

    /** All slots of S3 WALs are under this prefix. */
    public static final String WAL_PREFIX = "wal/";

    /** The mark of a store that holds WALs for a cluster. A rule that expires the slots removes it too, which reveals the loss. */
    public static final String WAL_STORE_MARK = WAL_PREFIX + "store-mark";

    /** Identifies the cluster that owns a WAL store, and that cluster's object store. */
    public static final String WAL_STORE_OWNER = WAL_PREFIX + "store-owner";

    /** The checkpoints of streams whose segments were all deleted are under this prefix. */
    public static final String CHECKPOINT_PREFIX = "checkpoints/";

    /** The short-lived objects that carry produce requests between zones are under this prefix. */
    public static final String RELAY_PREFIX = "relay/";

    /** The log of the schema registry is under this prefix. Nothing sweeps it. */
    public static final String REGISTRY_PREFIX = "registry/";

    /** The state of each broker's search for orphaned objects is under this prefix. */
    public static final String SWEEP_PREFIX = "sweep/";

    /** Every top-level prefix of the storage engine. Tables cannot access these, so a new prefix must be added here. */
    public static final List<String> RESERVED_PREFIXES = List.of(
            DATA_PREFIX, WAL_PREFIX, CHECKPOINT_PREFIX, RELAY_PREFIX, REGISTRY_PREFIX, "meta/", SWEEP_PREFIX, "probe/");

    private ObjectKeys() {}

    /** {@code sweep/<broker id>/ids/}: the prefix of the markers of the object IDs that a broker has recently written. */
    public static String idMarkerPrefix(int brokerId) {
        return SWEEP_PREFIX + brokerId + "/ids/";
    }

    /** {@code <idMarkerPrefix><16 hex digits of the first object ID>}. */
    public static String idMarkerKey(int brokerId, long firstObjectId) {
        return String.format("%s%016x", idMarkerPrefix(brokerId), firstObjectId);
    }

    /** The ID in a key that {@link #idMarkerKey} created for this broker; −1 if {@code key} is not one. */
    public static long markedId(int brokerId, String key) {
        return key.matches(idMarkerPrefix(brokerId) + "[0-7][0-9a-f]{15}")
                ? Long.parseLong(key, key.length() - 16, key.length(), 16)
                : -1;
    }

    /** {@code relay/<broker id>/<16 hex digits of the broker epoch>-<16 hex digits of the object's number>}. */
    public static String relayKey(int brokerId, long brokerEpoch, long number) {
        return String.format(Locale.ROOT, "%s%d/%016x-%016x", RELAY_PREFIX, brokerId, brokerEpoch, number);
    }

    /** Whether {@link #relayKey} could have created {@code key}. */
    public static boolean isRelayKey(String key) {
        return key.matches(RELAY_PREFIX + "\\d+/[0-9a-f]{16}-[0-9a-f]{16}");
    }

    /** {@code checkpoints/<16 hex digits of the stream ID>-<16 hex digits of the end offset>}. */
    public static String checkpointKey(long streamId, long endOffset) {
        return String.format("%s%016x-%016x", CHECKPOINT_PREFIX, streamId, endOffset);
    }

    /** Parses a key created by {@link #checkpointKey}; empty if {@code key} is not one. */
    public static Optional<Checkpoint> checkpoint(String key) {
        int start = CHECKPOINT_PREFIX.length();
        if (key.length() != start + 33) {
            return Optional.empty();
        }
        try {
            long streamId = Long.parseUnsignedLong(key, start, start + 16, 16);
            long endOffset = Long.parseUnsignedLong(key, start + 17, key.length(), 16);
            return checkpointKey(streamId, endOffset).equals(key)
                    ? Optional.of(new Checkpoint(streamId, endOffset))
                    : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** The stream and the end offset in the key of a checkpoint. */
    public record Checkpoint(long streamId, long endOffset) {}

    /** {@code wal/<broker id>/<16 hex digits of the broker epoch>/}: the prefix of all slots of one WAL. */
    public static String walPrefix(int brokerId, long brokerEpoch) {
        return String.format("%s%d/%016x/", WAL_PREFIX, brokerId, brokerEpoch);
    }

    /** {@code <walPrefix><16 hex digits of the slot>}: ascending keys are ascending slots. */
    public static String slotKey(int brokerId, long brokerEpoch, long slot) {
        return String.format("%s%016x", walPrefix(brokerId, brokerEpoch), slot);
    }

    /** {@code <walPrefix>stores}, in the cluster's object store: the placement of a WAL whose slots are in other stores. */
    public static String walPlacementKey(int brokerId, long brokerEpoch) {
        return walPrefix(brokerId, brokerEpoch) + "stores";
    }

    /** {@code <walPrefix>end}, in the cluster's object store: the end of a WAL whose slots are in other stores. */
    public static String walEndKey(int brokerId, long brokerEpoch) {
        return walPrefix(brokerId, brokerEpoch) + "end";
    }

    /** {@code <walPrefix>takeover}, in the cluster's object store: asks an owner that has no lease to stop writing. */
    public static String walTakeoverKey(int brokerId, long brokerEpoch) {
        return walPrefix(brokerId, brokerEpoch) + "takeover";
    }

    /** Slot 0 of the WAL in the key of its placement, its end or its takeover; empty if {@code key} is none of them. */
    public static Optional<Slot> walOfNote(String key) {
        if (!key.endsWith("/stores") && !key.endsWith("/end") && !key.endsWith("/takeover")) {
            return Optional.empty();
        }
        return slot(key.substring(0, key.lastIndexOf('/') + 1) + "0".repeat(16));
    }

    /** The slot in a key made by {@link #slotKey}; empty if {@code key} is not one. */
    public static Optional<Slot> slot(String key) {
        String[] parts = key.split("/", -1);
        if (parts.length != 4) {
            return Optional.empty();
        }
        try {
            Slot slot = new Slot(
                    Integer.parseInt(parts[1]),
                    Long.parseUnsignedLong(parts[2], 16),
                    Long.parseUnsignedLong(parts[3], 16));
            boolean isExact =
                    slotKey(slot.brokerId(), slot.brokerEpoch(), slot.number()).equals(key);
            return isExact ? Optional.of(slot) : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Which slot of which WAL a key names. */
    public record Slot(int brokerId, long brokerEpoch, long number) {}

    /** {@code data/<4 hex digits of the reversed id>/<16 hex digits of the id>}. */
    public static String dataKey(long objectId) {
        HexFormat hex = HexFormat.of();
        return DATA_PREFIX + hex.toHexDigits((short) (Long.reverse(objectId) >>> 48)) + "/" + hex.toHexDigits(objectId);
    }

    /** The id in a key made by {@link #dataKey(long)}; −1 if {@code key} is not one. */
    public static long objectId(String key) {
        if (!key.startsWith(DATA_PREFIX) || key.length() != DATA_PREFIX.length() + 21) {
            return -1;
        }
        try {
            long id = HexFormat.fromHexDigitsToLong(key, key.length() - 16, key.length());
            return dataKey(id).equals(key) ? id : -1;
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
