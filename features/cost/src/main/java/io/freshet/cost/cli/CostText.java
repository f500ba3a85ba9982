// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost.cli;

import static io.freshet.command.output.TextTable.left;
import static io.freshet.command.output.TextTable.right;

import io.freshet.command.output.TextTable;
import io.freshet.cost.CostReport;
import io.freshet.cost.CostReport.Saving;
import io.freshet.cost.CostReport.TopicCost;
import io.freshet.cost.CostReport.UndoCost;
import io.freshet.cost.CostReport.WalStoreCost;
import io.freshet.cost.ExpressEstimate;
import io.freshet.cost.WalOption;
import io.freshet.cost.ZoneReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What {@code freshet cost} prints for people. */
final class CostText {
    private static final int MAX_SAVINGS = 10;
    private static final int HOUR_SECONDS = 3600;
    private static final int MINUTE_SECONDS = 60;

    private CostText() {}

    private record Found(String where, Saving saving) {}

    static List<String> lines(CostReport report, int top) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "%s %s per month, estimated from %s of usage and the prices of %s",
                money(report.total()),
                report.currency(),
                duration(report.measuredSeconds()),
                report.pricesAsOf()));
        if (report.writes() + report.reads() > 0) {
            lines.add(String.format(
                    Locale.ROOT,
                    "Object store requests in that period: %,d write, %,d read, %,d free",
                    report.writes(),
                    report.reads(),
                    report.free()));
        }
        if (report.measuredSeconds() < HOUR_SECONDS) {
            lines.add("The measurement period is short: check again after an hour of typical traffic");
        }
        lines.add(
                "Not included: machines, disks, and noncurrent versions, which can be a large part of a versioned bucket's bill");
        lines.add("");
        lines.addAll(topics(report, top).takeLines());
        ZoneReport zones = report.zones();
        if (zones != null) {
            addZones(lines, zones, top);
        }
        if (report.walStores() != null && !report.walStores().isEmpty()) {
            addWalStores(lines, report.walStores());
        }
        addNotes(lines, report);
        if (report.walOptions() != null) {
            addWalOptions(lines, report.walOptions());
        }
        if (report.express() != null) {
            addExpress(lines, report.express());
        }
        return lines;
    }

    private static void addWalStores(List<String> lines, List<WalStoreCost> stores) {
        TextTable table = new TextTable(
                left("WAL stores (included above)"),
                right("a month"),
                right("writes"),
                right("reads"),
                right("written"),
                right("read"));
        stores.forEach(store -> table.row(
                store.lane(),
                money(store.perMonth()),
                String.format(Locale.ROOT, "%,d", store.requests().writes()),
                String.format(Locale.ROOT, "%,d", store.requests().reads()),
                size(store.requests().writtenBytes()),
                size(store.requests().readBytes())));
        lines.add("");
        lines.addAll(table.takeLines());
    }

    private static void addWalOptions(List<String> lines, List<WalOption> options) {
        TextTable table = new TextTable(
                left("WAL"),
                left("setting"),
                left("average latency"),
                right("floor a month"),
                right("ceiling"),
                right("per GiB"));
        options.forEach(option -> table.row(
                option.lane(),
                option.setting() + (option.isCurrent() ? " (current)" : ""),
                String.format(Locale.ROOT, "%.0f ms + %s", option.lingerMs(), option.write()),
                money(option.floor()),
                option.ceiling() < option.floor() ? "-" : money(option.ceiling()),
                String.format(Locale.ROOT, "%.4f", option.perGb())));
        lines.add("");
        lines.add(
                "Produce latency and its price for each broker with a steady load, in three zones and without disks:");
        table.takeLines().forEach(line -> lines.add("  " + line));
        lines.add(
                "  The replicated WAL sends one copy across zones, or two with zone readers or wal.replicated.copies=3.");
        lines.add("  Clients that wait for commits or records beside other traffic raise the floor up to the ceiling.");
        lines.add("  If they are the only writers, a fast store can exceed it.");
        lines.add("  For a strict budget, set wal.s3.puts.per.second or wal.express.puts.per.second.");
    }

    private static void addExpress(List<String> lines, ExpressEstimate express) {
        lines.add("");
        lines.add("For each broker with a steady load on the express WAL, calculated from prices and settings:");
        lines.add(String.format(
                Locale.ROOT,
                "  The floor is %s per month at %.0f slots per second, including %s for more frequent uploads",
                money(express.floor()),
                express.slotsPerSecond(),
                money(express.uploads())));
        lines.add(String.format(
                Locale.ROOT,
                "  Each GiB adds %.4f, and Kafka's replication across zones costs %.4f: the lane is %s",
                express.perGb(),
                express.replicationPerGb(),
                express.breakEvenMibPerSecond() == null
                        ? "never cheaper"
                        : String.format(Locale.ROOT, "cheaper above %.1f MiB/s", express.breakEvenMibPerSecond())));
        if (express.assumesFreeTransfer()) {
            lines.add(
                    "  This assumes free transfer to stores in other zones, which is unverified; see docs/guides/cost.md");
        }
    }

    private static void addZones(List<String> lines, ZoneReport zones, int top) {
        lines.add("");
        TextTable table = new TextTable(
                left("zones (routing is " + (zones.isRouting() ? "on" : "off") + ")"),
                right("measured"),
                right("a month"));
        table.row(
                "crossed zones",
                size(zones.crossed().bytes()),
                money(zones.crossed().perMonth()));
        if (zones.isRouting() || zones.avoided().bytes() > 0) {
            table.row(
                    "avoided by routing",
                    size(zones.avoided().bytes()),
                    money(zones.avoided().perMonth()));
            table.row("object store cost of routing", "", money(zones.storeCost()));
            table.row("net saving", "", money(zones.saved()));
        }
        lines.addAll(table.takeLines());
        if (!zones.clientsWithoutZone().isEmpty() && top > 0) {
            lines.add("");
            TextTable clients =
                    new TextTable(left("client without a zone"), left("user"), left("address"), right("records"));
            zones.clientsWithoutZone().stream()
                    .limit(top)
                    .forEach(client ->
                            clients.row(client.clientId(), client.user(), client.address(), size(client.bytes())));
            lines.addAll(clients.takeLines());
        }
    }

    private static String size(long bytes) {
        return bytes < 1 << 30
                ? String.format(Locale.ROOT, "%,.1f MiB", bytes / (double) (1 << 20))
                : String.format(Locale.ROOT, "%,.1f GiB", bytes / (double) (1 << 30));
    }

    private static void addNotes(List<String> lines, CostReport report) {
        List<Found> savings = Stream.concat(
                        report.savings().stream().map(saving -> new Found("the cluster", saving)),
                        report.topics().stream()
                                .flatMap(topic ->
                                        topic.savings().stream().map(saving -> new Found(topic.topic(), saving))))
                .sorted(Comparator.comparingDouble((Found found) -> found.saving.perMonth())
                        .reversed())
                .limit(MAX_SAVINGS)
                .toList();
        if (!savings.isEmpty()) {
            lines.add("");
            lines.add("Largest possible savings per month:");
            TextTable table = new TextTable(right(""), left(""));
            savings.forEach(found -> table.row(
                    money(found.saving.perMonth()),
                    found.where + ": " + found.saving.change() + " (" + found.saving.effect() + ")"));
            table.takeLines().forEach(line -> lines.add("  " + line));
        }
        double unknown =
                report.topics().stream().mapToDouble(TopicCost::unknownZones).sum();
        if (unknown > 0) {
            lines.add("");
            lines.add("Clients without a zone may add up to " + money(unknown)
                    + " for cross-zone traffic; see docs/guides/zones.md");
        }
        if (!report.silentBrokers().isEmpty()) {
            lines.add("");
            lines.add("Not included because they did not respond: brokers " + report.silentBrokers());
        }
    }

    private static TextTable topics(CostReport report, int top) {
        TextTable table = new TextTable(
                left("topic"),
                right("a month"),
                right("storage"),
                right("requests"),
                right("old reads"),
                right("zones"));
        report.topics().stream()
                .limit(top)
                .forEach(topic -> table.row(
                        topic.topic(),
                        money(topic.total()),
                        money(topic.storage()),
                        money(topic.requests()),
                        money(topic.oldReads()),
                        money(topic.betweenZones())));
        List<TopicCost> rest = report.topics().stream().skip(top).toList();
        if (!rest.isEmpty()) {
            table.row(
                    rest.size() + " more",
                    money(rest.stream().mapToDouble(TopicCost::total).sum()));
        }
        table.row("(WAL floor)", money(report.floor()));
        table.row("(upkeep)", money(report.upkeep()));
        UndoCost undo = report.undo();
        if (undo != null && undo.topicBytes() + undo.recordBytes() > 0) {
            table.row(
                    "(deleted data, " + size(undo.topicBytes() + undo.recordBytes()) + ")",
                    money(undo.perMonth()),
                    money(undo.perMonth()));
        }
        ZoneReport zones = report.zones();
        if (zones != null && zones.unattributed() > 0) {
            table.row("(zone routing)", money(zones.unattributed()));
        }
        return table;
    }

    private static String money(double amount) {
        return amount > 0 && amount < 0.01 ? "<0.01" : String.format(Locale.ROOT, "%,.2f", amount);
    }

    private static String duration(long seconds) {
        return seconds < HOUR_SECONDS ? Math.max(1, seconds / MINUTE_SECONDS) + " min" : seconds / HOUR_SECONDS + " h";
    }
}
