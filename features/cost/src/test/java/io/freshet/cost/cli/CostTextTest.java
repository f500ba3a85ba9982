// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.traffic.ClientsWithoutZone.Client;
import io.freshet.cost.CostReport;
import io.freshet.cost.CostReport.Saving;
import io.freshet.cost.CostReport.TopicCost;
import io.freshet.cost.CostReport.WalStoreCost;
import io.freshet.cost.ExpressEstimate;
import io.freshet.cost.StoreRequests;
import io.freshet.cost.WalOption;
import io.freshet.cost.ZoneReport;
import io.freshet.cost.ZoneReport.Traffic;
import java.util.List;
import org.junit.jupiter.api.Test;

class CostTextTest {
    private static final Saving SHORTER = new Saving(65, "retention.ms=302400000", "records are kept half as long");
    private static final Saving LATER = new Saving(18, "wal.s3.batch.age.max.ms=375", "answers come later");

    private static CostReport report(long seconds, List<Integer> silent) {
        return new CostReport(
                "USD",
                "the list of a test",
                seconds,
                12_345,
                678,
                90,
                245.5,
                54,
                0.001,
                List.of(
                        new TopicCost("orders", 186.5, 130, 56.5, 0, 0, 12, List.of(SHORTER)),
                        new TopicCost("a\u001b[2Jb", 5, 5, 0, 0, 0, 0, List.of())),
                List.of(LATER),
                silent,
                null,
                null,
                null,
                null,
                new CostReport.UndoCost(0, 0, 0));
    }

    @Test
    void topicsFloorAndSavingsStandInOrder() {
        assertThat(CostText.lines(report(7200, List.of()), 1))
                .containsExactly(
                        "245.50 USD per month, estimated from 2 h of usage and the prices of the list of a test",
                        "Object store requests in that period: 12,345 write, 678 read, 90 free",
                        "Not included: machines, disks, and noncurrent versions, which can be a large part of a versioned bucket's bill",
                        "",
                        "topic        a month  storage  requests  old reads  zones",
                        "orders        186.50   130.00     56.50       0.00   0.00",
                        "1 more          5.00",
                        "(WAL floor)    54.00",
                        "(upkeep)       <0.01",
                        "",
                        "Largest possible savings per month:",
                        "  65.00  orders: retention.ms=302400000 (records are kept half as long)",
                        "  18.00  the cluster: wal.s3.batch.age.max.ms=375 (answers come later)",
                        "",
                        "Clients without a zone may add up to 12.00 for cross-zone traffic; see docs/guides/zones.md");
    }

    @Test
    void walStoresAndTheExpressEstimateFollowTheTopics() {
        WalStoreCost stores =
                new WalStoreCost("express", new StoreRequests(540_000, 10_800, 0, 3L << 30, 1 << 20), 452.5);
        ExpressEstimate express = new ExpressEstimate(50, 448.03, 2.35, 0.0096, 0.04, 5.74, true, 893.48);
        CostReport report = new CostReport(
                "USD",
                "a test",
                7200,
                0,
                0,
                0,
                0,
                0,
                0,
                List.of(),
                List.of(),
                List.of(),
                null,
                List.of(stores),
                express,
                List.of(new WalOption("s3", "wal.s3.batch.age.max.ms=50", true, 25, "PUT", 262.8, 0, 1314)),
                null);

        assertThat(CostText.lines(report, 1))
                .endsWith(
                        "WAL stores (included above)  a month   writes   reads  written     read",
                        "express                       452.50  540,000  10,800  3.0 GiB  1.0 MiB",
                        "",
                        "Produce latency and its price for each broker with a steady load, in three zones and without disks:",
                        "  WAL  setting                               average latency  floor a month   ceiling  per GiB",
                        "  s3   wal.s3.batch.age.max.ms=50 (current)  25 ms + PUT             262.80  1,314.00   0.0000",
                        "  The replicated WAL sends one copy across zones, or two with zone readers or wal.replicated.copies=3.",
                        "  Clients that wait for commits or records beside other traffic raise the floor up to the ceiling.",
                        "  If they are the only writers, a fast store can exceed it.",
                        "  For a strict budget, set wal.s3.puts.per.second or wal.express.puts.per.second.",
                        "",
                        "For each broker with a steady load on the express WAL, calculated from prices and settings:",
                        "  The floor is 448.03 per month at 50 slots per second, including 2.35 for more frequent uploads",
                        "  Each GiB adds 0.0096, and Kafka's replication across zones costs 0.0400: the lane is cheaper above 5.7 MiB/s",
                        "  This assumes free transfer to stores in other zones, which is unverified; see docs/guides/cost.md");
    }

    @Test
    void zonesShowWhatCrossedWhatWasSavedAndWhoHasNoZone() {
        ZoneReport zones = new ZoneReport(
                true,
                new Traffic(5 << 20, 1),
                new Traffic(0, 0),
                new Traffic(3L << 30, 400),
                90,
                310,
                91,
                List.of(),
                List.of(new Client("a\u001b[2Jb", "app", "10.0.0.1", 1 << 20)));
        CostReport report = new CostReport(
                "USD", "a test", 7200, 0, 0, 0, 91, 0, 0, List.of(), List.of(), List.of(), zones, null, null, null,
                null);

        assertThat(CostText.lines(report, 9))
                .map(line -> line.replaceAll(" +", " "))
                .containsSubsequence(
                        "(zone routing) 91.00",
                        "zones (routing is on) measured a month",
                        "crossed zones 5.0 MiB 1.00",
                        "avoided by routing 3.0 GiB 400.00",
                        "object store cost of routing 90.00",
                        "net saving 310.00",
                        "a\u241b[2Jb app 10.0.0.1 1.0 MiB");
    }

    @Test
    void deletedDataHasARowWithItsSize() {
        CostReport.UndoCost undo = new CostReport.UndoCost(700L << 30, 300L << 30, 23);
        CostReport report = new CostReport(
                "USD", "a test", 7200, 0, 0, 0, 23, 0, 0, List.of(), List.of(), List.of(), null, null, null, null,
                undo);

        assertThat(CostText.lines(report, 9))
                .map(line -> line.replaceAll(" +", " "))
                .contains("(deleted data, 1,000.0 GiB) 23.00 23.00");
    }

    @Test
    void shortMeasurementsAndSilentBrokersAreReportedAndNamesDoNotSteerTheTerminal() {
        assertThat(CostText.lines(report(60, List.of(2, 3)), 9))
                .contains(
                        "The measurement period is short: check again after an hour of typical traffic",
                        "Not included because they did not respond: brokers [2, 3]")
                .anyMatch(line -> line.startsWith("a\u241b[2Jb "))
                .noneMatch(line -> line.contains("\u001b"));
    }
}
