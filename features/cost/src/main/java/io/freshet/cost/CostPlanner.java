// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import static io.freshet.common.stream.WalPlacement.EXPRESS_STORES;
import static io.freshet.cost.Workload.REMOTE_SHARE;

import io.freshet.cost.CostPlan.Bill;
import io.freshet.cost.CostPlan.Setup;
import io.freshet.objectstore.ListPrices;
import io.freshet.wal.slot.S3WalConfig.Batching;
import java.util.ArrayList;
import java.util.List;

/** Calculates a {@link CostPlan} from list prices. docs/guides/cost.md states the assumptions. */
public final class CostPlanner {
    /** The throughput that a disk's price includes. Each voter of the replicated WAL writes all records. */
    public static final int DISK_MIB_PER_SECOND = 125;

    private static final double MONTH_SECONDS = Costs.MONTH_MS / 1000;
    private static final int REPLICAS = 3;
    private static final double BASE_DISK_GB = 20;
    private static final double KAFKA_DISK_USAGE = 0.8;
    private static final double LOCAL_RETENTION_SECONDS = 3600;

    private final Workload load;
    private final Cloud cloud;
    private final double brokerBytesPerSecond;
    private final double retainedGb;

    private CostPlanner(Workload load, Cloud cloud) {
        this.load = load;
        this.cloud = cloud;
        this.brokerBytesPerSecond = load.bytesPerSecond() / load.brokers();
        this.retainedGb = load.producedGb(load.retentionSeconds());
    }

    public static CostPlan plan(Workload load, Cloud cloud) {
        CostPlanner planner = new CostPlanner(load, cloud);
        List<String> sources = new ArrayList<>(
                List.of(cloud.machineSource, cloud.diskSource, cloud.store().source()));
        List<Setup> setups = new ArrayList<>(planner.kafka());
        setups.addAll(planner.replicatedWal());
        if (cloud == Cloud.AWS) { // ListPrices has no single-zone stores of other clouds
            setups.add(planner.expressWal());
            sources.add(ListPrices.S3_EXPRESS.source());
        }
        setups.addAll(planner.s3Wal());
        return new CostPlan(load, cloud, load.brokers(), "USD", List.copyOf(sources), List.copyOf(setups));
    }

    /** The requests of tiered storage depend on its plugin, so they count as free. */
    private List<Setup> kafka() {
        double crossings = REMOTE_SHARE + REPLICAS - 1;
        double diskPerGb = REPLICAS / KAFKA_DISK_USAGE;
        double localGb = Math.min(retainedGb, load.producedGb(LOCAL_RETENTION_SECONDS));
        return List.of(
                new Setup("Kafka", "consumers", bill(diskPerGb * retainedGb, 0, 0, crossings)),
                new Setup("Kafka, tiered storage", "consumers", bill(diskPerGb * localGb, retainedGb, 0, crossings)));
    }

    private List<Setup> replicatedWal() {
        boolean fits = load.bytesPerSecond() <= (DISK_MIB_PER_SECOND << 20);
        double crossings = REMOTE_SHARE + EXPRESS_STORES - 1;
        PlannedRequests uploads = PlannedRequests.uploads(brokerBytesPerSecond);
        Bill direct = freshetBill(uploads, 0, crossings + REMOTE_SHARE * load.fanOut());
        return List.of(
                new Setup("Replicated WAL (default)", "none", fits ? direct : null),
                new Setup("Replicated WAL", "consumers", fits ? freshetBill(uploads, 0, crossings) : null));
    }

    private Setup expressWal() {
        ListPrices stores = ListPrices.S3_EXPRESS;
        PlannedRequests requests = PlannedRequests.expressWal(brokerBytesPerSecond)
                .plus(PlannedRequests.zoneReaders(brokerBytesPerSecond, Batching.FAST, load.fanOut()));
        int readers = load.fanOut() > 0 ? Workload.ZONES - 1 : 0;
        double transfer =
                load.producedGb(MONTH_SECONDS) * (EXPRESS_STORES * stores.writtenGb() + readers * stores.readGb());
        PlannedRequests uploads = PlannedRequests.expressUploads(brokerBytesPerSecond);
        return new Setup(
                "Express WAL", "consumers", freshetBill(uploads, price(requests, stores) + transfer, REMOTE_SHARE));
    }

    private List<Setup> s3Wal() {
        PlannedRequests direct =
                PlannedRequests.uploads(brokerBytesPerSecond).plus(PlannedRequests.s3Wal(brokerBytesPerSecond));
        PlannedRequests routed = direct.plus(PlannedRequests.relay(brokerBytesPerSecond))
                .plus(PlannedRequests.zoneReaders(brokerBytesPerSecond, Batching.DEFAULT, load.fanOut()));
        return List.of(
                new Setup("S3 WAL", "none", freshetBill(direct, 0, REMOTE_SHARE * (1 + load.fanOut()))),
                new Setup("S3 WAL", "all", freshetBill(routed, 0, 0)));
    }

    private Bill freshetBill(PlannedRequests requests, double walStoreCost, double crossings) {
        PlannedRequests all = requests.plus(PlannedRequests.compaction(brokerBytesPerSecond));
        return bill(0, retainedGb, price(all, cloud.store()) + walStoreCost, crossings);
    }

    private double price(PlannedRequests perBroker, ListPrices store) {
        StorePrices prices = StorePrices.of(store);
        return load.brokers() * MONTH_SECONDS * (prices.writes(perBroker.writes()) + prices.reads(perBroker.reads()));
    }

    /** On average, each produced byte moves to another zone {@code crossings} times. */
    private Bill bill(double diskGb, double storeGb, double requestCost, double crossings) {
        return new Bill(
                Math.round(cloud.machineHour * ListPrices.HOURS_PER_MONTH * load.brokers()),
                Math.round(cloud.diskGbMonth * (diskGb + BASE_DISK_GB * load.brokers())),
                Math.round(cloud.store().storageGbMonth() * storeGb),
                Math.round(requestCost),
                Math.round(cloud.store().betweenZonesGb() * crossings * load.producedGb(MONTH_SECONDS)));
    }
}
