// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.WalLanes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The configured WAL lanes.
 *
 * @param lanes their names, without duplicates. The replicated WAL is in the lane {@link WalKeys#EXPRESS}
 * @param defaultLane the lane of topics that specify none; one of {@code lanes}
 * @param blockCapacityBytes size of the block WAL
 * @param s3CapacityBytes capacity of the S3 WAL. The enabled WALs together fit into the tail cache
 * @param expressCapacityBytes the same for the replicated or express WAL
 * @param discarded the block WALs that the operator discards, as {@code <id>:<generation>}
 */
public record WalSettings(
        List<String> lanes,
        String defaultLane,
        long blockCapacityBytes,
        long s3CapacityBytes,
        long expressCapacityBytes,
        WalUris uris,
        Set<String> discarded) {
    private static final long MIN_CAPACITY_BYTES = 8L << 20;

    /**
     * Fails with INVALID if the default lane is not run, the stores are unsuitable, or the lanes do not fit into the tail cache.
     *
     * @param isProvisional whether the cluster's default may still replace the lanes, so that a block WAL need not fit yet
     */
    static WalSettings of(KafkaSettings kafka, String storageUri, boolean isProvisional) {
        requireOneWalPerLane(kafka);
        List<String> lanes = WalKeys.lanes(kafka);
        String defaultLane = WalLanes.selectedBy(kafka.getString(WalKeys.WAL_LANE));
        if (!lanes.contains(defaultLane)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    WalKeys.WAL_LANE + "=" + kafka.getString(WalKeys.WAL_LANE) + " is not listed in "
                            + WalKeys.WAL_LANES + "="
                            + String.join(",", kafka.getList(WalKeys.WAL_LANES))
                            + ". Use a lane that this broker runs, or add the lane to the list.");
        }
        long blockBytes = kafka.getLong(FreshetKeys.WAL_CAPACITY_BYTES);
        long room = kafka.getLong(FreshetKeys.CACHE_TAIL_BYTES)
                - kafka.getLong(FreshetKeys.STORAGE_UPLOAD_BYTES)
                - (lanes.contains(WalKeys.BLOCK) ? blockBytes : 0);
        Claim s3 = Claim.of(kafka, WalKeys.WAL_S3_CAPACITY_BYTES, lanes.contains(WalKeys.S3));
        Claim express = Claim.of(
                kafka, WalKeys.capacityKey(WalKeys.EXPRESS, kafka.originals()), lanes.contains(WalKeys.EXPRESS));
        if (isProvisional && s3.minBytes > room) {
            room += blockBytes;
        }
        if (room < 0) {
            throw tooSmall(kafka, List.of(WalKeys.BLOCK));
        }
        if (s3.minBytes + express.minBytes > room) {
            throw tooSmall(kafka, lanes);
        }
        return new WalSettings(
                lanes,
                defaultLane,
                blockBytes,
                s3.share(room, express),
                express.share(room, s3),
                WalUris.of(kafka, storageUri),
                Set.copyOf(kafka.getList(WalKeys.WAL_BLOCK_ABANDON)));
    }

    private static void requireOneWalPerLane(KafkaSettings kafka) {
        List<String> listed = kafka.getList(WalKeys.WAL_LANES);
        if (listed.contains(WalKeys.REPLICATED) && listed.contains(WalKeys.EXPRESS)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    WalKeys.WAL_LANES + "=" + String.join(",", listed)
                            + " lists both replicated and express, but a broker runs only one of them. Remove one.");
        }
        boolean isDefault = kafka.getString(WalKeys.WAL_LANE).equals(WalKeys.REPLICATED);
        if ((isDefault || listed.contains(WalKeys.REPLICATED))
                && !WalKeys.set(kafka.originals(), ExpressKeys.URIS).isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The WAL settings select the replicated WAL, but " + ExpressKeys.URIS
                            + " configures the express WAL, and a broker runs only one of them. Remove "
                            + ExpressKeys.URIS
                            + ", or replace replicated with express in wal.lane and wal.lanes.");
        }
    }

    /** The room that a WAL needs and the room that it can use; none if it is not opened. */
    private record Claim(long capacityBytes, long minBytes, long maxBytes) {
        static Claim of(KafkaSettings kafka, String key, boolean isOpened) {
            long bytes = kafka.getLong(key);
            return isOpened && kafka.originals().containsKey(key)
                    ? new Claim(bytes, bytes, bytes)
                    : upTo(bytes, isOpened);
        }

        static Claim upTo(long bytes, boolean isOpened) {
            return isOpened ? new Claim(bytes, MIN_CAPACITY_BYTES, bytes) : new Claim(bytes, 0, 0);
        }

        /** Half of the room, and what the other WAL does not use, within the bounds of both. */
        long share(long room, Claim other) {
            long otherBytes = Math.max(other.minBytes, Math.min(other.maxBytes, room - Math.min(maxBytes, room / 2)));
            return maxBytes == 0 ? capacityBytes : Math.max(minBytes, Math.min(maxBytes, room - otherBytes));
        }
    }

    private static FreshetException tooSmall(KafkaSettings kafka, List<String> lanes) {
        List<String> keys = new ArrayList<>();
        for (String lane : WalKeys.LANES) {
            if (lanes.contains(lane)) {
                keys.add(WalKeys.capacityKey(lane, kafka.originals()));
            }
        }
        keys.add(FreshetKeys.STORAGE_UPLOAD_BYTES);
        return new FreshetException(
                ErrorKind.INVALID,
                FreshetKeys.CACHE_TAIL_BYTES + "=" + kafka.getLong(FreshetKeys.CACHE_TAIL_BYTES) + " is less than "
                        + String.join(" plus ", keys)
                        + ", so full WALs could not be recovered. Increase the cache size, reduce the other"
                        + " values, or enable fewer lanes in "
                        + WalKeys.WAL_LANES);
    }

    /**
     * What the other WALs may hold beside the block WAL that is there, which may be larger than configured, or not be run and still have
     * records: all lanes must fit into the tail cache.
     *
     * @param opensS3 whether there is an S3 WAL
     * @throws FreshetException INVALID if there is no room
     */
    public WalSettings beside(long blockWalBytes, long tailCacheBytes, boolean opensS3) {
        long room = tailCacheBytes - blockWalBytes;
        Claim s3 = Claim.upTo(s3CapacityBytes, opensS3);
        Claim express = Claim.upTo(expressCapacityBytes, runs(WalKeys.EXPRESS));
        long min = s3.minBytes + express.minBytes;
        if (room < min) {
            String others = express.minBytes == 0 ? "the S3 WAL" : "the other WALs";
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The existing block WAL can hold " + blockWalBytes + " bytes, but "
                            + FreshetKeys.CACHE_TAIL_BYTES
                            + "=" + tailCacheBytes + " is too small for that"
                            + (min > 0 ? " plus " + min + " bytes for " + others : "")
                            + ". Increase it to at least "
                            + (blockWalBytes + min)
                            + ". If you have not set it, increase -XX:MaxDirectMemorySize or the memory limit"
                            + " instead; its default follows them");
        }
        return new WalSettings(
                lanes,
                defaultLane,
                blockCapacityBytes,
                s3.share(room, express),
                express.share(room, s3),
                uris,
                discarded);
    }

    /**
     * Whether the broker opens an S3 WAL. Opening an S3 or express WAL seals the earlier ones of both kinds.
     *
     * @param hasEarlierWals whether the quorum lists S3 or express WALs of this broker
     */
    public boolean opensS3(boolean hasEarlierWals) {
        return runs(WalKeys.S3) || (hasEarlierWals && !runs(WalKeys.EXPRESS));
    }

    /** @param lane {@link WalKeys#S3} or {@link WalKeys#EXPRESS} */
    public long capacityBytes(String lane) {
        return lane.equals(WalKeys.EXPRESS) ? expressCapacityBytes : s3CapacityBytes;
    }

    /** The stores of the S3 or express WAL. An S3 WAL that is opened only for recovery is in the cluster's object store. */
    public List<String> urisOf(String lane) {
        if (!runs(lane)) {
            return List.of();
        }
        return lane.equals(WalKeys.EXPRESS) ? uris.express() : uris.s3();
    }

    /** The pacing of the S3 or express WAL. */
    public WalPacing pacing(KafkaSettings kafka, String lane) {
        return WalPacing.of(kafka, lane, urisOf(lane), capacityBytes(lane));
    }

    public boolean runs(String lane) {
        return lanes.contains(lane);
    }

    /** The value of {@code wal.lane} that selects {@code lane}, for messages. */
    public String setting(String lane) {
        return WalLanes.setting(lane, uris.express().isEmpty());
    }

    /** Such as {@code replicated WAL}, for messages. */
    public String describe(String lane) {
        return (lane.equals(WalKeys.S3) ? "S3" : setting(lane)) + " WAL";
    }

    /** Whether the broker runs the replicated WAL. */
    public boolean isReplicated() {
        return runs(WalKeys.EXPRESS) && uris.express().isEmpty();
    }

    /** Whether topics that specify no WAL use the replicated one, so that the broker can serve without the object store. */
    public boolean isReplicatedByDefault() {
        return isReplicated() && defaultLane.equals(WalKeys.EXPRESS);
    }
}
