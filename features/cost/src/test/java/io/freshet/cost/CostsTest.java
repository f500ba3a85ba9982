// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.freshet.broker.traffic.ClientsWithoutZone.Client;
import io.freshet.broker.undo.UndoReport;
import io.freshet.cost.BrokerUsage.TopicUsage;
import io.freshet.cost.CostReport.Saving;
import io.freshet.cost.CostReport.TopicCost;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Objects;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

class CostsTest {
    private static final long GB = 1L << 30;
    private static final long HOUR_MS = 3_600_000;
    private static final int HOURS = 730;
    private static final Offset<Double> CENT = within(0.01);
    private static final CostPrices PRICES = new CostPrices(
            "USD", "a test", 0.023, 0.005, 0.0004, 0, 0, 0.02, ExpressCostsTest.EXPRESS, ExpressCostsTest.STANDARD);
    static final UndoReport NOTHING_KEPT = new UndoReport(List.of(), List.of());

    private static TopicUsage topic(String name, long keptGb, long bytesIn) {
        return new TopicUsage(name, keptGb * GB, 0, -1, bytesIn, 0, 0, 0, 0, 0, 1);
    }

    @Test
    void storageAndRequestsOfASteadyLoadAreThoseOfTheStoresBill() {
        // 10 MB/s kept for 7 days; 465 requests for each GiB.
        long bytesAnHour = 10_000_000L * 3600;
        long puts = bytesAnHour * 465 / GB;
        TopicUsage steady = new TopicUsage("orders", 7 * 24 * bytesAnHour, 0, -1, bytesAnHour, 0, 0, 0, 0, 0, 1);
        BrokerUsage use = new BrokerUsage(1, HOUR_MS, puts, 0, 0, 0, 0, 0, 0, 250, List.of(steady), null, null);

        CostReport report = Costs.of(List.of(use), PRICES, List.of(), null, List.of(), NOTHING_KEPT);

        TopicCost orders = report.topics().get(0);
        assertThat(orders.storage()).isCloseTo(129.55, CENT);
        assertThat(orders.requests()).isCloseTo(56.90, within(0.1));
        assertThat(report.total()).isCloseTo(orders.storage() + orders.requests(), CENT);
        assertThat(report.measuredSeconds()).isEqualTo(3600);
    }

    @Test
    void deletedDataIsInTheTotalButInNoTopic() {
        BrokerUsage use =
                new BrokerUsage(1, HOUR_MS, 0, 0, 0, 0, 0, 0, 0, 250, List.of(topic("orders", 100, 0)), null, null);
        UndoReport kept = new UndoReport(
                List.of(new UndoReport.Deleted("old", "id", 1, 700 * GB, 0, HOUR_MS, List.of())),
                List.of(new UndoReport.Records("orders", 1, 5, 300 * GB, HOUR_MS)));

        CostReport report = Costs.of(List.of(use), PRICES, List.of(), null, List.of(), kept);

        assertThat(report.undo()).isEqualTo(new CostReport.UndoCost(700 * GB, 300 * GB, 1000 * 0.023));
        assertThat(report.topics().get(0).total()).isCloseTo(2.30, CENT);
        assertThat(report.total()).isCloseTo(25.30, CENT);
    }

    @Test
    void whatTheWalWritesBecauseOfItsAgeBelongsToNobody() {
        long slots = 4 * 3600;
        BrokerUsage use = new BrokerUsage(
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
                List.of(topic("small", 0, 100), topic("large", 0, 900)),
                null,
                null);

        CostReport report = Costs.of(List.of(use), PRICES, List.of(3), null, List.of(), NOTHING_KEPT);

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
    void theSavingOfAStrictBudgetIncludesTheSlotsOfWaitingClients() {
        long slots = 20 * 3600;
        BrokerUsage use = new BrokerUsage(1, HOUR_MS, slots, 0, 0, 0, 0, slots, 0, 250, List.of(), null, null);

        CostReport report = Costs.of(List.of(use, use), PRICES, List.of(), null, List.of(), NOTHING_KEPT);

        assertThat(report.savings().get(0).perMonth()).isCloseTo(2 * (262.80 - 35.04), CENT);
    }

    @Test
    void aTopicOnManyBrokersIsOneLineWithWhatWouldSaveMost() {
        long weekMs = 7 * 24 * HOUR_MS;
        TopicUsage here =
                new TopicUsage("logs", 100 * GB, 40 * GB, weekMs, 10, 10 * GB, 5, GB / 2, GB / 2, 3 * GB, 0.25);
        BrokerUsage first = new BrokerUsage(1, HOUR_MS, 0, 1_000_000, 7, 0, 0, 0, 0, 250, List.of(here), null, null);
        BrokerUsage second = new BrokerUsage(2, 2 * HOUR_MS, 0, 0, 0, 0, 0, 0, 0, 250, List.of(here), null, null);

        TopicCost logs = Costs.of(List.of(first, second), PRICES, List.of(), null, List.of(), NOTHING_KEPT)
                .topics()
                .get(0);

        assertThat(logs.storage()).isCloseTo(4.6, CENT);
        assertThat(logs.oldReads()).isCloseTo(HOURS * 0.4, CENT);
        assertThat(logs.betweenZones()).isCloseTo(1.5 * HOURS * 0.02, CENT);
        assertThat(logs.unknownZones()).isCloseTo(3 * logs.betweenZones(), CENT);
        assertThat(logs.savings())
                .extracting(Saving::change)
                .containsExactly("compression.type=zstd", "retention.ms=" + weekMs / 2);
        assertThat(logs.savings().get(0).perMonth()).isCloseTo(0.75 * 4.6, CENT);
        assertThat(logs.savings().get(1).perMonth()).isCloseTo(0.4 * 4.6, CENT);
    }

    @Test
    void theSavingOfZoneRoutingIsNetOfItsRequestsAndOfWhatStillCrosses() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        cross(meters, "relay", "a", "b", 5 * GB);
        ZoneUsage earlier = ZoneUsage.of(meters, List.of());
        meters.gauge("freshet.zone.routing.enabled", 1);
        cross(meters, "relay", "a", "b", GB);
        cross(meters, "tail", "b", "a", 2 * GB);
        cross(meters, "produce", "unknown", "a", 7 * GB);
        meters.counter("freshet.zone.proxied.bytes", "kind", "produce").increment(11.0 * GB);
        meters.counter("freshet.zone.proxied.bytes", "kind", "fetch").increment(32.0 * GB);
        meters.counter("freshet.zone.store.writes", "kind", "relay").increment(10_000);
        meters.counter("freshet.zone.store.reads", "kind", "tail").increment(50_000);
        ZoneUsage zones = ZoneUsage.of(meters, List.of(new Client("old", "app", "10.0.0.1", 100)))
                .minus(earlier);
        BrokerUsage use = new BrokerUsage(1, HOUR_MS, 10_000, 50_000, 0, 0, 0, 0, 0, 250, List.of(), zones, null);

        CostReport report = Costs.of(List.of(use, use), PRICES, List.of(), null, List.of(), NOTHING_KEPT);

        ZoneReport found = Objects.requireNonNull(report.zones());
        double requests = 2 * HOURS * (10 * 0.005 + 50 * 0.0004);
        assertThat(found.crossed().bytes()).isEqualTo(6 * GB);
        assertThat(found.unknown().bytes()).isEqualTo(14 * GB);
        assertThat(found.saved()).isCloseTo(80 * HOURS * 0.02 - requests, CENT);
        assertThat(found.clientsWithoutZone()).containsExactly(new Client("old", "app", "10.0.0.1", 200));
        assertThat(report.total()).isCloseTo(6 * HOURS * 0.02 + requests, CENT);
        assertThat(report.upkeep()).isZero();
        assertThat(report.savings()).isEmpty();

        CostPrices behindNat = new CostPrices(
                "USD",
                "a test",
                0.023,
                0.005,
                0.0004,
                0.045,
                0.045,
                0.02,
                ExpressCostsTest.EXPRESS,
                ExpressCostsTest.STANDARD);
        assertThat(Objects.requireNonNull(Costs.of(List.of(use), behindNat, List.of(), null, List.of(), NOTHING_KEPT)
                                .zones())
                        .saved())
                .isNegative();
    }

    @Test
    void withoutZoneRoutingTrafficCountsOnceAndRoutingIsSuggested() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        cross(meters, "produce", "b", "a", GB);
        TopicUsage orders = new TopicUsage("orders", 0, 0, -1, GB, 0, 0, 0, GB, 0, 1);
        BrokerUsage use = new BrokerUsage(
                1, HOUR_MS, 0, 0, 0, 0, 0, 0, 0, 250, List.of(orders), ZoneUsage.of(meters, List.of()), null);

        CostReport report = Costs.of(List.of(use), PRICES, List.of(), null, List.of(), NOTHING_KEPT);

        assertThat(report.total()).isCloseTo(HOURS * 0.02, CENT);
        assertThat(report.topics().get(0).betweenZones()).isCloseTo(report.total(), CENT);
        assertThat(report.savings()).extracting(Saving::change).containsExactly("zone.routing=on");
    }

    private static void cross(SimpleMeterRegistry meters, String kind, String from, String to, long bytes) {
        meters.counter("freshet.zone.bytes", "kind", kind, "from", from, "to", to)
                .increment((double) bytes);
    }

    @Test
    void aBrokerThatHasJustStartedCostsNothingYet() {
        BrokerUsage use = new BrokerUsage(1, 0, 5, 5, 5, 5, 5, 0, 0, 250, List.of(), null, null);
        assertThat(Costs.of(List.of(use), PRICES, List.of(), null, List.of(), NOTHING_KEPT)
                        .total())
                .isZero();
    }
}
