// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import com.fasterxml.jackson.databind.JsonNode;
import io.freshet.tests.kit.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The steps that run the commands of {@code freshet table}, with their effects on the model. Commit boundaries depend on timing, so the
 * model takes a range that was extended to them from the command's result.
 */
final class Repairs {
    private final Life life;
    private final List<Checkpoint> checkpoints = new ArrayList<>();

    /** A snapshot that the judge has accepted, with the model at that time. */
    private record Checkpoint(long snapshotId, List<Model.Fate> fates, Set<String> settled) {}

    Repairs(Life life) {
        this.life = life;
    }

    void remember(long snapshotId) {
        if (snapshotId != 0) {
            checkpoints.add(new Checkpoint(snapshotId, life.model.fates(), life.rules.settled()));
        }
    }

    void rewrite(String... options) throws Exception {
        List<String> all = new ArrayList<>(List.of(options));
        if (!life.model.with(Model.Fate.SKIPPED).isEmpty()) {
            all.add("--include-skipped");
        }
        sometimesSend();
        life.table.run("rewrite", all.toArray(String[]::new));
        life.model.republish(_ -> true);
        life.rules.settle();
    }

    /** The command rejects a range that has no published record left in the topic. */
    void backfill() throws Exception {
        String from = life.random.nextBoolean() ? "earliest" : somePlace();
        if (!life.model.coversTheEndOfEachPartition()) {
            life.traffic.send();
            life.table.awaitPublished();
            from = "earliest";
        }
        sometimesSend();
        boolean hasSkippedInvalid = life.model.with(Model.Fate.SKIPPED).stream().anyMatch(record -> !record.isValid());
        JsonNode ranges = life.table
                .run("backfill", "--from", from, "--accept-dead-letters=" + hasSkippedInvalid)
                .path("ranges");
        // The backfill of an upsert table creates no dead letters.
        life.model.republish(
                record -> isIn(ranges, "start", "end", record) && (record.isValid() || !life.plan.isUpsert()));
    }

    boolean hasDeadLetters() {
        return !life.model.deadLetters().isEmpty();
    }

    void replay() throws Exception {
        sometimesSend();
        life.table.run("dlq replay");
        // An upsert table must find later records of the key, and a dead letter with hidden fields has no value.
        life.model.replay(letter -> life.plan.isUpsert() || life.rules.hidesFieldsOf(letter));
    }

    void discard() {
        Sent letter = life.oneOf(life.model.deadLetters());
        long offset = letter.place().offset();
        life.table.run(
                "dlq discard",
                "--partition",
                "" + letter.place().partition(),
                "--from-offset",
                "" + offset,
                "--to-offset",
                "" + (offset + 1));
        life.model.set(Model.Fate.SKIPPED, letter::equals);
    }

    void pause() throws Exception {
        life.table.pause();
        life.traffic.send();
        life.table.run("resume");
    }

    void seekForward() throws Exception {
        life.table.pause();
        life.traffic.send(false);
        JsonNode moves = life.table.run("seek", "--to", "latest");
        life.table.run("resume");
        life.model.set(Model.Fate.SKIPPED, record -> isIn(moves, "from", "to", record));
    }

    boolean canSeekBack() {
        return !life.plan.isUpsert() || life.model.hasRecordsFrom(0);
    }

    void seekBack() {
        JsonNode moves = life.table.run(
                "seek", "--to", life.plan.isUpsert() || life.random.nextBoolean() ? "earliest" : somePlace());
        life.model.republish(record -> isIn(moves, "to", "from", record));
    }

    void startOver() {
        life.table.run("seek", "--to", "latest", "--discard-rows");
        life.model.set(Model.Fate.OUTSIDE, _ -> true);
    }

    boolean canRollBack() {
        return !rollbackTargets().isEmpty();
    }

    /** The command may reject a rollback that could restore erased rows. */
    void rollBack() {
        Checkpoint target = life.oneOf(rollbackTargets());
        Command rollback = life.table.runOrFail("rollback", "--snapshot", "" + target.snapshotId());
        if (life.model.hasErasures()
                && rollback.code() != 0
                && rollback.errors().contains("--restore-erased")) {
            return;
        }
        rollback.requireSuccess();
        checkpoints.subList(checkpoints.indexOf(target) + 1, checkpoints.size()).clear();
        life.model.rollBack(target.fates());
        life.rules.rollBack(target.settled());
    }

    private List<Checkpoint> rollbackTargets() {
        return checkpoints.stream()
                .limit(Math.max(0, checkpoints.size() - 1))
                .filter(earlier -> life.model.hasRecordsFrom(earlier.fates().size()))
                .toList();
    }

    /** PyIceberg cannot read equality deletes, so the table returns to positions before the check. */
    void convert() throws Exception {
        life.table.run("convert", "--deletes", "keys");
        life.traffic.send();
        life.table.awaitPublished();
        life.table.run("convert");
    }

    void reindex() throws Exception {
        life.table.run("reindex");
        life.traffic.send();
    }

    void maintain() throws Exception {
        sometimesSend();
        life.table.run("maintain");
    }

    void expireSnapshots() throws Exception {
        if (life.random.nextBoolean()) {
            // Otherwise the table cannot distinguish skipped records from erased ones.
            if (life.model.hasErasures() && !life.model.with(Model.Fate.SKIPPED).isEmpty()) {
                life.table.run("maintain");
            }
            life.table.change("expire");
        } else {
            life.table.change(
                    "set",
                    Map.of("history.expire.max-snapshot-age-ms", "1", "history.expire.min-snapshots-to-keep", "1"));
            life.table.run("maintain");
            life.table.change("unset", "history.expire.max-snapshot-age-ms", "history.expire.min-snapshots-to-keep");
        }
        checkpoints.clear();
    }

    /** Lets the publisher commit during a command. */
    private void sometimesSend() throws Exception {
        if (life.random.nextInt(3) == 0) {
            life.traffic.send();
        }
    }

    private String somePlace() {
        return life.oneOf(life.model.records()).place().toString();
    }

    /** @param ranges by partition, objects with the fields {@code start} and {@code end} */
    private static boolean isIn(JsonNode ranges, String start, String end, Sent record) {
        JsonNode range = ranges.path("" + record.place().partition());
        return record.place().offset() >= range.path(start).asLong()
                && record.place().offset() < range.path(end).asLong();
    }
}
