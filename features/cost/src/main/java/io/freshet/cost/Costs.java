// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import static io.freshet.common.stream.WalPlacement.EXPRESS_STORES;

import io.freshet.broker.config.WalKeys;
import io.freshet.broker.undo.UndoReport;
import io.freshet.cost.BrokerUsage.TopicUsage;
import io.freshet.cost.CostReport.Saving;
import io.freshet.cost.CostReport.TopicCost;
import io.freshet.cost.CostReport.UndoCost;
import io.freshet.cost.CostReport.WalStoreCost;
import io.freshet.objectstore.ListPrices;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns what brokers measured into money. Storage and traffic between zones belong to a topic exactly. Requests carry many topics at once,
 * so each has the share of its bytes; slots that an s3 WAL lane wrote because of their age and not because they were full are
 * the floor, which would make small topics look dear.
 */
public final class Costs {
    static final double MONTH_MS = ListPrices.HOURS_PER_MONTH * 3_600_000.0;
    static final double GB = 1L << 30;
    private static final double HALF = 0.5;
    private static final double OLDER_SLOTS = 1.5;
    /** Less is not worth a line. */
    private static final double MIN_SAVING = 0.01;

    private final CostPrices prices;
    private final Map<String, Sum> topics = new TreeMap<>();
    private final ZoneCosts zones;
    private long writes;
    private long reads;
    private long free;
    private double maintenance;
    private final Map<String, Floor> floors = new TreeMap<>();
    private final Map<String, WalStoreCost> walStores = new TreeMap<>();

    private Costs(CostPrices prices) {
        this.prices = prices;
        this.zones = new ZoneCosts(prices);
    }

    /** One topic over all brokers, a month. */
    private static final class Sum {
        private double keptGb;
        private double oldGb;
        private double requests;
        private double oldReads;
        private double otherZonesGb;
        private double walCopies;
        private double unknownZonesGb;
        private double savedByZstdGb;
        private long retentionMs = -1;
    }

    /** The monthly cost of the slots that one lane writes before they are full, and the part of it that a strict budget allows. */
    private record Floor(double perMonth, double budgeted, int slotAgeMs) {
        Floor plus(Floor other) {
            return new Floor(
                    perMonth + other.perMonth, budgeted + other.budgeted, Math.max(slotAgeMs, other.slotAgeMs));
        }
    }

    /** @param silentBrokers those whose use is not known */
    public static CostReport of(
            Collection<BrokerUsage> brokers,
            CostPrices prices,
            List<Integer> silentBrokers,
            @Nullable ExpressEstimate express,
            List<WalOption> walOptions,
            UndoReport kept) {
        Costs costs = new Costs(prices);
        brokers.forEach(costs::add);
        long measuredMs =
                brokers.stream().mapToLong(BrokerUsage::measuredMs).min().orElse(0);
        return costs.report(measuredMs / 1000, silentBrokers, express, walOptions, UndoCost.of(kept, prices));
    }

    private void add(BrokerUsage use) {
        double perMonth = use.measuredMs() <= 0 ? 0 : MONTH_MS / use.measuredMs();
        long bytesIn = use.topics().stream().mapToLong(TopicUsage::bytesIn).sum();
        long oldBytesOut =
                use.topics().stream().mapToLong(TopicUsage::oldBytesOut).sum();
        long agedSlots = Math.max(0, use.slots() - use.fullSlots());
        ZoneUsage zoneUse = use.zones();
        long topicWrites = Math.max(0, use.writes() - agedSlots - (zoneUse == null ? 0 : zoneUse.writes()));
        long topicReads = Math.max(0, use.reads() - (zoneUse == null ? 0 : zoneUse.reads()));
        if (zoneUse != null) {
            zones.add(zoneUse, perMonth);
        }
        double writing = perMonth
                * (topicWrites * prices.thousandWrites() / 1000 + use.writtenBytes() / GB * prices.writtenGb());
        double reading =
                perMonth * (topicReads * prices.thousandReads() / 1000 + use.readBytes() / GB * prices.readGb());
        writes += use.writes();
        reads += use.reads();
        free += use.free();
        addFloor(
                WalKeys.S3,
                perMonth * prices.regional().writes((double) agedSlots),
                prices.regional().writes(1),
                use.slotAgeMs());
        maintenance += (bytesIn == 0 ? writing : 0) + (oldBytesOut == 0 ? reading : 0);
        for (TopicUsage topic : use.topics()) {
            Sum sum = topics.computeIfAbsent(topic.topic(), name -> new Sum());
            sum.keptGb += topic.keptBytes() / GB;
            sum.oldGb += topic.oldBytes() / GB;
            sum.savedByZstdGb += topic.keptBytes() / GB * (1 - topic.compressedShare());
            sum.requests += bytesIn == 0 ? 0 : writing * topic.bytesIn() / bytesIn;
            sum.oldReads += oldBytesOut == 0 ? 0 : reading * topic.oldBytesOut() / oldBytesOut;
            sum.otherZonesGb += perMonth * (topic.otherZoneBytesOut() + topic.otherZoneBytesIn()) / GB;
            sum.unknownZonesGb += perMonth * topic.unknownZoneBytes() / GB;
            sum.retentionMs = Math.max(sum.retentionMs, topic.retentionMs());
        }
        if (use.wals() != null) {
            use.wals().forEach(wal -> addWal(use, wal, perMonth));
        }
    }

    private void addFloor(String lane, double perMonth, double slotPrice, int slotAgeMs) {
        if (perMonth > 0) {
            double budgeted = Math.min(perMonth, slotPrice * MONTH_MS / slotAgeMs);
            floors.merge(lane, new Floor(perMonth, budgeted, slotAgeMs), Floor::plus);
        }
    }

    /** Writes beyond the floor belong to the lane's topics. Nearly all reads are those of the zone reader, if it is active. */
    private void addWal(BrokerUsage use, WalUsage wal, double perMonth) {
        StorePrices store = prices.ofWal(wal.isSingleZone());
        StoreRequests requests = wal.requests();
        long agedWrites = Math.min(wal.agedWrites(), requests.writes());
        double ofAge = perMonth * store.writes((double) agedWrites);
        double writing = perMonth
                * (store.writes((double) (requests.writes() - agedWrites))
                        + requests.writtenBytes() / GB * store.averageWrittenGb());
        double reading =
                perMonth * (store.reads((double) requests.reads()) + requests.readBytes() / GB * store.readGb());
        double copies = perMonth * wal.otherZoneBytes() / GB * prices.betweenZonesGb();
        StoreRequests billed = requests.plus(new StoreRequests(0, 0, 0, wal.otherZoneBytes(), 0));
        walStores.merge(
                wal.lane(),
                new WalStoreCost(wal.lane(), billed, ofAge + writing + reading + copies),
                WalStoreCost::plus);
        addFloor(wal.lane(), ofAge, store.writes(wal.lane().equals(WalKeys.S3) ? 1 : EXPRESS_STORES), wal.slotAgeMs());
        Set<String> names = Set.copyOf(wal.topics());
        List<TopicUsage> writers = use.topics().stream()
                .filter(topic -> topic.bytesIn() > 0 && names.contains(topic.topic()))
                .toList();
        long bytesIn = writers.stream().mapToLong(TopicUsage::bytesIn).sum();
        for (TopicUsage topic : writers) {
            Sum sum = topics.computeIfAbsent(topic.topic(), name -> new Sum());
            sum.requests += writing * topic.bytesIn() / bytesIn;
            sum.walCopies += copies * topic.bytesIn() / bytesIn;
        }
        maintenance += writers.isEmpty() ? writing + copies : 0;
        if (use.zones() != null && use.zones().proxiedOut() > 0) {
            zones.addWalReads(reading);
        } else {
            maintenance += reading;
        }
    }

    private CostReport report(
            long measuredSeconds,
            List<Integer> silentBrokers,
            @Nullable ExpressEstimate express,
            List<WalOption> walOptions,
            UndoCost undo) {
        double floor = floors.values().stream().mapToDouble(Floor::perMonth).sum();
        List<TopicCost> all = new ArrayList<>();
        topics.forEach((name, sum) -> all.add(cost(name, sum)));
        all.sort(Comparator.comparingDouble(TopicCost::total).reversed().thenComparing(TopicCost::topic));
        ZoneReport zoneReport = zones.report(topics.values().stream()
                .mapToDouble(sum -> sum.otherZonesGb * prices.betweenZonesGb())
                .sum());
        double total = floor
                + maintenance
                + undo.perMonth()
                + all.stream().mapToDouble(TopicCost::total).sum()
                + (zoneReport == null ? 0 : zoneReport.unattributed());
        return new CostReport(
                prices.currency(),
                prices.asOf(),
                measuredSeconds,
                writes,
                reads,
                free,
                total,
                floor,
                maintenance,
                all,
                clusterSavings(zoneReport),
                List.copyOf(silentBrokers),
                zoneReport,
                List.copyOf(walStores.values()),
                express,
                walOptions,
                undo);
    }

    private TopicCost cost(String name, Sum sum) {
        double storage = sum.keptGb * prices.storageGbMonth();
        double betweenZones = sum.otherZonesGb * prices.betweenZonesGb() + sum.walCopies;
        List<Saving> savings = new ArrayList<>();
        if (sum.retentionMs > 0) {
            add(
                    savings,
                    sum.oldGb * prices.storageGbMonth(),
                    "retention.ms=" + (long) (sum.retentionMs * HALF),
                    "Records are retained half as long");
        }
        add(
                savings,
                sum.savedByZstdGb * prices.storageGbMonth(),
                "compression.type=zstd",
                "Producers that compress with zstd also send fewer bytes; brokers use CPU to "
                        + "compress for the other producers");
        savings.sort(Comparator.comparingDouble(Saving::perMonth).reversed());
        return new TopicCost(
                name,
                storage + sum.requests + sum.oldReads + betweenZones,
                storage,
                sum.requests,
                sum.oldReads,
                betweenZones,
                sum.unknownZonesGb * prices.betweenZonesGb(),
                List.copyOf(savings));
    }

    private List<Saving> clusterSavings(@Nullable ZoneReport zoneReport) {
        List<Saving> savings = new ArrayList<>();
        floors.forEach((lane, floor) -> {
            int laterMs = (int) Math.ceil(floor.slotAgeMs * OLDER_SLOTS);
            add(
                    savings,
                    floor.perMonth - floor.budgeted / OLDER_SLOTS,
                    String.format(
                            Locale.ROOT,
                            "wal.%1$s.batch.age.max.ms=%2$d and wal.%1$s.puts.per.second=%3$.1f",
                            lane,
                            laterMs,
                            1000.0 / laterMs),
                    "Produce latency on the " + (lane.equals(WalKeys.S3) ? "S3" : lane) + " WAL increases by up to "
                            + (laterMs - floor.slotAgeMs) + " ms, and by up to " + laterMs
                            + " ms for commits and producers that wait");
        });
        if (zoneReport != null && !zoneReport.isRouting()) {
            add(
                    savings,
                    zoneReport.crossed().perMonth(),
                    "zone.routing=on",
                    (walStores.containsKey(ReplicatedWalCost.NAME)
                                    ? "Object store requests and the third copy of the replicated WAL can use up all of this amount"
                                    : "Object store requests use up part of this amount")
                            + ", and clients of leaders in other zones get higher latency");
        }
        savings.sort(Comparator.comparingDouble(Saving::perMonth).reversed());
        return savings;
    }

    private static void add(List<Saving> savings, double perMonth, String change, String effect) {
        if (perMonth >= MIN_SAVING) {
            savings.add(new Saving(perMonth, change, effect));
        }
    }
}
