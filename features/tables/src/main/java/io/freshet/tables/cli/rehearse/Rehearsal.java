// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import io.freshet.command.rehearsal.ClusterAdmin;
import io.freshet.command.rehearsal.Outcome;
import io.freshet.command.rehearsal.Waiter;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.schemas.api.RegistryTransport;
import io.freshet.tables.cli.ClusterIndexes;
import io.freshet.tables.engine.TableSnapshot;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.rehearsal.OtherEngine;
import io.freshet.tables.engine.verify.IndexCheck;
import io.freshet.tables.engine.verify.TableReport;
import io.freshet.tables.engine.verify.TableReport.IndexReport;
import io.freshet.tables.engine.verify.TableReport.PartitionReport;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.ToLongFunction;

/** The steps of a rehearsal, each of which reports its observations. They run sequentially while records are being produced. */
final class Rehearsal {
    private static final int BAD_RECORDS = 5;
    private static final int MIN_SNAPSHOTS = 6;
    private static final int COMPACTIONS = 5;
    private static final int ABORTS = 3;
    private static final double SECONDS_PER_MONTH = 730 * 3600;
    private static final int SLOW_LAG_MS = 5_000;
    private static final String COLUMN = "rehearsed";

    private final RehearsalCopy copy;
    private final ClusterAdmin admin;
    private final OtherEngine engine;
    private final CopyWriter writer;
    private final Waiter waiter;

    /** What the steps work with; all of it is the caller's. */
    Rehearsal(RehearsalCopy copy, ClusterAdmin admin, OtherEngine engine, CopyWriter writer, Waiter waiter) {
        this.copy = copy;
        this.admin = admin;
        this.engine = engine;
        this.writer = writer;
        this.waiter = waiter;
    }

    /** Rows and everything else that was counted, by partition. */
    private long sum(ToLongFunction<PartitionProgress> what) {
        return engine.progress().values().stream().mapToLong(what).sum();
    }

    private long rows() {
        return sum(PartitionProgress::rows);
    }

    /** Waits until all that is in the topic now is in the table, too. */
    String awaitNow() {
        Map<Integer, Long> ends = ends();
        double seconds = waiter.await("the table has not caught up", () -> isUpTo(ends, engine.progress()));
        return Waiter.seconds(seconds);
    }

    static boolean isUpTo(Map<Integer, Long> ends, Map<Integer, PartitionProgress> progress) {
        return ends.entrySet().stream().allMatch(end -> {
            PartitionProgress one = progress.get(end.getKey());
            return end.getValue() == 0 || (one != null && one.next() >= end.getValue());
        });
    }

    String publish() {
        awaitNewRecord(); // this one also waits for the table to be made
        double worst = 0;
        for (int i = 0; i < 3; i++) {
            worst = Math.max(worst, awaitNewRecord());
        }
        return "new records were published within " + Waiter.seconds(worst) + " (maximum of 3 attempts); " + rows()
                + " rows so far";
    }

    /** Waits until a record comes; returns the seconds from then until it is in the table. */
    private double awaitNewRecord() {
        Map<Integer, Long> before = ends();
        waiter.await("no new records have arrived", () -> !ends().equals(before));
        Map<Integer, Long> ends = ends();
        return waiter.await("new records have not been published", () -> isUpTo(ends, engine.progress()));
    }

    private Map<Integer, Long> ends() {
        return admin.ends(copy.topic(), copy.partitions());
    }

    String pause() {
        copy.pause(admin);
        waiter.await("the table is still growing", () -> {
            long before = rows();
            waiter.sleep(3L * RehearsalCopy.LAG_MS);
            return rows() == before;
        });
        long rows = rows();
        long written = writer.written();
        waiter.await("no new records have arrived", () -> writer.written() > written + 500);
        if (rows() != rows) {
            throw Outcome.failed("the table grew from " + rows + " to " + rows() + " rows while it was paused");
        }
        copy.resume(admin);
        return "stayed at " + rows + " rows while " + (writer.written() - written) + " records arrived; caught up "
                + awaitNow() + " after resuming";
    }

    String move() {
        List<Integer> brokers = admin.brokers();
        int from = admin.leader(copy.topic());
        Optional<Integer> to = brokers.stream().filter(id -> id != from).findFirst();
        if (to.isEmpty()) {
            throw Outcome.leftOut("the cluster has only one broker");
        }
        long rejected = writer.rejected();
        double there = moveTo(to.get());
        String after = awaitNow();
        double back = moveTo(from);
        return "broker " + to.get() + " took over from " + from + " in " + Waiter.seconds(there)
                + ", the table caught up "
                + after + " later; moved back in " + Waiter.seconds(back) + " and caught up " + awaitNow()
                + " later; "
                + (writer.rejected() - rejected)
                + " records rejected";
    }

    /** @param beforeKill gets the ID of the broker */
    String kill(BrokerKiller killer, IntConsumer beforeKill) {
        int spared = killer.spared();
        int leader = admin.leader(copy.topic());
        if (leader == spared) {
            leader = admin.brokers().stream()
                    .filter(id -> id != spared)
                    .findFirst()
                    .orElseThrow(() -> Outcome.leftOut("the cluster has only one broker"));
            moveTo(leader);
        }
        int victim = leader;
        beforeKill.accept(victim);
        long rejected = writer.rejected();
        killer.kill(victim);
        AtomicInteger successor = new AtomicInteger();
        double seconds = waiter.await("no broker has taken over from the killed broker " + victim, () -> {
            int now = admin.leader(copy.topic());
            successor.set(now);
            return now >= 0 && now != victim;
        });
        return "broker " + victim + " was killed, and broker " + successor.get() + " took over "
                + Waiter.seconds(seconds) + " after the command exited; the table caught up " + awaitNow()
                + " later; " + (writer.rejected() - rejected) + " records rejected";
    }

    /** What the table would cost at the pace of the original, beside the room that its rows take. */
    String cost(long lagMs) {
        OtherEngine.Written written = engine.written();
        if (written.commits() == 0) {
            throw Outcome.failed("there are no commits");
        }
        double objects = (double) written.objects() / written.commits();
        double perMonth = SECONDS_PER_MONTH * 1000 / Math.max(lagMs, 1);
        String measured = String.format(
                Locale.ROOT,
                "%d commits wrote %d objects (%.1f per commit) and %.1f MB of rows",
                written.commits(),
                written.objects(),
                objects,
                written.bytes() / 1e6);
        return measured
                + admin.brokerSetting("cost.price.thousand.writes")
                        .map(price -> String.format(
                                Locale.ROOT,
                                "; with table.lag.ms=%d requests cost up to %.2f %s per month",
                                lagMs,
                                perMonth * objects / 1000 * Double.parseDouble(price),
                                admin.brokerSetting("cost.price.currency").orElse("")))
                        .orElse("");
    }

    double moveTo(int broker) {
        return admin.move(copy.topic(), copy.partitions(), broker, waiter);
    }

    String evolve() {
        try {
            engine.addColumn(COLUMN);
        } catch (FreshetException e) {
            if (e.kind() == ErrorKind.DENIED) {
                throw Outcome.leftOut(e.getMessage() + "");
            }
            throw e;
        }
        String first = "another engine added the column " + COLUMN + "; the table caught up " + awaitNow() + " later";
        if (!copy.isJson()) {
            return first;
        }
        String field = COLUMN + "_field";
        writer.write(("{\"" + field + "\": \"x\"}").getBytes(StandardCharsets.UTF_8));
        double seconds = waiter.await("the new field has not become a column", () -> engine.hasColumn(field));
        return first + "; the new field " + field + " became a column after " + Waiter.seconds(seconds);
    }

    String sendBadRecords() {
        byte[] bad = copy.badValue()
                .orElseThrow(() -> Outcome.leftOut("every record is valid in the format " + copy.format()));
        long before = sum(PartitionProgress::deadLetters);
        for (int i = 0; i < BAD_RECORDS; i++) {
            writer.write(bad);
        }
        awaitNow();
        long letters = sum(PartitionProgress::deadLetters) - before;
        if (letters < BAD_RECORDS) {
            throw Outcome.failed(BAD_RECORDS + " invalid records produced " + letters + " dead letters");
        }
        return BAD_RECORDS + " invalid records became dead letters, and the other records became rows";
    }

    /** Slows publishing down, so that another writer can commit in between. */
    String compact() {
        waiter.await("there are no commits", () -> engine.snapshots().size() >= MIN_SNAPSHOTS);
        copy.setLag(admin, SLOW_LAG_MS);
        long rows = rows();
        int before = 0;
        int after = 0;
        for (int i = 0; i < COMPACTIONS && before == 0; i++) {
            TableMaintenance.Done done = engine.compact();
            before += done.filesBefore();
            after += done.filesAfter();
            awaitNow();
        }
        copy.setLag(admin, RehearsalCopy.LAG_MS);
        if (before == 0) {
            throw Outcome.failed(
                    "no file was rewritten: the publisher committed first in all " + COMPACTIONS + " attempts");
        }
        return "compacted " + before + " files into " + after + " while " + (rows() - rows) + " rows were added";
    }

    String rollBack() {
        List<TableSnapshot> known = engine.snapshots();
        TableSnapshot target = known.get(known.size() / 2);
        long rows = rows();
        engine.rollBack(target.id());
        String seconds = awaitNow();
        if (rows() < rows) {
            throw Outcome.failed("the row count dropped from " + rows + " to " + rows());
        }
        return "rolled back to offsets " + new TreeMap<>(target.nextOffsets())
                + " and republished all later records; caught up after " + seconds;
    }

    String backfill(TableCommands commands) {
        TableCommands.Result done = commands.run("backfill", "--from", "100");
        if (done.code() != 0) {
            throw Outcome.failed("freshet table backfill failed: " + done.error());
        }
        return done.json().path("rows") + " rows, starting at offset 100, replaced "
                + done.json().path("replaced") + " old rows";
    }

    /** While it runs, if it does not end before. */
    String abortBackfill(TableCommands commands) {
        for (int attempt = 0; attempt < ABORTS; attempt++) {
            CompletableFuture<TableCommands.Result> backfill = new CompletableFuture<>();
            Threads.newThread("rehearsal-backfill", () -> {
                        try {
                            backfill.complete(commands.run("backfill"));
                        } catch (RuntimeException e) {
                            backfill.completeExceptionally(e);
                        }
                    })
                    .start();
            boolean isAborted = false;
            while (!isAborted && !backfill.isDone()) {
                isAborted = commands.run("backfill", "--abort")
                        .json()
                        .path("aborted")
                        .asBoolean();
            }
            waiter.await("the backfill has not finished", backfill::isDone);
            if (isAborted
                    && !backfill.isCompletedExceptionally()
                    && backfill.join().code() != 0) {
                return "a running backfill was aborted and changed nothing";
            }
        }
        throw Outcome.leftOut("all " + ABORTS + " backfills finished before they could be aborted");
    }

    /** Runs when no records are in flight. */
    String verify(CatalogAddress http, Map<String, ?> client, ClusterIndexes indexes, RegistryTransport builtIn) {
        writer.stop();
        awaitNow();
        TableReport report = IndexCheck.addTo(
                Tables.verify(
                        http,
                        copy.table(),
                        Optional.of(client),
                        copy.settings(),
                        rows -> rows.withBuiltIn(topic -> builtIn)),
                http,
                copy.table(),
                indexes::scan);
        if (!report.findings().isEmpty()) {
            throw Outcome.failed(String.join("; ", report.findings()));
        }
        long rows = 0;
        long offsets = 0;
        long compared = 0;
        long duplicates = 0;
        for (PartitionReport one : report.partitions()) {
            rows += one.rows();
            offsets += one.endOffset() - one.startOffset();
            compared += one.compared();
            duplicates += one.duplicates();
        }
        IndexReport index = report.index();
        return rows + " rows, " + duplicates + " duplicates, " + offsets + " offsets accounted for, " + compared
                + " records compared with the topic"
                + (index == null ? "" : "; key index " + index.result() + ": " + index.detail());
    }
}
