// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The WAL lanes that the configuration asks for.
 *
 * @param lanes their names, without repetition
 * @param defaultLane the one of topics that name none; one of {@code lanes}
 * @param blockCapacityBytes size of the block lane
 * @param s3CapacityBytes bytes that the s3 lane may hold; fits into the tail cache beside the block lane if both are run
 * @param givenUp words of block WALs that the operator gives up
 */
public record WalSettings(
        List<String> lanes, String defaultLane, long blockCapacityBytes, long s3CapacityBytes, Set<String> givenUp) {
    private static final long LEAST_S3_BYTES = 8L << 20;

    /** Fails with INVALID if the default lane is not run, or the lanes do not fit into the tail cache. */
    static WalSettings of(KafkaSettings kafka) {
        List<String> lanes = List.copyOf(new LinkedHashSet<>(kafka.getList(WalKeys.WAL_LANES)));
        String defaultLane = kafka.getString(WalKeys.WAL_LANE);
        if (!lanes.contains(defaultLane)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    WalKeys.WAL_LANE + "=" + defaultLane + " is not listed in " + WalKeys.WAL_LANES + "="
                            + String.join(",", lanes)
                            + ". Use a lane that this broker runs, or add the lane to the list.");
        }
        long blockBytes = kafka.getLong(FreshetKeys.WAL_CAPACITY_BYTES);
        long room = kafka.getLong(FreshetKeys.CACHE_TAIL_BYTES)
                - kafka.getLong(FreshetKeys.STORAGE_UPLOAD_BYTES)
                - (lanes.contains(WalKeys.BLOCK) ? blockBytes : 0);
        if (room < 0) {
            throw tooSmall(kafka, FreshetKeys.WAL_CAPACITY_BYTES + " plus " + FreshetKeys.STORAGE_UPLOAD_BYTES);
        }
        long s3Bytes = kafka.getLong(WalKeys.WAL_S3_CAPACITY_BYTES);
        if (lanes.contains(WalKeys.S3) && s3Bytes > room) {
            boolean isGiven = kafka.originals().containsKey(WalKeys.WAL_S3_CAPACITY_BYTES);
            if (isGiven || room < LEAST_S3_BYTES) {
                throw tooSmall(
                        kafka,
                        (lanes.contains(WalKeys.BLOCK) ? FreshetKeys.WAL_CAPACITY_BYTES + " plus " : "")
                                + WalKeys.WAL_S3_CAPACITY_BYTES + " plus " + FreshetKeys.STORAGE_UPLOAD_BYTES);
            }
            s3Bytes = room;
        }
        return new WalSettings(
                lanes, defaultLane, blockBytes, s3Bytes, Set.copyOf(kafka.getList(WalKeys.WAL_BLOCK_ABANDON)));
    }

    private static FreshetException tooSmall(KafkaSettings kafka, String sum) {
        return new FreshetException(
                ErrorKind.INVALID,
                FreshetKeys.CACHE_TAIL_BYTES + "=" + kafka.getLong(FreshetKeys.CACHE_TAIL_BYTES) + " is less than "
                        + sum
                        + ", so full WALs could not be recovered. Increase the cache size, reduce the other"
                        + " values, or enable fewer lanes in "
                        + WalKeys.WAL_LANES);
    }

    /**
     * What the s3 lane may hold beside the block WAL that is there, which may be larger than configured, or not be run and still have
     * records: all lanes must fit into the tail cache.
     *
     * @param opensS3 whether there is an s3 lane
     * @throws FreshetException INVALID if there is no room
     */
    public long s3CapacityBeside(long blockWalBytes, long tailCacheBytes, boolean opensS3) {
        long room = tailCacheBytes - blockWalBytes;
        long least = opensS3 ? LEAST_S3_BYTES : 0;
        if (room < least) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The existing block WAL can hold " + blockWalBytes + " bytes, but "
                            + FreshetKeys.CACHE_TAIL_BYTES
                            + "=" + tailCacheBytes + " is too small for that"
                            + (opensS3 ? " plus " + least + " bytes for the S3 WAL" : "") + ". Increase it to at least "
                            + (blockWalBytes + least));
        }
        return Math.min(s3CapacityBytes, room);
    }

    public boolean runs(String lane) {
        return lanes.contains(lane);
    }
}
