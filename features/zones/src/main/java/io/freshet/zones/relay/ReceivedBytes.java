// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.BackingMemory;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.protocol.net.PooledBytes;
import io.freshet.rpc.WireReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The memory of a delivery on its owner. The tail is charged for all of it while it keeps any part. */
record ReceivedBytes(PooledBytes pooled, BackingMemory backing) implements SharedBytes {
    ReceivedBytes(int sizeBytes) {
        this(new PooledBytes(sizeBytes), new BackingMemory(sizeBytes + sizeBytes / 8)); // the pool rounds up
    }

    /** Returns the lengths of the messages, or throws CORRUPT. */
    List<Integer> verify(int checksum) {
        WireReader in = new WireReader("relay delivery", view());
        if (Delivery.checksumOf(List.of(view())) != checksum) {
            throw new FreshetException(ErrorKind.CORRUPT, "The checksum of the relayed bytes does not match");
        }
        List<Integer> lengths = new ArrayList<>();
        do {
            lengths.add(in.readRaw(in.readInt()).remaining());
        } while (in.remaining() > 0);
        return lengths;
    }

    @Override
    public ByteBuffer view() {
        return pooled.view();
    }

    @Override
    public int sizeBytes() {
        return pooled.sizeBytes();
    }

    @Override
    public SharedBytes retain() {
        pooled.retain();
        return this;
    }

    @Override
    public void release() {
        pooled.release();
    }
}
