// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.record;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.PendingReassignment;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/** The target of a pending reassignment: topicId uuid, partition int, target broker int; −1 removes the reassignment. */
public final class PendingReassignmentRecord extends FreshetRecord {
    static final short API_KEY = FIRST_API_KEY + 13;

    private PendingReassignment reassignment = new PendingReassignment(Uuid.ZERO_UUID, 0, PendingReassignment.NONE);

    PendingReassignmentRecord() {
        super(API_KEY);
    }

    public PendingReassignmentRecord(PendingReassignment reassignment) {
        this();
        this.reassignment = reassignment;
    }

    public PendingReassignment reassignment() {
        return reassignment;
    }

    @Override
    public short since() {
        return FreshetVersion.CLUSTER;
    }

    @Override
    int sizeBytes() {
        return 16 + 2 * Integer.BYTES;
    }

    @Override
    void encode(Writable out) {
        out.writeUuid(reassignment.topicId());
        out.writeInt(reassignment.partition());
        out.writeInt(reassignment.targetBrokerId());
    }

    @Override
    void decode(Readable in) {
        reassignment = new PendingReassignment(in.readUuid(), in.readInt(), in.readInt());
    }

    @Override
    public String toString() {
        return "PendingReassignmentRecord(" + reassignment + ")";
    }
}
