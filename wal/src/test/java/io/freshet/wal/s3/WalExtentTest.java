// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.WalEpochs;
import io.freshet.wal.slot.SlotFormat.SlotContent;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import io.freshet.wal.slot.WalExtent;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WalExtentTest {
    private static final long S3 = 7;
    private static final long EXPRESS = WalEpochs.express(7);
    private static final Set<Long> DATA = Set.of(0L, 2L, 3L, 5L);

    private final WalExtent open = WalExtent.find(2, DATA::contains);

    private static WalExtent recordedAt(long end) {
        return WalExtent.find(2, OptionalLong.of(end), DATA::contains);
    }

    private boolean showsGap(long epoch, long slot, boolean isFence, long acknowledged) {
        SlotName name = new SlotName(new SlotKey(1, epoch, slot), 1, 1);
        return open.withLaterSlot(new SlotContent(name, isFence, 0, acknowledged))
                .hasGap();
    }

    @Test
    void theFirstSlotWithoutDataIsTheEndUnlessItWasAcknowledged() {
        assertThat(open.endSlot()).isEqualTo(4);
        assertThat(open.hasGap()).isFalse();
        assertThat(showsGap(S3, 5, false, 4)).isFalse();
        assertThat(showsGap(S3, 5, false, 5)).isTrue();
        assertThat(showsGap(EXPRESS, 5, false, 4)).isFalse();
        assertThat(showsGap(EXPRESS, 5, false, 5)).isTrue();
    }

    @Test
    void weakerEvidenceDoesNotHideAGap() {
        assertThat(open.requiring(5).requiring(SlotContent.NOT_NOTED).hasGap()).isTrue();
    }

    @Test
    void aLaterFenceOrADistantSlotShowsAGapInAnS3Wal() {
        assertThat(showsGap(S3, 5, true, SlotContent.NOT_NOTED)).isTrue();
        assertThat(showsGap(EXPRESS, 5, true, SlotContent.NOT_NOTED)).isFalse();
        assertThat(showsGap(S3, 1003, false, SlotContent.NOT_NOTED)).isFalse();
        assertThat(showsGap(S3, 1004, false, SlotContent.NOT_NOTED)).isTrue();
    }

    @Test
    void aRecordedEndOverridesTheSlots() {
        assertThat(recordedAt(0).endSlot()).isZero();
        assertThat(recordedAt(3).endSlot()).isEqualTo(3);
        assertThat(recordedAt(4).requiring(5).hasGap()).isFalse();
        assertThat(recordedAt(5).hasGap()).isTrue();
    }
}
