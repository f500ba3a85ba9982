// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalStore;
import io.freshet.cost.BrokerUsage.TopicUsage;
import io.freshet.cost.CostReport.Saving;
import io.freshet.cost.CostReport.WalStoreCost;
import io.freshet.wal.replica.ReplicaNodes;
import io.freshet.wal.slot.S3WalConfig.Batching;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpressCostsTest {
    static final StorePrices EXPRESS = new StorePrices(0.00113, 0.00003, 0.0032, 0.0006, 0);
    static final StorePrices STANDARD = new StorePrices(0.005, 0.0004, 0, 0, 0);

    private static final long GB = 1L << 30;
    private static final int HOURS = 730;
    private static final Offset<Double> CENT = within(0.01);
    private static final List<String> URIS = List.of("s3://a", "s3://b", "s3://c");

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final LaneMeter express = LaneMeter.express(Batching.FAST, URIS);

    private static CostPrices prices(StorePrices express) {
        return new CostPrices("USD", "a test", 0.023, 0.005, 0.0004, 0, 0, 0.02, express, STANDARD);
    }

    private void count(String store, String operation, long requests, long bytes) {
        meters.counter("freshet.wal.store.requests", "store", store, "op", operation, "outcome", "ok")
                .increment((double) requests);
        meters.counter("freshet.wal.store.bytes", "store", store, "op", operation)
                .increment((double) bytes);
    }

    /** One hour, in which the topic on the lane and another topic each received a GB. */
    private CostReport report(LaneMeter lane, @Nullable ZoneUsage zones) {
        return report(lane.use(lane.read(meters), List.of("on-lane")), zones);
    }

    private static CostReport report(WalUsage wal, @Nullable ZoneUsage zones) {
        List<TopicUsage> topics = List.of(
                new TopicUsage("on-lane", 0, 0, -1, GB, 0, 0, 0, 0, 0, 1),
                new TopicUsage("other", 0, 0, -1, GB, 0, 0, 0, 0, 0, 1));
        BrokerUsage use = new BrokerUsage(1, 3_600_000, 0, 0, 0, 0, 0, 0, 0, 250, topics, zones, List.of(wal));
        return Costs.of(List.of(use), prices(EXPRESS), List.of(), null, List.of(), CostsTest.NOTHING_KEPT);
    }

    @Test
    void theEstimateFollowsPricesAndPacing() {
        ExpressEstimate standard = ExpressEstimate.of(prices(EXPRESS), Batching.FAST, 60_000);
        assertThat(standard.uploads()).isCloseTo(2.35, CENT);
        assertThat(standard.floor()).isCloseTo(445.45 + 0.24 + 2.35, within(0.02));
        assertThat(standard.breakEvenMibPerSecond()).isCloseTo(5.74, CENT);
        assertThat(standard.assumesFreeTransfer()).isTrue();

        ExpressEstimate slower = ExpressEstimate.of(prices(EXPRESS), new Batching(4 << 20, 2, 50, 20, 10, 8), 1_000);
        assertThat(slower.slotsPerSecond()).isEqualTo(20);
        assertThat(slower.uploads()).isZero();
        assertThat(slower.floor()).isCloseTo(178.18 + 0.24, CENT);
    }

    @Test
    void theLaneIsNeverCheaperWithPaidTransferOrSmallSlots() {
        CostPrices paid = prices(new StorePrices(0.00113, 0.00003, 0.0032, 0.0006, 0.02));
        ExpressEstimate estimate = ExpressEstimate.of(paid, Batching.FAST, 60_000);
        assertThat(estimate.perGb()).isCloseTo(0.0496, within(1e-9));
        assertThat(estimate.breakEvenMibPerSecond()).isNull();
        assertThat(estimate.assumesFreeTransfer()).isFalse();

        Batching small = new Batching(64 << 10, 2, 20, 20, 50, 8);
        assertThat(ExpressEstimate.of(prices(EXPRESS), small, 60_000).breakEvenMibPerSecond())
                .isNull();
    }

    @Test
    void measuredWritesGoToTheFloorAndToTheTopicsOfTheLane() {
        URIS.forEach(store -> count(store, "create", 180_000, GB));
        count("s3://a", "delete", 500, 0);
        count("s3://other", "create", 1_000_000, GB);
        meters.counter("freshet.wal.express.puts").increment(540_000);
        meters.counter("freshet.wal.express.bytes").increment((double) GB);

        CostReport report = report(express, null);

        double full = HOURS * 3 * 256 * 0.00113 / 1000;
        assertThat(report.floor()).isCloseTo(445.45 - full, CENT);
        assertThat(report.topics().get(0).topic()).isEqualTo("on-lane");
        assertThat(report.topics().get(0).requests()).isCloseTo(full + HOURS * 3 * 0.0032, CENT);
        assertThat(report.topics().get(1).total()).isZero();
        WalStoreCost stores = Objects.requireNonNull(report.walStores()).get(0);
        assertThat(stores.requests()).isEqualTo(new StoreRequests(540_000, 0, 500, 3 * GB, 0));
        assertThat(stores.perMonth()).isCloseTo(report.total(), CENT);
        assertThat(report.savings())
                .extracting(Saving::change)
                .containsExactly("wal.express.batch.age.max.ms=30 and wal.express.puts.per.second=33.3");
    }

    @Test
    void theReadsOfAZoneReaderCountForZoneRouting() {
        count("s3://b", "read", 100_000, GB);
        meters.counter("freshet.zone.store.reads", "kind", "wal").increment(100_000);
        meters.counter("freshet.zone.proxied.bytes", "kind", "fetch").increment((double) GB);

        CostReport report = report(express, ZoneUsage.of(meters, List.of()));

        assertThat(report.total()).isCloseTo(HOURS * (100 * 0.00003 + 0.0006), CENT);
        assertThat(Objects.requireNonNull(report.zones()).storeCost()).isCloseTo(report.total(), CENT);
    }

    @Test
    void theStoreOfAnS3WalHasExpressPricesOnlyIfItIsADirectoryBucket() {
        count("s3://wal", "create", 1_000, 0);

        assertThat(report(LaneMeter.s3(Batching.DEFAULT, List.of("s3://wal"), express), null)
                        .total())
                .isCloseTo(HOURS * 0.005, CENT);
        assertThat(report(LaneMeter.s3(Batching.FAST, List.of("s3://wal--use1-az4--x-s3"), express), null)
                        .total())
                .isCloseTo(HOURS * 0.00113, CENT);
    }

    private WalUsage replicated(int putsOfTenSlots, int replicasInZone) {
        IntStream.range(0, 10)
                .forEach(slot -> meters.summary("freshet.wal.express.slot").record(1));
        meters.counter("freshet.wal.express.puts").increment(putsOfTenSlots);
        meters.counter("freshet.wal.express.bytes").increment((double) GB);
        return ReplicatedWalCost.use(express.read(meters), replicasInZone, List.of("on-lane"));
    }

    @ParameterizedTest
    @CsvSource({"20, 1, 1", "21, 1, 1.1", "30, 1, 2", "20, 0, 2", "30, 2, 1", "31, 3, 0"})
    void theReplicatedWalCostsTheCopiesThatItSentToOtherZones(int putsOfTenSlots, int replicasInZone, double copies) {
        meters.counter("freshet.zone.bytes", "kind", "relay", "from", "a", "to", "b")
                .increment((double) GB);

        CostReport report = report(replicated(putsOfTenSlots, replicasInZone), ZoneUsage.of(meters, List.of()));

        assertThat(report.topics().get(0).betweenZones()).isCloseTo(HOURS * 0.02 * copies, CENT);
        assertThat(report.total()).isCloseTo(HOURS * 0.02 * (copies + 1), CENT);
    }

    /** Each letter is a rack. The first writer owns the WAL, and ? is a dedicated controller. */
    @ParameterizedTest
    @CsvSource({
        "abc, abc, 1",
        "dabc, abc, 0",
        "ab, aab, 2",
        "a, aaa, 3",
        "a, abc, 1",
        "abc, ???, 1",
        "aa, ???, 3",
        "ab, ab?, 1"
    })
    void theReplicasInTheOwnersZoneFollowFromTheRacks(String writers, String replicas, int expected) {
        List<ReplicaNodes.Node> nodes = IntStream.range(0, 3)
                .mapToObj(id -> new ReplicaNodes.Node(
                        id,
                        ReplicaNodes.Role.BROKER,
                        replicas.charAt(id) == '?' ? null : replicas.substring(id, id + 1)))
                .toList();
        Map<Integer, String> racks = IntStream.range(0, writers.length())
                .boxed()
                .collect(Collectors.toMap(id -> id, id -> writers.substring(id, id + 1)));
        WalPlacement placement = new WalPlacement(
                1,
                nodes.stream().map(node -> WalStore.replica(node.id(), "mark")).toList());

        assertThat(ReplicatedWalCost.replicasInZone(0, placement, new ReplicaNodes(nodes, racks)))
                .isEqualTo(expected);
    }
}
