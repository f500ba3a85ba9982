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
import java.util.Locale;

/** Calculates a {@link CostPlan} from list prices. docs/guides/cost.md states the assumptions. */
public final class CostPlanner {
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
        // Scripts may rely on the positions in the JSON, so new setups are added at the end.
        List<Setup> setups = new ArrayList<>(planner.kafka(LocalClients.CONSUMERS));
        setups.add(planner.replicatedWal(LocalClients.NONE));
        setups.add(planner.replicatedWal(LocalClients.CONSUMERS));
        if (cloud == Cloud.AWS) { // ListPrices has no single-zone stores of other clouds
            setups.add(planner.expressWal());
            sources.add(ListPrices.S3_EXPRESS.source());
        }
        setups.add(planner.s3Wal(LocalClients.NONE));
        setups.add(planner.s3Wal(LocalClients.ALL));
        setups.addAll(planner.kafka(LocalClients.NONE));
        setups.addAll(planner.kafka(LocalClients.ALL));
        setups.add(planner.replicatedWal(LocalClients.ALL));
        return new CostPlan(load, cloud, load.brokers(), "USD", List.copyOf(sources), List.copyOf(setups));
    }

    /** The clients that use only brokers of their own zone. */
    private enum LocalClients {
        NONE,
        CONSUMERS,
        ALL
    }

    private double clientCrossings(LocalClients local) {
        return REMOTE_SHARE * ((local == LocalClients.ALL ? 0 : 1) + (local == LocalClients.NONE ? load.fanOut() : 0));
    }

    private List<Setup> kafka(LocalClients local) {
        return List.of(
                setup("Kafka", local, kafkaBill(local, retainedGb, 0)),
                setup("Kafka, tiered storage", local, tieredKafkaBill(local)));
    }

    /** The requests of tiered storage depend on its plugin, so they count as free. */
    private Bill tieredKafkaBill(LocalClients local) {
        return kafkaBill(local, Math.min(retainedGb, load.producedGb(LOCAL_RETENTION_SECONDS)), retainedGb);
    }

    private Bill kafkaBill(LocalClients local, double localGb, double storeGb) {
        return bill(REPLICAS / KAFKA_DISK_USAGE * localGb, storeGb, 0, clientCrossings(local) + REPLICAS - 1);
    }

    /**
     * Local producers choose partitions as they do on Kafka, and need no relay. The brokers' own disks hold the replicas, and write at most
     * three times the 40 MiB/s of a broker, which their price includes.
     */
    private Setup replicatedWal(LocalClients local) {
        boolean hasZoneReaders = local != LocalClients.NONE && load.fanOut() > 0;
        double crossings = clientCrossings(local) + ReplicatedWalCost.remoteCopies(hasZoneReaders);
        return setup(
                local == LocalClients.NONE ? "Replicated WAL (default)" : "Replicated WAL",
                local,
                freshetBill(PlannedRequests.uploads(brokerBytesPerSecond), 0, crossings));
    }

    private Setup expressWal() {
        ListPrices stores = ListPrices.S3_EXPRESS;
        PlannedRequests requests = PlannedRequests.expressWal(brokerBytesPerSecond)
                .plus(PlannedRequests.zoneReaders(brokerBytesPerSecond, Batching.FAST, load.fanOut()));
        int readers = load.fanOut() > 0 ? Workload.ZONES - 1 : 0;
        double transfer =
                load.producedGb(MONTH_SECONDS) * (EXPRESS_STORES * stores.writtenGb() + readers * stores.readGb());
        PlannedRequests uploads = PlannedRequests.expressUploads(brokerBytesPerSecond);
        Bill bill = freshetBill(uploads, price(requests, stores) + transfer, clientCrossings(LocalClients.CONSUMERS));
        return setup("Express WAL", LocalClients.CONSUMERS, bill);
    }

    private Setup s3Wal(LocalClients local) {
        PlannedRequests requests =
                PlannedRequests.uploads(brokerBytesPerSecond).plus(PlannedRequests.s3Wal(brokerBytesPerSecond));
        if (local == LocalClients.ALL) {
            requests = requests.plus(PlannedRequests.relay(brokerBytesPerSecond))
                    .plus(PlannedRequests.zoneReaders(brokerBytesPerSecond, Batching.DEFAULT, load.fanOut()));
        }
        return setup("S3 WAL", local, freshetBill(requests, 0, clientCrossings(local)));
    }

    private Setup setup(String name, LocalClients local, Bill bill) {
        long percent = Math.round(100.0 * bill.total() / tieredKafkaBill(local).total());
        return new Setup(name, local.name().toLowerCase(Locale.ROOT), bill, percent);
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
