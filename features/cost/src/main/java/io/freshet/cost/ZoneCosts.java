// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.broker.traffic.ClientsWithoutZone.Client;
import io.freshet.cost.ZoneReport.PathCost;
import io.freshet.cost.ZoneReport.Traffic;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Adds up and prices the {@link ZoneUsage} of brokers. */
final class ZoneCosts {
    static final int MAX_CLIENTS = 50;

    private static final double GB = 1L << 30;

    private final CostPrices prices;
    private final Map<ZoneUsage.Path, Traffic> paths = new HashMap<>();
    private final Map<Identity, Long> clients = new HashMap<>();
    private Traffic avoided = Traffic.NONE;
    private double requests;
    private double transfer;
    private boolean hasZones;
    private boolean isRouting;

    private record Identity(String clientId, String user, String address) {}

    ZoneCosts(CostPrices prices) {
        this.prices = prices;
    }

    /** @param perMonth how many of the broker's measured periods are a month */
    void add(ZoneUsage use, double perMonth) {
        hasZones = true;
        isRouting |= use.isRouting();
        use.crossings()
                .forEach(crossing -> paths.merge(crossing.path(), priced(crossing.bytes(), perMonth), Traffic::plus));
        use.clientsWithoutZone()
                .forEach(client -> clients.merge(
                        new Identity(client.clientId(), client.user(), client.address()), client.bytes(), Long::sum));
        long avoidedIn = use.proxiedIn() - use.bytesOf("relay");
        long avoidedOut = use.proxiedOut() - use.bytesOf("tail");
        avoided = avoided.plus(priced(avoidedIn + avoidedOut, perMonth));
        requests += perMonth * (use.writes() * prices.thousandWrites() + use.reads() * prices.thousandReads()) / 1000;
        // An upper bound for reads, because the consumers of a zone share them.
        transfer += perMonth
                * (avoidedIn * (prices.writtenGb() + prices.readGb()) + Math.max(0, avoidedOut) * prices.readGb())
                / GB;
    }

    /** Adds the monthly cost of the slots that a zone reader reads from WAL stores. */
    void addWalReads(double amount) {
        requests += amount;
    }

    private Traffic priced(long bytes, double perMonth) {
        return new Traffic(bytes, perMonth * bytes / GB * prices.betweenZonesGb());
    }

    /**
     * Null if no broker has a rack.
     *
     * @param ofTopics the cost of traffic between zones that the report attributes to topics
     */
    @Nullable
    ZoneReport report(double ofTopics) {
        if (!hasZones) {
            return null;
        }
        Traffic crossed = sum(false);
        return new ZoneReport(
                isRouting,
                crossed,
                sum(true),
                new Traffic(Math.max(0, avoided.bytes()), Math.max(0, avoided.perMonth())),
                requests + transfer,
                avoided.perMonth() - requests - transfer,
                Math.max(0, crossed.perMonth() - ofTopics) + requests,
                paths.entrySet().stream()
                        .map(path -> new PathCost(
                                path.getKey().kind(),
                                path.getKey().from(),
                                path.getKey().to(),
                                path.getValue().bytes(),
                                path.getValue().perMonth()))
                        .sorted(Comparator.comparingLong(PathCost::bytes).reversed())
                        .toList(),
                clients.entrySet().stream()
                        .map(client -> new Client(
                                client.getKey().clientId,
                                client.getKey().user,
                                client.getKey().address,
                                client.getValue()))
                        .sorted(Comparator.comparingLong(Client::bytes).reversed())
                        .limit(MAX_CLIENTS)
                        .toList());
    }

    private Traffic sum(boolean isUnknown) {
        return paths.entrySet().stream()
                .filter(path -> path.getKey().isUnknown() == isUnknown)
                .map(Map.Entry::getValue)
                .reduce(Traffic.NONE, Traffic::plus);
    }
}
