// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.wal.slot.S3WalConfig.Batching;
import java.util.List;
import org.junit.jupiter.api.Test;

class WalOptionTest {
    private static final CostPrices PRICES = new CostPrices(
            "USD", "a test", 0.023, 0.005, 0.0004, 0, 0, 0.02, ExpressCostsTest.EXPRESS, ExpressCostsTest.STANDARD);

    private static List<WalOption> options(Batching batching) {
        return options(batching, "s3", false);
    }

    private static List<WalOption> options(Batching batching, String lane, boolean isReplicated) {
        LaneMeter s3 = LaneMeter.s3(batching, List.of(), LaneMeter.express(Batching.FAST, List.of()));
        return WalOption.all(
                PRICES,
                lane,
                s3,
                ExpressEstimate.of(PRICES, Batching.FAST, 60_000),
                ReplicatedWalCost.option(PRICES, isReplicated, false, 60_000));
    }

    @Test
    void theConfiguredLatencyIsListedAmongTheAlternatives() {
        List<WalOption> options = options(new Batching(8 << 20, 5, 200, 100, 5, 8));

        assertThat(options)
                .map(WalOption::lingerMs)
                .containsExactly(250.0, 125.0, 100.0, 50.0, 25.0, 12.5, 10.0, 0.0, 0.0);
        assertThat(options)
                .map(option -> Math.round(option.floor()))
                .containsExactly(26L, 53L, 66L, 131L, 263L, 526L, 448L, 1L, 0L);
        assertThat(options)
                .filteredOn(WalOption::isCurrent)
                .map(WalOption::setting)
                .containsExactly("wal.s3.batch.age.max.ms=200");
    }

    @Test
    void aConfiguredBudgetAndMinimumAgeLimitTheAlternatives() {
        assertThat(options(new Batching(8 << 20, 30, 250, 100, 10, 8, true)))
                .map(option -> Math.round(option.floor()))
                .containsExactly(131L, 131L, 131L, 263L, 448L, 1L, 0L);
    }

    @Test
    void theExpressLaneIsEitherTheReplicatedOrTheExpressWal() {
        assertThat(options(Batching.DEFAULT, "express", true))
                .filteredOn(WalOption::isCurrent)
                .map(WalOption::perGb)
                .containsExactly(0.02);
        assertThat(ReplicatedWalCost.option(PRICES, true, true, 60_000).perGb()).isEqualTo(0.04);
        assertThat(options(Batching.DEFAULT, "express", false))
                .filteredOn(WalOption::isCurrent)
                .map(WalOption::lane)
                .containsExactly("express");
    }

    @Test
    void waitingClientsRaiseTheCostUnlessTheBudgetIsStrict() {
        assertThat(options(Batching.DEFAULT))
                .map(option -> Math.round(option.ceiling()))
                .containsExactly(158L, 315L, 788L, 1314L, 1314L, 893L, 1L, 0L);
        assertThat(options(new Batching(8 << 20, 5, 250, 100, 4, 8, true)))
                .filteredOn(WalOption::isCurrent)
                .map(option -> Math.round(option.ceiling()))
                .containsExactly(53L);
    }
}
