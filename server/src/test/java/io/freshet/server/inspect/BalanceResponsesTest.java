// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.metadata.balance.BalanceDescription;
import io.freshet.metadata.balance.BalanceSettings;
import io.freshet.metadata.balance.Load;
import io.freshet.metadata.balance.PlannedMove;
import io.freshet.server.inspect.BalanceResponses.Balance;
import io.freshet.server.inspect.BalanceResponses.Move;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class BalanceResponsesTest {
    private static final BalanceDescription PLAN = new BalanceDescription(
            1,
            new BalanceSettings(true, 10, 0.1, List.of("pay-2024", "orders"), List.of()),
            List.of(),
            Load.NONE,
            0,
            List.of(
                    new PlannedMove(Uuid.ONE_UUID, "pay-2024", 3, 1, 2, Load.NONE, "bytes in"),
                    new PlannedMove(
                            Uuid.ONE_UUID,
                            "orders",
                            0,
                            2,
                            1,
                            Load.NONE,
                            "in exchange for pay-2024-3, which has a higher load")),
            true,
            2,
            0,
            List.of(new BalanceDescription.MoveInProgress(Uuid.ONE_UUID, "pay-2024", 1, 1, 2)),
            0,
            0,
            List.of());

    @Test
    void onlyVisibleTopicsAreNamed() {
        Balance shown = BalanceResponses.of(PLAN, "", "orders"::equals);

        assertThat(shown.toString()).doesNotContain("pay");
        assertThat(shown.moves())
                .extracting(Move::reason)
                .containsExactly("in exchange for another partition, which has a higher load");
        assertThat(shown.movesAllowed()).isEqualTo(1);
        assertThat(shown.movesComplete()).isFalse();
    }

    @Test
    void aUserWhoSeesAllTopicsGetsTheWholePlan() {
        Balance shown = BalanceResponses.of(PLAN, "", List.of("orders", "pay-2024")::contains);

        assertThat(shown.moves().get(1).reason()).contains("pay-2024-3");
        assertThat(shown.underWay()).hasSize(1);
        assertThat(shown.movesComplete()).isTrue();
    }
}
