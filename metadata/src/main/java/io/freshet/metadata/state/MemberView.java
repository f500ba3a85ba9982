// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.state;

import io.freshet.metadata.MemberState;
import io.freshet.metadata.PendingReassignment;
import io.freshet.metadata.record.LaneChangedRecord;
import io.freshet.metadata.record.MemberRecord;
import io.freshet.metadata.record.PendingReassignmentRecord;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link ManifestView} that knows brokers and where partitions are to move; shares its unwritten changes.
 * Metadata thread.
 */
public final class MemberView {
    private final RowOverlay rows;

    MemberView(RowOverlay rows) {
        this.rows = rows;
    }

    /** What is kept of a broker; null if it never registered. */
    public @Nullable MemberState member(int brokerId) {
        byte[] key = Rows.key(brokerId);
        byte[] value = rows.get(Table.MEMBERS, key);
        return value == null ? null : Rows.decodeMember(key, value);
    }

    /** All brokers that ever registered, ascending by id. */
    public List<MemberState> members() {
        List<MemberState> found = new ArrayList<>();
        rows.scan(Table.MEMBERS, Rows.key(0), (key, value) -> found.add(Rows.decodeMember(key, value)));
        return found;
    }

    /** Where a partition is to move; {@link PendingReassignment#NONE} if it is to stay. */
    public int pendingOwner(Uuid topicId, int partition) {
        byte[] key = Rows.key(topicId, partition);
        byte[] value = rows.get(Table.MOVE_WISHES, key);
        return value == null
                ? PendingReassignment.NONE
                : Rows.decodeReassignment(key, value).targetBrokerId();
    }

    /** All pending reassignments, ordered by topic id and partition. */
    public List<PendingReassignment> pendingReassignments() {
        List<PendingReassignment> found = new ArrayList<>();
        rows.scan(Table.MOVE_WISHES, new byte[0], (key, value) -> found.add(Rows.decodeReassignment(key, value)));
        return found;
    }

    /** See {@link io.freshet.metadata.Manifests#laneChangeOffset}. */
    public long laneChangeOffset(Uuid topicId) {
        byte[] value = rows.get(Table.LANE_CHANGES, Rows.key(topicId));
        return value == null ? -1 : Rows.decodeId(value);
    }

    void apply(MemberRecord change) {
        MemberState member = change.member();
        rows.put(Table.MEMBERS, Rows.key(member.brokerId()), Rows.encodeMember(member));
    }

    void apply(PendingReassignmentRecord change) {
        PendingReassignment reassignment = change.reassignment();
        byte[] key = Rows.key(reassignment.topicId(), reassignment.partition());
        if (reassignment.targetBrokerId() == PendingReassignment.NONE) {
            rows.delete(Table.MOVE_WISHES, key);
        } else if (rows.get(Table.PARTITIONS, key) != null) {
            rows.put(Table.MOVE_WISHES, key, Rows.encodeReassignmentTarget(reassignment.targetBrokerId()));
        }
    }

    void apply(LaneChangedRecord change, long offset) {
        rows.put(Table.LANE_CHANGES, Rows.key(change.topicId()), Rows.encodeId(offset));
    }

    /** The partition is gone. */
    void forget(Uuid topicId, int partition) {
        byte[] reassignment = Rows.key(topicId, partition);
        if (rows.get(Table.MOVE_WISHES, reassignment) != null) {
            rows.delete(Table.MOVE_WISHES, reassignment);
        }
        if (laneChangeOffset(topicId) >= 0) {
            rows.delete(Table.LANE_CHANGES, Rows.key(topicId));
        }
    }
}
