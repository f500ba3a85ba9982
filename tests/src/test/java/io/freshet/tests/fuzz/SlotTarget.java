// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.format.ObjectFormat;
import io.freshet.storage.format.SlotObjects;
import io.freshet.storage.inspect.ObjectName;
import io.freshet.wal.WalEntry;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** A slot of an S3 WAL or an express WAL, as recovery and fsck read it. */
final class SlotTarget implements FuzzTarget {
    private static final SlotObjects FORMAT = new SlotObjects(ObjectFormat.MIN_BLOCK_TARGET_BYTES);
    private static final SlotKey KEY = new SlotKey(1, 2, 3);

    @Override
    public List<byte[]> seeds() {
        SlotName name = new SlotName(KEY, 1, 7);
        return Stream.of(
                        FORMAT.fence(name),
                        FORMAT.encode(name, List.of(new Append(1, 1, 0))),
                        FORMAT.encode(
                                name,
                                2,
                                List.of(
                                        new Append(1, 1, 0),
                                        new Append(1, 1, 1),
                                        new Append(1, 2, 2),
                                        new Append(2, 1, 9))))
                .map(slot -> Samples.concatenate(slot.body()))
                .toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        ByteBuffer slot = ByteBuffer.wrap(input);
        Checksums.repairObject(slot);
        ObjectTarget.inspect(slot, new ObjectName.OfSlot(KEY));
        return FuzzTarget.succeeds(
                () -> FORMAT.read(
                        KEY,
                        slot,
                        0,
                        (lsn, streamId, leaderEpoch, baseOffset, endOffset, batches) ->
                                ObjectTarget.walk(batches, endOffset)),
                ErrorKind.CORRUPT);
    }

    private record Append(long streamId, int leaderEpoch, long baseOffset) implements WalEntry {
        @Override
        public long endOffset() {
            return baseOffset + 1;
        }

        @Override
        public ByteBuffer payload() {
            return Samples.batch(baseOffset);
        }

        @Override
        public int payloadSizeBytes() {
            return payload().remaining();
        }

        @Override
        public void onDurable(long lsn) {}

        @Override
        public void onFailed(FreshetException cause) {}
    }
}
