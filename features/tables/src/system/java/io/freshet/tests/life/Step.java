// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import java.util.Collections;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What can happen to a table, with the relative frequency of each step. */
enum Step {
    RECORDS(36, _ -> true, life -> life.traffic.send()),
    WIDE_RECORD(1, life -> life.plan.format() == Format.json && life.isNearItsEnd(), life -> life.traffic.sendWide()),
    DECLARE(7, life -> life.plan.format().hasFields(), life -> life.changes.declare()),
    ARRANGE(3, _ -> true, life -> life.changes.arrange()),
    UPGRADE_FORMAT(1, _ -> true, life -> life.changes.upgradeFormat()),
    EXCLUDE(3, life -> life.plan.format().hasFields(), life -> life.changes.exclude()),
    REJECT_MISMATCH(3, life -> life.plan.format() == Format.json, life -> life.changes.rejectMismatch()),
    ERASE_ROWS(8, life -> life.changes.canEraseRows(), life -> life.changes.eraseRows()),
    DROP_COLUMN(4, life -> life.plan.format().hasFields(), life -> life.changes.dropColumn()),
    EXPIRE_ROWS(3, life -> life.model.with(Model.Fate.OUTSIDE).isEmpty(), life -> life.changes.expireRows()),
    DELETE_RECORDS(6, _ -> true, life -> life.changes.deleteRecords()),
    REWRITE(8, _ -> true, life -> life.repairs.rewrite()),
    BACKFILL(5, _ -> true, life -> life.repairs.backfill()),
    REPLAY(6, life -> life.repairs.hasDeadLetters(), life -> life.repairs.replay()),
    DISCARD(4, life -> life.repairs.hasDeadLetters(), life -> life.repairs.discard()),
    PAUSE(2, _ -> true, life -> life.repairs.pause()),
    SEEK_FORWARD(3, _ -> true, life -> life.repairs.seekForward()),
    SEEK_BACK(4, life -> life.repairs.canSeekBack(), life -> life.repairs.seekBack()),
    START_OVER(1, _ -> true, life -> life.repairs.startOver()),
    ROLL_BACK(5, life -> life.repairs.canRollBack(), life -> life.repairs.rollBack()),
    CONVERT(5, life -> life.plan.isUpsert(), life -> life.repairs.convert()),
    REINDEX(3, life -> life.plan.isUpsert(), life -> life.repairs.reindex()),
    MAINTAIN(5, _ -> true, life -> life.repairs.maintain()),
    EXPIRE_SNAPSHOTS(4, _ -> true, life -> life.repairs.expireSnapshots());

    private final int weight;

    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    private final Predicate<Life> isPossible;

    @SuppressWarnings("ImmutableEnumChecker")
    private final Action action;

    interface Action {
        void run(Life life) throws Exception;
    }

    Step(int weight, Predicate<Life> isPossible, Action action) {
        this.weight = weight;
        this.isPossible = isPossible;
        this.action = action;
    }

    static Step draw(Life life) {
        return life.oneOf(Stream.of(values())
                .filter(step -> step.isPossible.test(life))
                .flatMap(step -> Collections.nCopies(step.weight, step).stream())
                .toList());
    }

    void run(Life life) throws Exception {
        action.run(life);
    }
}
