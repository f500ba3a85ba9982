// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.record;

import io.freshet.metadata.FreshetVersion;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/** The next record of the batch concerns only the voters and one broker: brokerId int, −1 for none. It does not change the state. */
public final class RecipientRecord extends FreshetRecord {
    public static final short API_KEY = FIRST_API_KEY + 19;

    private int brokerId;

    RecipientRecord() {
        super(API_KEY);
    }

    public RecipientRecord(int brokerId) {
        this();
        this.brokerId = brokerId;
    }

    public int brokerId() {
        return brokerId;
    }

    @Override
    public short since() {
        return FreshetVersion.SCALE;
    }

    @Override
    int sizeBytes() {
        return Integer.BYTES;
    }

    @Override
    void encode(Writable out) {
        out.writeInt(brokerId);
    }

    @Override
    void decode(Readable in) {
        brokerId = in.readInt();
    }

    @Override
    public String toString() {
        return "RecipientRecord(brokerId=" + brokerId + ")";
    }
}
