// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.stream.BlockWalMark;
import io.freshet.common.stream.StoreMark;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The WALs that may hold a broker's records that are not yet uploaded, and the store that holds its objects.
 *
 * <p>In the log and on the wire it is one list of strings: the names, then {@code block@} with the mark of the block WAL and {@code store@}
 * with that of the store, {@code settled@} and {@code late@}. Versions that only support names preserve and ignore these entries,
 * because they only look up lanes by name or read the first entry. Newer fields are {@linkplain #tags tagged}.
 *
 * @param names the lanes that may hold records. The first one may hold those of topics that specify no lane, or one that is not among them
 * @param block the block WAL that the broker used last; null if it never had one, or an older version registered it
 * @param store the object store; null if an older version registered the broker
 * @param settledOffset a metadata offset as of which the block WAL holds only uploaded records of topics that use another lane;
 *     {@link #NOT_SETTLED} if the broker has reported none. Set only from {@link FreshetVersion#SCALE} on
 * @param lateSinceMs the time from which records may not be uploaded, while uploads are overdue; otherwise {@link #NOT_LATE}
 * @param hasReplica whether the broker offers a persistent disk to the replicated WAL. Recorded only from
 *     {@link FreshetVersion#BROKER_REPLICAS} on
 */
public record WalLanes(
        List<String> names,
        @Nullable BlockWalMark block,
        @Nullable StoreMark store,
        long settledOffset,
        long lateSinceMs,
        boolean hasReplica) {

    public static final long NOT_LATE = -1;
    public static final long NOT_SETTLED = -1;

    /** Name of the lane that only its own broker can read. */
    public static final String BLOCK = "block";

    public static final String S3 = "s3";

    /** The lane of the express WAL and of the replicated WAL. A broker runs at most one of them. */
    public static final String EXPRESS = "express";

    /** What settings call the lane {@link #EXPRESS} when its stores are the disks of nodes. Never the name of a lane. */
    public static final String REPLICATED = "replicated";

    public static final WalLanes NONE = new WalLanes(List.of(), null, null, NOT_SETTLED, NOT_LATE, false);

    private static final String BLOCK_MARK = BLOCK + "@";
    private static final String STORE_MARK = "store@";
    private static final String SETTLED = "settled@";
    private static final String LATE = "late@";

    private static final int REPLICA_TAG = 0;

    public WalLanes {
        names = List.copyOf(names);
    }

    public static WalLanes of(List<String> names) {
        return new WalLanes(names, null, null, NOT_SETTLED, NOT_LATE, false);
    }

    /** The same broker with other lanes. */
    public WalLanes named(List<String> newNames) {
        return new WalLanes(newNames, block, store, settledOffset, lateSinceMs, hasReplica);
    }

    public WalLanes with(@Nullable BlockWalMark newBlock) {
        return new WalLanes(names, newBlock, store, settledOffset, lateSinceMs, hasReplica);
    }

    public WalLanes in(@Nullable StoreMark newStore) {
        return new WalLanes(names, block, newStore, settledOffset, lateSinceMs, hasReplica);
    }

    public WalLanes settledAt(long offset) {
        return new WalLanes(names, block, store, offset, lateSinceMs, hasReplica);
    }

    public WalLanes lateSince(long timeMs) {
        return new WalLanes(names, block, store, settledOffset, timeMs, hasReplica);
    }

    public WalLanes withReplica(boolean offered) {
        return new WalLanes(names, block, store, settledOffset, lateSinceMs, offered);
    }

    public boolean isLate() {
        return lateSinceMs != NOT_LATE;
    }

    /** The lane that a value of {@code wal.lane} or {@code wal.lanes} selects. */
    public static String selectedBy(String setting) {
        return setting.equals(REPLICATED) ? EXPRESS : setting;
    }

    /** The value by which users select {@code lane} on a broker that runs the replicated WAL, or one that does not. */
    public static String setting(String lane, boolean isReplicated) {
        return isReplicated && lane.equals(EXPRESS) ? REPLICATED : lane;
    }

    /** Whether any broker can take over a WAL of this lane, or of the one that this setting selects. */
    public static boolean isShared(@Nullable String lane) {
        return lane != null && (lane.equals(S3) || selectedBy(lane).equals(EXPRESS));
    }

    /** The lane that a broker with the lanes {@code names}, at least one, uses for a topic whose {@code wal.lane} is {@code named}. */
    public static String effective(List<String> names, @Nullable String named) {
        return named != null && names.contains(selectedBy(named)) ? selectedBy(named) : names.get(0);
    }

    /** Whether the block lane may hold records that no object holds. */
    public boolean mayHoldBlock() {
        return names.contains(BLOCK) && (block == null || !block.isEmpty());
    }

    /** As the log and the wire have it. */
    public List<String> entries() {
        List<String> entries = new ArrayList<>(names);
        if (block != null) {
            entries.add(BLOCK_MARK + block.encode());
        }
        if (store != null) {
            entries.add(STORE_MARK + store.encode());
        }
        if (settledOffset != NOT_SETTLED) {
            entries.add(SETTLED + settledOffset);
        }
        if (isLate()) {
            entries.add(LATE + lateSinceMs);
        }
        return entries;
    }

    /** The fields that are not among the {@link #entries}. */
    public TaggedFields tags() {
        return TaggedFields.NONE.withFlag(REPLICA_TAG, hasReplica);
    }

    /** Adds the fields that {@link #tags} returned. */
    public WalLanes withTags(TaggedFields tags) {
        return withReplica(tags.has(REPLICA_TAG));
    }

    /** Omits the tagged fields that a cluster at {@code level} does not record. */
    public WalLanes recordedAt(short level) {
        return withReplica(hasReplica && level >= FreshetVersion.BROKER_REPLICAS);
    }

    /** What {@link #entries} made; an older version's list has names only. */
    public static WalLanes ofEntries(List<String> entries) {
        List<String> names = new ArrayList<>();
        BlockWalMark block = null;
        StoreMark store = null;
        long settledOffset = NOT_SETTLED;
        long lateSinceMs = NOT_LATE;
        for (String entry : entries) {
            if (entry.startsWith(BLOCK_MARK)) {
                block = BlockWalMark.decode(entry.substring(BLOCK_MARK.length()))
                        .orElse(block);
            } else if (entry.startsWith(STORE_MARK)) {
                store = StoreMark.decode(entry.substring(STORE_MARK.length())).orElse(store);
            } else if (entry.startsWith(SETTLED)) {
                settledOffset = Long.parseLong(entry.substring(SETTLED.length()).split(":", 2)[0]);
            } else if (entry.startsWith(LATE)) {
                lateSinceMs = Long.parseLong(entry.substring(LATE.length()).split(":", 2)[0]);
            } else {
                names.add(entry);
            }
        }
        return new WalLanes(names, block, store, settledOffset, lateSinceMs, false);
    }
}
