// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.rehearse;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.table.OtherEngine;
import io.freshet.table.TableReport;
import io.freshet.table.TableReport.PartitionReport;
import io.freshet.table.TableSnapshot;
import io.freshet.table.Tables;
import io.freshet.table.catalog.CatalogAddress;
import io.freshet.table.commit.PartitionProgress;
import io.freshet.table.upkeep.Upkeep;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;

/** The steps of a rehearsal, each of which says what was seen. They run one after another while records keep coming. */
final class Rehearsal {
    private static final int BAD_RECORDS = 5;
    private static final int MIN_SNAPSHOTS = 6;
    private static final int COMPACTIONS = 5;
    private static final int ABORTS = 3;
    private static final double SECONDS_PER_MONTH = 730 * 3600;
    private static final int SLOW_LAG_MS = 5_000;
    private static final String COLUMN = "rehearsed";

    private final Copy copy;
    private final ClusterAdmin admin;
    private final OtherEngine engine;
    private final CopyWriter writer;
    private final Patience patience;

    /** What the steps work with; all of it is the caller's. */
    Rehearsal(Copy copy, ClusterAdmin admin, OtherEngine engine, CopyWriter writer, Patience patience) {
        this.copy = copy;
        this.admin = admin;
        this.engine = engine;
        this.writer = writer;
        this.patience = patience;
    }

    /** Rows and everything else that was counted, by partition. */
    private long sum(ToLongFunction<PartitionProgress> what) {
        return engine.progress().values().stream().mapToLong(what).sum();
    }

    private long rows() {
        return sum(PartitionProgress::rows);
    }

    /** Waits until all that is in the topic now is in the table, too. */
    private String awaitNow() {
        Map<Integer, Long> ends = ends();
        double seconds = patience.await("the table has not all records", () -> isUpTo(ends, engine.progress()));
        return Patience.seconds(seconds);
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
        return "a new record is a row after " + Patience.seconds(worst) + " at most, of 3 tries; " + rows()
                + " rows so far";
    }

    /** Waits until a record comes; returns the seconds from then until it is in the table. */
    private double awaitNewRecord() {
        Map<Integer, Long> before = ends();
        patience.await("no records come", () -> !ends().equals(before));
        Map<Integer, Long> ends = ends();
        return patience.await("new records do not become rows", () -> isUpTo(ends, engine.progress()));
    }

    private Map<Integer, Long> ends() {
        return admin.ends(copy.topic(), copy.partitions());
    }

    String pause() {
        copy.pause(admin);
        patience.await("the table still grows", () -> {
            long before = rows();
            patience.sleep(3L * Copy.LAG_MS);
            return rows() == before;
        });
        long rows = rows();
        long written = writer.written();
        patience.await("no records come", () -> writer.written() > written + 500);
        if (rows() != rows) {
            throw Outcome.failed("the table grew from " + rows + " to " + rows() + " rows while it was paused");
        }
        copy.resume(admin);
        return "stood at " + rows + " rows while " + (writer.written() - written) + " records came; had them all "
                + awaitNow() + " after it went on";
    }

    String move() {
        List<Integer> brokers = admin.brokers();
        int from = admin.leader(copy.topic());
        Optional<Integer> to = brokers.stream().filter(id -> id != from).findFirst();
        if (to.isEmpty()) {
            throw Outcome.leftOut("the cluster has one broker");
        }
        long refused = writer.refused();
        double there = moveTo(to.get());
        String after = awaitNow();
        double back = moveTo(from);
        return "broker " + to.get() + " took over from " + from + " in " + Patience.seconds(there)
                + ", the table had all records "
                + after + " later; back in " + Patience.seconds(back) + " and " + awaitNow() + "; "
                + (writer.refused() - refused)
                + " records refused";
    }

    String kill(Killing killing) {
        int spared = killing.spared();
        int leader = admin.leader(copy.topic());
        if (leader == spared) {
            leader = admin.brokers().stream()
                    .filter(id -> id != spared)
                    .findFirst()
                    .orElseThrow(() -> Outcome.leftOut("the cluster has one broker"));
            moveTo(leader);
        }
        int victim = leader;
        long refused = writer.refused();
        killing.kill(victim);
        AtomicInteger successor = new AtomicInteger();
        double seconds = patience.await("nobody takes over from the killed broker " + victim, () -> {
            int now = admin.leader(copy.topic());
            successor.set(now);
            return now >= 0 && now != victim;
        });
        return "broker " + victim + " was killed, and broker " + successor.get() + " had taken over "
                + Patience.seconds(seconds) + " after the command ended; the table had all records " + awaitNow()
                + " later; " + (writer.refused() - refused) + " records refused";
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
                "%d commits wrote %d objects, %.1f each, and %.1f MB of rows",
                written.commits(),
                written.objects(),
                objects,
                written.bytes() / 1e6);
        return measured
                + admin.brokerSetting("cost.price.thousand.writes")
                        .map(price -> String.format(
                                Locale.ROOT,
                                "; with table.lag.ms=%d requests cost up to %.2f %s a month",
                                lagMs,
                                perMonth * objects / 1000 * Double.parseDouble(price),
                                admin.brokerSetting("cost.price.currency").orElse("")))
                        .orElse("");
    }

    private double moveTo(int broker) {
        admin.move(copy.topic(), copy.partitions(), broker);
        return patience.await("broker " + broker + " does not lead", () -> admin.leader(copy.topic()) == broker);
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
        String first = "the column " + COLUMN + " came from outside; all records were rows " + awaitNow() + " later";
        if (!copy.isJson()) {
            return first;
        }
        String field = COLUMN + "_field";
        writer.write(("{\"" + field + "\": \"x\"}").getBytes(StandardCharsets.UTF_8));
        double seconds = patience.await("a new field makes no column", () -> engine.hasColumn(field));
        return first + "; the new field " + field + " was a column after " + Patience.seconds(seconds);
    }

    String sendBadRecords() {
        byte[] bad = copy.badValue()
                .orElseThrow(() -> Outcome.leftOut("every record fits into the format " + copy.format()));
        long before = sum(PartitionProgress::deadLetters);
        for (int i = 0; i < BAD_RECORDS; i++) {
            writer.write(bad);
        }
        awaitNow();
        long letters = sum(PartitionProgress::deadLetters) - before;
        if (letters < BAD_RECORDS) {
            throw Outcome.failed(BAD_RECORDS + " bad records made " + letters + " dead letters");
        }
        return BAD_RECORDS + " bad records became dead letters, and the others rows";
    }

    /** At a pace at which somebody else can come in between. */
    String compact() {
        patience.await("there are no commits", () -> engine.snapshots().size() >= MIN_SNAPSHOTS);
        copy.setLag(admin, SLOW_LAG_MS);
        long rows = rows();
        int before = 0;
        int after = 0;
        for (int i = 0; i < COMPACTIONS && before == 0; i++) {
            Upkeep.Done done = engine.compact();
            before += done.filesBefore();
            after += done.filesAfter();
            awaitNow();
        }
        copy.setLag(admin, Copy.LAG_MS);
        if (before == 0) {
            throw Outcome.failed(
                    "in " + COMPACTIONS + " tries the publisher always came first, and no file could be rewritten");
        }
        return before + " files became " + after + " while " + (rows() - rows) + " rows came";
    }

    String rollBack() {
        List<TableSnapshot> known = engine.snapshots();
        TableSnapshot target = known.get(known.size() / 2);
        long rows = rows();
        engine.rollBack(target.id());
        String seconds = awaitNow();
        if (rows() < rows) {
            throw Outcome.failed("there were " + rows + " rows, and now there are " + rows());
        }
        return "back to offsets " + new TreeMap<>(target.nextOffsets())
                + ", and from there each record again; complete after " + seconds;
    }

    String backfill(TableCommands commands) {
        requireAppend();
        TableCommands.Answer done = commands.run("backfill", "--from", "100");
        if (done.code() != 0) {
            throw Outcome.failed("freshet table backfill says: " + done.error());
        }
        return done.json().path("rows") + " rows from offset 100 on in the place of "
                + done.json().path("replaced");
    }

    /** While it runs, if it does not end before. */
    String abortBackfill(TableCommands commands) {
        requireAppend();
        for (int attempt = 0; attempt < ABORTS; attempt++) {
            CompletableFuture<TableCommands.Answer> backfill = new CompletableFuture<>();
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
            patience.await("the backfill does not end", backfill::isDone);
            if (isAborted
                    && !backfill.isCompletedExceptionally()
                    && backfill.join().code() != 0) {
                return "a backfill was aborted in the middle, and changed nothing";
            }
        }
        throw Outcome.leftOut("each of " + ABORTS + " backfills was done before it could be aborted");
    }

    private void requireAppend() {
        if (copy.settings().getOrDefault("table.mode", "append").equals("upsert")) {
            throw Outcome.leftOut("rows of this table replace others, and a backfill cannot do that");
        }
    }

    /** With no record on its way any more. */
    String verify(CatalogAddress http, Map<String, ?> client) {
        writer.stop();
        awaitNow();
        TableReport report = Tables.verify(http, copy.table(), Optional.of(client), copy.settings());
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
        return rows + " rows, " + duplicates + " duplicates, " + offsets + " offsets accounted for, " + compared
                + " records compared with the topic";
    }
}
