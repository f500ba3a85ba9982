// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.whole;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.BlockWalMark;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.WalLanes;
import io.freshet.server.wal.LaneNames;
import io.freshet.tests.sim.SimDisk;
import io.freshet.tests.sim.quorum.Member;
import io.freshet.tests.sim.quorum.QuorumWorld;
import io.freshet.wal.block.BlockWalCheck;
import io.freshet.wal.block.BlockWalCheck.Known;
import io.freshet.wal.block.BlockWalCheck.Owner;
import io.freshet.wal.block.BlockWalCheck.Past;
import io.freshet.wal.block.BlockWalDevice;
import io.freshet.wal.block.BlockWalVerdict;
import io.freshet.wal.block.FoundBlockWal;
import java.util.List;
import java.util.Optional;

/**
 * The startup sequence of the block WAL, before the broker registers. The device is read, validated by {@link BlockWalCheck}, and claimed
 * or formatted in the order that the check specifies.
 */
record WalStart(WholeCluster cluster, Member member) {
    /**
     * Returns the WALs to report in the registration.
     *
     * @throws FreshetException INVALID if the WAL does not match the quorum's metadata, in which case nothing was written
     */
    WalLanes claim() {
        Settings settings = cluster.settings(member.id());
        boolean runsBlock = settings.lanes().contains(WalLanes.BLOCK);
        Optional<MemberState> last = member.run().quorum().manifests().member(member.id());
        WalLanes before = last.map(MemberState::lanes).orElse(WalLanes.NONE);
        BlockWalMark mark = before.block();
        Known known = new Known(
                mark, before.mayHoldBlock(), mark == null ? "" : mark.word(), last.isEmpty() ? Past.NONE : Past.KEPT);
        SimDisk.Attached device =
                cluster.volumes().attached(member.id()).attach(member.run().process());
        FoundBlockWal found = BlockWalDevice.inspect(device, mark);
        Owner owner = new Owner(member.id(), QuorumWorld.CLUSTER_ID);
        BlockWalVerdict verdict = BlockWalCheck.evaluate(owner, known, found, settings.discarded());
        if (verdict.isRejection()) {
            throw new FreshetException(
                    ErrorKind.INVALID, "The block WAL is " + verdict + ": found is " + found + ", known is " + known);
        }
        BlockWalMark present = found.mark();
        boolean mayHoldRecords = verdict == BlockWalVerdict.CONTINUE && present != null && !present.isEmpty();
        List<String> names =
                LaneNames.of(settings.lanes(), last.isEmpty() ? Optional.empty() : Optional.of(before), mayHoldRecords);
        if (!runsBlock && present == null) {
            return WalLanes.of(names)
                    .with(mark == null ? null : mark.withGeneration(BlockWalMark.nextBranch(mark.generation())));
        }
        BlockWalMark claimed = verdict == BlockWalVerdict.CONTINUE
                ? BlockWalDevice.claim(device, owner, mark == null ? 0 : mark.generation())
                : BlockWalDevice.format(device, owner, member.run().random());
        return WalLanes.of(names).with(runsBlock || mayHoldRecords ? claimed : claimed.emptied());
    }
}
