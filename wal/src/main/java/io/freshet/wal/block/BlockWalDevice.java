// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.block;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.stream.BlockWalMark;
import io.freshet.wal.block.BlockWalCheck.Owner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * What a start does with the device of a block WAL before it registers and opens the lane: reads what it is, and, once {@link
 * BlockWalCheck} allows it, claims it. A claim is durable before the quorum hears of it. So a device that the quorum knows is
 * never behind what the quorum knows of it; only copies from before are. Blocks on the device; used by one thread.
 */
public final class BlockWalDevice {
    private BlockWalDevice() {}

    /**
     * Reads two superblocks and at most two groups' headers; writes nothing.
     *
     * @param known what the quorum knows of the broker's last WAL, if anything
     * @throws FreshetException CORRUPT if the device holds neither a WAL nor zeros where its superblocks belong; INVALID if it was
     *     written by a newer version; UNAVAILABLE if it cannot be read
     */
    public static FoundBlockWal inspect(BlockDevice device, @Nullable BlockWalMark known) {
        if (device.sizeBytes() < RingGeometry.RING_POSITION + RingGeometry.BLOCK_BYTES) {
            return FoundBlockWal.NOTHING;
        }
        try {
            Superblock found = SuperblockStore.read(device);
            if (found == null) {
                SuperblockStore.requireBlank(device);
                return FoundBlockWal.NOTHING;
            }
            boolean isEmpty = found.durableLsn() == found.firstGroupLsn()
                    && (found.cleanEndLsn() == found.firstGroupLsn()
                            || !hasGroup(device, found, found.firstGroupLsn()));
            boolean isBehind = known != null
                    && known.walId().equals(found.walId())
                    && found.firstGroupLsn() <= known.groupLsn()
                    && !hasGroup(device, found, known.groupLsn());
            BlockWalMark mark = new BlockWalMark(found.walId(), found.generation(), BlockWalMark.NO_GROUP, isEmpty);
            return new FoundBlockWal(mark, found.brokerId(), found.clusterId(), isBehind, found.ringSizeBytes());
        } catch (IOException e) {
            throw failure(device, "read", e);
        }
    }

    /**
     * Continues the WAL on the device and durably increases its generation.
     *
     * @param aboveGeneration the generation of the last start known to the quorum, or any lower number
     * @return the mark to report in the registration
     */
    public static BlockWalMark claim(BlockDevice device, Owner owner, long aboveGeneration) {
        try {
            Superblock found = SuperblockStore.read(device);
            if (found == null) {
                throw new FreshetException(
                        ErrorKind.CORRUPT,
                        "The WAL " + device.description() + " has disappeared since it was inspected");
            }
            return write(device, found, found.claimed(aboveGeneration, owner.clusterId()));
        } catch (IOException e) {
            throw failure(device, "written", e);
        }
    }

    /** Creates an empty WAL on a device that is blank or whose WAL was discarded. Returns the mark to report in the registration. */
    public static BlockWalMark format(BlockDevice device, Owner owner, Randomness randomness) {
        try {
            Superblock found = SuperblockStore.read(device);
            Superblock first = Superblock.first(
                    randomness.nextUuid(),
                    SuperblockStore.requireRoom(device).ringSizeBytes(),
                    BlockWalConfig.of(owner.brokerId()));
            Superblock replaced = found == null ? first : first.withSequence(found.sequence());
            return write(device, replaced, replaced.claimed(0, owner.clusterId()));
        } catch (IOException e) {
            throw failure(device, "written", e);
        }
    }

    private static BlockWalMark write(BlockDevice device, Superblock found, Superblock claimed) throws IOException {
        SuperblockStore.over(device, found).write(claimed);
        return new BlockWalMark(claimed.walId(), claimed.generation(), BlockWalMark.NO_GROUP, false);
    }

    private static boolean hasGroup(BlockDevice device, Superblock superblock, long lsn) throws IOException {
        if (lsn % RingGeometry.BLOCK_BYTES != 0 || lsn >= superblock.firstGroupLsn() + superblock.ringSizeBytes()) {
            return false;
        }
        ByteBuffer block = RingGeometry.alignedBuffer(RingGeometry.BLOCK_BYTES);
        device.read(new RingGeometry(superblock.ringSizeBytes()).position(lsn), block);
        return GroupHeader.decode(superblock.walId(), lsn, block, 0, new CRC32C()) != null;
    }

    private static FreshetException failure(BlockDevice device, String what, IOException cause) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The WAL " + device.description() + " could not be " + what + " (" + cause.getMessage()
                        + "): check the volume and the system log",
                cause);
    }
}
