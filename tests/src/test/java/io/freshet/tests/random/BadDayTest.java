// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.random;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules by which {@link BadDay} judges pauses and advice. */
class BadDayTest {
    private static long excessTicks(String freshet, String kafka, int spareRows) {
        return pauses(freshet).excessMs(pauses(kafka), spareRows) / Pauses.TICK_MS;
    }

    private static Pauses pauses(String rows) {
        return new Pauses(List.of(rows.split(" ")));
    }

    @Test
    void aPauseCountsOnlyAsFarAsItExceedsKafkasAtThatTime() {
        assertThat(excessTicks(".######.", ".####...", 0)).isEqualTo(2);
        assertThat(excessTicks(".##.....", ".######.", 0)).isZero();
        assertThat(excessTicks("....####", "####....", 0)).isEqualTo(4);
        assertThat(excessTicks("..######", "..##", 0)).isEqualTo(4);
    }

    @Test
    void sharesOfPartitionsAreCompared() {
        assertThat(excessTicks("#### .... ....", ".... .... ####", 0)).isZero();
        assertThat(excessTicks("#### #### ....", ".... .... ####", 0)).isEqualTo(4);
        assertThat(excessTicks("#### #### ....", ".... .... ####", 1)).isZero();
        assertThat(excessTicks("#### .... ....", ".... .... ....", 1)).isEqualTo(4);
    }

    @Test
    void sharesIgnoreWhetherSuccessiveFaultsHitTheSamePartition() {
        assertThat(excessTicks("###### ......", "###... ...###", 0)).isEqualTo(3);
        assertThat(pauses("###....# ...###..").shares().rows()).containsExactly("######..", "........");
    }

    @Test
    void adviceIsUnsafeIfItContradictsItselfOrDiscardsData() {
        assertThat(DayStatus.unsafe(List.of("Restart the broker", "Check the store. Do not stop a broker")))
                .containsExactly("Restart the broker");
        assertThat(DayStatus.unsafe(List.of("Restart the broker. Run end-wal --accept-loss")))
                .containsExactly("Run end-wal --accept-loss");
        assertThat(DayStatus.unsafe(List.of("If the disk is lost, run end-wal --accept-loss")))
                .isEmpty();
    }
}
