// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.wal.s3.SimBucket.Fate;
import io.freshet.wal.s3.SimCluster.Owner;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import org.junit.jupiter.api.Test;

/** Tests the loss of slots from a WAL that is not yet sealed. */
class S3WalHoleTest {
    private final SimCluster cluster = new SimCluster(6);

    private static String key(long slot) {
        return ObjectKeys.slotKey(SimCluster.BROKER, 1, slot);
    }

    /** Ten slots with one acknowledged record each; the owner is dead. */
    private void tenSlots() {
        cluster.settings = S3WalFencingTest::eager;
        Owner owner = cluster.open();
        for (int i = 0; i < 10; i++) {
            owner.write(1, i, "r" + i);
        }
        owner.kill();
    }

    private Owner rejected() {
        Owner next = cluster.start();
        cluster.runtime.advance(60_000);
        assertThat(next.opening).isCompletedExceptionally();
        assertThat(cluster.quorum.states().get(0).isSealed()).isFalse();
        return next;
    }

    @Test
    void aLostSlotIsNotTakenForTheEnd() {
        for (int lost = 0; lost < 9; lost++) {
            SimCluster other = new SimCluster(lost);
            other.settings = S3WalFencingTest::eager;
            Owner owner = other.open();
            for (int i = 0; i < 10; i++) {
                owner.write(1, i, "r" + i);
            }
            owner.kill();
            other.bucket.remove(key(lost));
            Owner next = other.start();
            other.runtime.advance(60_000);
            assertThatThrownBy(next.opening::join)
                    .satisfies(e -> assertThat(FreshetException.of(e).kind()).isEqualTo(ErrorKind.CORRUPT))
                    .hasMessageContaining("'" + key(lost) + "'")
                    .hasMessageContaining((9 - lost) + " later slots")
                    .hasMessageContaining("freshet storage end-wal " + key(lost));
            assertThat(other.bucket.keys()).as("nothing was laid into the hole").doesNotContain(key(lost));
        }
    }

    @Test
    void aRestoredSlotBringsAllBack() {
        tenSlots();
        cluster.bucket.copy(key(4), "kept");
        cluster.bucket.remove(key(4));
        rejected().kill();
        cluster.bucket.copy("kept", key(4));
        assertThat(cluster.open().recoveredTexts()).hasSize(10).endsWith("r9");
    }

    /** What the command {@code end-wal} does. */
    @Test
    void aFenceInTheHoleDiscardsWhatIsStoredBehindIt() {
        tenSlots();
        cluster.bucket.remove(key(4));
        cluster.bucket.remove(key(6));
        rejected().kill();
        SlotName name = new SlotName(new SlotKey(SimCluster.BROKER, 1, 4), 0, 0);
        cluster.runtime.await(cluster.bucket
                .client(cluster.runtime.host())
                .putIfAbsent(key(4), new SimpleSlots().fence(name).body()));
        assertThat(cluster.open().recoveredTexts()).containsExactly("r0", "r1", "r2", "r3");
        assertThat(cluster.quorum.sealOf(1).endSlot()).isEqualTo(4);
    }

    @Test
    void aSlotLostFromBelowAFenceIsNotTakenForTheEnd() {
        tenSlots();
        Owner second = cluster.start();
        while (!cluster.bucket.keys().contains(key(10))) {
            cluster.runtime.advance(1);
        }
        second.kill();
        cluster.bucket.remove(key(9));
        assertThatThrownBy(rejected().opening::join).hasMessageContaining("'" + key(9) + "'");
    }

    /** A listing may pass a place before the slot lands there, and see others that came later. */
    @Test
    void aSlotThatTheListingMissedIsLookedFor() {
        tenSlots();
        cluster.bucket.copy(key(4), "kept");
        cluster.bucket.remove(key(4));
        cluster.bucket.network = (op, key) -> {
            if (op.equals("stat") && !cluster.bucket.keys().contains(key(4))) {
                cluster.bucket.copy("kept", key(4));
            }
            return Fate.after(10, 10);
        };
        assertThat(cluster.open().recoveredTexts()).hasSize(10).endsWith("r9");
    }

    /** Slots of the previous version do not record what was acknowledged, but no setting allows more than 1000 in flight. */
    @Test
    void moreSlotsThanAnySettingAllowsCannotBeInFlight() {
        cluster.slots = new SimpleSlots(false);
        cluster.settings = S3WalFencingTest::eager;
        Owner owner = cluster.open();
        for (int i = 0; i < 1002; i++) {
            owner.write(1, i, "r" + i);
        }
        owner.kill();
        cluster.bucket.remove(key(1));
        assertThatThrownBy(rejected().opening::join).hasMessageContaining("'" + key(1) + "'");
        cluster.bucket.remove(key(1001));
        assertThat(cluster.open().recoveredTexts()).containsExactly("r0");
    }
}
