// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.freshet.broker.cost.BrokerUse.TopicUse;
import io.freshet.broker.cost.CostReport.Saving;
import io.freshet.broker.cost.CostReport.TopicCost;
import java.util.List;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

class CostsTest {
    private static final long GB = 1L << 30;
    private static final long HOUR_MS = 3_600_000;
    private static final int HOURS = 730;
    private static final Offset<Double> CENT = within(0.01);
    private static final CostPrices PRICES = new CostPrices("USD", "a test", 0.023, 0.005, 0.0004, 0, 0, 0.02);

    private static TopicUse topic(String name, long keptGb, long bytesIn) {
        return new TopicUse(name, keptGb * GB, 0, -1, bytesIn, 0, 0, 0, 0, 1);
    }

    @Test
    void storageAndRequestsOfASteadyLoadAreThoseOfTheStoresBill() {
        // 10 MB/s kept for 7 days; 465 requests for each GiB.
        long bytesAnHour = 10_000_000L * 3600;
        long puts = bytesAnHour * 465 / GB;
        TopicUse steady = new TopicUse("orders", 7 * 24 * bytesAnHour, 0, -1, bytesAnHour, 0, 0, 0, 0, 1);
        BrokerUse use = new BrokerUse(1, HOUR_MS, puts, 0, 0, 0, 0, 0, 0, 250, List.of(steady));

        CostReport report = Costs.of(List.of(use), PRICES, List.of());

        TopicCost orders = report.topics().get(0);
        assertThat(orders.storage()).isCloseTo(129.55, CENT);
        assertThat(orders.requests()).isCloseTo(56.90, within(0.1));
        assertThat(report.total()).isCloseTo(orders.storage() + orders.requests(), CENT);
        assertThat(report.measuredSeconds()).isEqualTo(3600);
    }

    @Test
    void whatTheWalWritesBecauseOfItsAgeBelongsToNobody() {
        long slots = 4 * 3600;
        BrokerUse use = new BrokerUse(
                1,
                HOUR_MS,
                slots + 1000,
                0,
                0,
                0,
                0,
                slots,
                0,
                250,
                List.of(topic("small", 0, 100), topic("large", 0, 900)));

        CostReport report = Costs.of(List.of(use), PRICES, List.of(3));

        assertThat(report.floor()).isCloseTo(slots * HOURS * 0.005 / 1000, CENT);
        assertThat(report.topics()).extracting(TopicCost::topic).containsExactly("large", "small");
        assertThat(report.topics().get(0).requests()).isCloseTo(0.9 * HOURS * 0.005, CENT);
        assertThat(report.savings())
                .singleElement()
                .satisfies(saving -> assertThat(saving.perMonth()).isCloseTo(report.floor() / 3, CENT))
                .satisfies(saving -> assertThat(saving.change())
                        .isEqualTo("wal.s3.batch.age.max.ms=375 and wal.s3.puts.per.second=2.7"));
        assertThat(report.silentBrokers()).containsExactly(3);
    }

    @Test
    void aTopicOnManyBrokersIsOneLineWithWhatWouldSaveMost() {
        long weekMs = 7 * 24 * HOUR_MS;
        TopicUse here = new TopicUse("logs", 100 * GB, 40 * GB, weekMs, 10, 10 * GB, 5, GB, 3 * GB, 0.25);
        BrokerUse first = new BrokerUse(1, HOUR_MS, 0, 1_000_000, 7, 0, 0, 0, 0, 250, List.of(here));
        BrokerUse second = new BrokerUse(2, 2 * HOUR_MS, 0, 0, 0, 0, 0, 0, 0, 250, List.of(here));

        TopicCost logs =
                Costs.of(List.of(first, second), PRICES, List.of()).topics().get(0);

        assertThat(logs.storage()).isCloseTo(4.6, CENT);
        assertThat(logs.oldReads()).isCloseTo(HOURS * 0.4, CENT);
        assertThat(logs.betweenZones()).isCloseTo(1.5 * HOURS * 0.02, CENT);
        assertThat(logs.unknownZones()).isCloseTo(3 * logs.betweenZones(), CENT);
        assertThat(logs.savings())
                .extracting(Saving::change)
                .containsExactly(
                        "Run consumers in the same zone as their partition leaders",
                        "compression.type=zstd",
                        "retention.ms=" + weekMs / 2);
        assertThat(logs.savings().get(1).perMonth()).isCloseTo(0.75 * 4.6, CENT);
        assertThat(logs.savings().get(2).perMonth()).isCloseTo(0.4 * 4.6, CENT);
    }

    @Test
    void aBrokerThatHasJustStartedCostsNothingYet() {
        BrokerUse use = new BrokerUse(1, 0, 5, 5, 5, 5, 5, 0, 0, 250, List.of());
        assertThat(Costs.of(List.of(use), PRICES, List.of()).total()).isZero();
    }
}
