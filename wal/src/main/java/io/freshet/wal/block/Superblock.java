// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.block;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.BlockWalMark;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What must be known before the ring can be read. Two copies, at 0 and 4096; the valid one with the higher sequence
 * number counts. Big endian; all fields are in the first 512 bytes, the rest is zero.
 *
 * <pre>
 *  at size
 *   0    8  magic "FRSHTWAL"
 *   8    4  format version, 1
 *  12    4  CRC32C of bytes 0 to 11, then 16 to 4095
 *  16   16  UUID of the WAL
 *  32    8  sequence number of this superblock
 *  40    8  ring size in bytes
 *  48    8  start LSN: recovery returns no record below it
 *  56    8  first group LSN: where recovery starts to read; space below it is free
 *  64    8  durable LSN: the log is known to reach at least this far
 *  72    8  clean end LSN: the log ends exactly here since it was closed; -1 while it is open
 *  80    8  generation: counts the openings; groups carry it
 *  88    8  broker epoch of the owner
 *  96    4  broker id of the owner
 * 100    4  length of the cluster's id in bytes; 0 if it is not known, as in WALs of older versions
 * 104   64  id of the owner's cluster in UTF-8, then zeros
 * </pre>
 */
record Superblock(
        UUID walId,
        long sequence,
        long ringSizeBytes,
        long startLsn,
        long firstGroupLsn,
        long durableLsn,
        long cleanEndLsn,
        long generation,
        long brokerEpoch,
        int brokerId,
        String clusterId) {
    static final long MAGIC = 0x465253485457414CL;
    static final int VERSION = 1;
    static final long NOT_CLEAN = -1;
    private static final int CLUSTER_ID_AT = 100;
    private static final int MAX_CLUSTER_ID_BYTES = 64;

    /** The first superblock of a WAL with an empty log. */
    static Superblock first(UUID walId, long ringSizeBytes, BlockWalConfig config) {
        return new Superblock(
                walId, 0, ringSizeBytes, 0, 0, 0, NOT_CLEAN, 0, config.brokerEpoch(), config.brokerId(), "");
    }

    Superblock withSequence(long newSequence) {
        return new Superblock(
                walId,
                newSequence,
                ringSizeBytes,
                startLsn,
                firstGroupLsn,
                durableLsn,
                cleanEndLsn,
                generation,
                brokerEpoch,
                brokerId,
                clusterId);
    }

    /** The state of the log as far as a superblock holds it. */
    Superblock withLog(long newStartLsn, long newFirstGroupLsn, long newDurableLsn, boolean clean) {
        return new Superblock(
                walId,
                sequence,
                ringSizeBytes,
                newStartLsn,
                newFirstGroupLsn,
                newDurableLsn,
                clean ? newDurableLsn : NOT_CLEAN,
                generation,
                brokerEpoch,
                brokerId,
                clusterId);
    }

    /** A new opening of the WAL whose log ends at {@code endLsn}. */
    Superblock opened(long endLsn, long newBrokerEpoch) {
        return new Superblock(
                walId,
                sequence,
                ringSizeBytes,
                startLsn,
                firstGroupLsn,
                endLsn,
                NOT_CLEAN,
                generation + 1,
                newBrokerEpoch,
                brokerId,
                clusterId);
    }

    /** The same log, taken by the next start of its owner, which is known to the quorum by a generation above {@code generation}. */
    Superblock claimed(long aboveGeneration, String ownersCluster) {
        return new Superblock(
                walId,
                sequence,
                ringSizeBytes,
                startLsn,
                firstGroupLsn,
                durableLsn,
                cleanEndLsn,
                generation < aboveGeneration
                        ? BlockWalMark.nextBranch(aboveGeneration)
                        : BlockWalMark.nextStart(generation),
                brokerEpoch,
                brokerId,
                ownersCluster);
    }

    void encode(ByteBuffer target) {
        target.clear();
        target.putLong(MAGIC).putInt(VERSION).putInt(0);
        target.putLong(walId.getMostSignificantBits()).putLong(walId.getLeastSignificantBits());
        target.putLong(sequence).putLong(ringSizeBytes).putLong(startLsn).putLong(firstGroupLsn);
        target.putLong(durableLsn).putLong(cleanEndLsn).putLong(generation).putLong(brokerEpoch);
        target.putInt(brokerId);
        byte[] cluster = clusterId.getBytes(StandardCharsets.UTF_8);
        int clusterBytes = cluster.length > MAX_CLUSTER_ID_BYTES ? 0 : cluster.length;
        target.putInt(clusterBytes).put(cluster, 0, clusterBytes);
        while (target.hasRemaining()) {
            target.put((byte) 0);
        }
        target.putInt(12, checksum(target));
        target.flip();
    }

    /** The superblock in {@code source}, or null if the bytes do not verify. A newer format version is INVALID. */
    static @Nullable Superblock decode(ByteBuffer source) {
        if (source.getLong(0) != MAGIC || source.getInt(12) != checksum(source)) {
            return null;
        }
        int version = source.getInt(8);
        if (version != VERSION) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The WAL has format version " + version + ", but this version of Freshet supports version "
                            + VERSION + "; start the version of Freshet that wrote it");
        }
        return new Superblock(
                new UUID(source.getLong(16), source.getLong(24)),
                source.getLong(32),
                source.getLong(40),
                source.getLong(48),
                source.getLong(56),
                source.getLong(64),
                source.getLong(72),
                source.getLong(80),
                source.getLong(88),
                source.getInt(96),
                clusterId(source));
    }

    private static String clusterId(ByteBuffer source) {
        int length = source.getInt(CLUSTER_ID_AT);
        if (length <= 0 || length > MAX_CLUSTER_ID_BYTES) {
            return "";
        }
        byte[] cluster = new byte[length];
        source.get(CLUSTER_ID_AT + Integer.BYTES, cluster);
        return new String(cluster, StandardCharsets.UTF_8);
    }

    private static int checksum(ByteBuffer block) {
        CRC32C crc = new CRC32C();
        crc.update(block.slice(0, 12));
        crc.update(block.slice(16, RingGeometry.BLOCK_BYTES - 16));
        return (int) crc.getValue();
    }
}
