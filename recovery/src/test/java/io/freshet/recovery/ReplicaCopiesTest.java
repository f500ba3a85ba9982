// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import static io.freshet.wal.replica.EndProof.Response.CURRENT;
import static io.freshet.wal.replica.EndProof.Response.LOST;
import static io.freshet.wal.replica.EndProof.Response.RESTARTED;
import static io.freshet.wal.replica.EndProof.Response.UNAVAILABLE;
import static io.freshet.wal.replica.EndProof.Response.VERIFIED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.recovery.WalRepair.BlockedWal;
import io.freshet.server.inspect.StorageResponses.StoreCopies;
import io.freshet.storage.inspect.Finding;
import io.freshet.wal.replica.EndProof.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code fsck} and {@code repair} of a replicated WAL with its owner on node 1, its partner on node 2 and its spare on node 3. */
class ReplicaCopiesTest {
    private static final WalPlacement NODES =
            new WalPlacement(1, List.of(WalStore.replica(1, "a"), WalStore.replica(2, "b"), WalStore.replica(3, "c")));

    private final WalFixture wal;

    ReplicaCopiesTest(@TempDir Path temp) throws IOException {
        wal = new WalFixture(temp, "a", "b", "c");
        wal.isOwnerAlive = false;
        place(0, WalState.NOT_SEALED);
    }

    @AfterEach
    void close() {
        wal.close();
    }

    private void place(long startSlot, long sealedEndSlot) {
        wal.state = new WalState(1, wal.epoch, startSlot, sealedEndSlot, NODES);
    }

    private static StoreCopies holding(int node, long startSlot, long endSlot) {
        return new StoreCopies(
                "node://" + node,
                "",
                LongStream.range(startSlot, endSlot).boxed().toList(),
                endSlot - 1,
                CURRENT);
    }

    private static StoreCopies without(int node, Response response) {
        String problem = response == CURRENT || response == RESTARTED ? "" : "it has failed";
        return new StoreCopies("node://" + node, problem, List.of(), 0, response);
    }

    private void respond(StoreCopies... stores) {
        wal.copies = () -> List.of(stores);
    }

    private Findings fsck() {
        Findings findings = new Findings(wal);
        try (PlacedWals placed = new PlacedWals(wal.main, WalStoreOptions.RECORDED)) {
            new WalFsck(wal, wal, placed, wal.reads, true, findings)
                    .check(wal.wals().get(0));
        }
        return findings;
    }

    private List<BlockedWal> blocked() {
        return new WalRepair(wal, wal.main, Map::of).find();
    }

    private void assertIntact() {
        Findings findings = fsck();
        assertThat(findings.kept()).isEmpty();
        assertThat(findings.warnings()).isEmpty();
    }

    @Test
    void twoCopiesAndAnEmptySpareAreIntact() {
        respond(holding(1, 0, 5), holding(2, 0, 5), without(3, CURRENT));
        assertIntact();
    }

    @Test
    void aSpareWithOneEarlySlotDoesNotHideLaterDamage() {
        respond(holding(1, 0, 5), holding(2, 0, 2), holding(3, 0, 1));
        assertThat(fsck().warnings()).singleElement().asString().contains("2 slots have only one", wal.key(2));

        respond(holding(1, 3, 5), holding(2, 0, 2), holding(3, 0, 1));
        assertThat(fsck().kept()).extracting(Finding::key).containsExactly(wal.key(2));
    }

    @Test
    void slotsThatAreWrittenMovedOrTrimmedDuringTheCheckAreIntact() {
        wal.copies = () -> {
            wal.copies = () -> {
                place(3, WalState.NOT_SEALED);
                return List.of(holding(1, 2, 7), holding(4, 3, 9), without(3, CURRENT));
            };
            return List.of(without(1, CURRENT), holding(2, 1, 5), without(3, CURRENT));
        };
        assertIntact();
    }

    @Test
    void aRepairListsOnlyTheWalsThatATakeoverCannotEnd() {
        respond(without(1, UNAVAILABLE), holding(2, 0, 2), without(3, CURRENT));
        assertThat(blocked()).isEmpty();

        respond(without(1, UNAVAILABLE), holding(2, 1, 2), without(3, CURRENT));
        assertThat(blocked()).extracting(BlockedWal::slot).containsExactly(wal.key(0));

        respond(without(1, UNAVAILABLE), holding(2, 0, 2), without(3, VERIFIED));
        assertThat(blocked()).isEmpty();

        respond(without(1, UNAVAILABLE), holding(2, 0, 2), without(3, RESTARTED));
        assertThat(blocked().get(0).remedy()).contains("two intact disks", "end-wal --http");

        place(0, 2);
        assertThat(blocked()).isEmpty();
        place(0, 3);
        assertThat(blocked().get(0).remedy()).contains("already sealed");
    }

    @Test
    void aRepairDoesNotAbandonAnUnavailablePartner() {
        respond(without(1, LOST), without(2, UNAVAILABLE), without(3, CURRENT));
        BlockedWal blocked = blocked().get(0);
        assertThat(blocked.remedy()).contains("Start node 2, which may hold the only copies", "--id 2");
        assertThat(new WalRepair(wal, wal.main, Map::of).end(blocked)).isFalse();
    }

    @Test
    void anAcceptedLossIsListedWithTheNodesThatBrokersStillAwait() {
        respond(without(1, LOST), without(2, UNAVAILABLE), without(3, CURRENT));
        assertThat(new WalRepair(wal, wal.main, Map::of).acceptLoss(blocked().get(0)))
                .isTrue();
        assertThat(blocked().get(0).needsConsent()).isFalse();
        assertThat(requireNonNull(blocked().get(0).replicas()).awaited()).contains("Start node 2");

        respond(without(1, LOST), without(2, LOST), without(3, CURRENT));
        assertThat(requireNonNull(blocked().get(0).replicas()).awaited()).isEmpty();
    }

    @Test
    void anAcceptedLossDoesNotCoverAWalThatItsOwnerHasTrimmedSince() {
        respond(without(1, LOST), without(2, LOST), without(3, CURRENT));
        new WalRepair(wal, wal.main, Map::of).acceptLoss(blocked().get(0));
        assertThat(blocked().get(0).needsConsent()).isFalse();

        place(1, WalState.NOT_SEALED);

        assertThat(blocked().get(0).needsConsent()).isTrue();
    }
}
