// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.BlockWalMark;
import io.freshet.common.stream.LeaderEras;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.MemberRecord;
import io.freshet.metadata.record.OpenWalRecord;
import io.freshet.metadata.record.SealWalRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.ManifestView.StreamBounds;
import io.freshet.metadata.state.WalView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.metadata.PartitionRegistration;

/** What others have brought in from lanes that only a dead broker could read. Metadata thread. */
final class WalImports {
    private WalImports() {}

    /** One batch: the WAL, its seal, and that no other lane holds anything of the registration. */
    static Decision<Boolean> importWal(Speculation state, int brokerId, long brokerEpoch, WalSeal seal) {
        MemberState member = state.manifests().members().member(brokerId);
        if (member == null || member.brokerEpoch() != brokerEpoch || !member.isLapsed()) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    "Broker " + brokerId + ", epoch " + brokerEpoch
                            + ", has no expired session: it has re-registered or never failed, so its WAL must not be imported");
        }
        WalView wals = state.manifests().wals();
        boolean hasRecords = !seal.streamEnds().isEmpty();
        if (member.walLanes().stream().allMatch(WalLanes::isShared)) {
            if (hasRecords && !isKnown(wals, seal)) {
                throw invalid(brokerId, "it was already imported by another process; no action is needed");
            }
            return Decision.of(List.of(), true);
        }
        // The block WAL may be gone when its owner comes back; an older copy of it must not be taken all the same.
        BlockWalMark block = member.lanes().block();
        List<String> names = member.walLanes().contains(WalLanes.EXPRESS)
                ? List.of(WalLanes.S3, WalLanes.EXPRESS)
                : List.of(WalLanes.S3);
        WalLanes shared = member.lanes().named(names).with(block == null ? null : block.emptied());
        MemberRecord freed = new MemberRecord(new MemberState(brokerId, brokerEpoch, true, member.isDrained(), shared));
        if (!hasRecords) {
            return Decision.of(List.of(freed.versioned()), true);
        }
        requireNew(state, brokerId, brokerEpoch, seal);
        return Decision.of(
                List.of(
                        new OpenWalRecord(brokerId, seal.brokerEpoch()).versioned(),
                        new SealWalRecord(withoutDiscarded(state, seal)).versioned(),
                        freed.versioned()),
                true);
    }

    /** An unclean election may have occurred while the WAL was being copied. The affected partitions must not be read from it. */
    private static WalSeal withoutDiscarded(Speculation state, WalSeal seal) {
        Map<Long, Long> ends = new HashMap<>(seal.streamEnds());
        ends.keySet().removeIf(streamId -> {
            StreamBounds stream = state.manifests().bounds(streamId);
            PartitionRegistration partition = stream == null ? null : StreamCommands.partition(state.image(), stream);
            return partition != null
                    && partition.leader != seal.brokerId()
                    && LeaderEras.firstValid(partition.leaderEpoch) > 0;
        });
        return new WalSeal(seal.brokerId(), seal.brokerEpoch(), seal.endSlot(), ends);
    }

    private static boolean isKnown(WalView wals, WalSeal seal) {
        WalState wal = wals.wal(seal.brokerId(), seal.brokerEpoch());
        return wals.isBelowRetired(seal.brokerId(), seal.brokerEpoch())
                || (wal != null && wal.sealedEndSlot() == seal.endSlot());
    }

    /** The WAL's epoch is above the registration's, and below that of any that may follow: those are above all offsets so far. */
    private static void requireNew(Speculation state, int brokerId, long brokerEpoch, WalSeal seal) {
        WalView wals = state.manifests().wals();
        long lastOffset = state.image().provenance().lastContainedOffset();
        if (seal.brokerId() != brokerId || seal.brokerEpoch() <= brokerEpoch || seal.brokerEpoch() > lastOffset) {
            throw invalid(
                    brokerId,
                    "it cannot be registered for broker " + seal.brokerId() + ", epoch " + seal.brokerEpoch()
                            + "; the epoch must be in the range " + (brokerEpoch + 1) + ".." + lastOffset);
        }
        if (wals.wal(brokerId, seal.brokerEpoch()) != null || wals.isBelowRetired(brokerId, seal.brokerEpoch())) {
            throw invalid(brokerId, "epoch " + seal.brokerEpoch() + " is already used by another WAL");
        }
        if (seal.endSlot() < 1 || seal.streamEnds().values().stream().anyMatch(end -> end < 1)) {
            throw invalid(brokerId, "it must have slots, and its streams must end above offset 0");
        }
    }

    private static FreshetException invalid(int brokerId, String what) {
        return new FreshetException(ErrorKind.INVALID, "Cannot import the WAL of broker " + brokerId + ": " + what);
    }
}
