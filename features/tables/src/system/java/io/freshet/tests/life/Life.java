// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** The steps of one seed, each followed by a check. After a failure, it does nothing more. Used by one thread at a time. */
final class Life {
    private static final int STEPS = Integer.getInteger("freshet.life.steps", 14);

    final RandomGenerator random;
    final Plan plan;
    final Model model;
    final ColumnRules rules;
    final LiveTable table;
    final Traffic traffic;
    final Changes changes = new Changes(this);
    final Repairs repairs = new Repairs(this);

    private final Judge judge;
    private final List<String> steps = new ArrayList<>();

    private @Nullable Throwable failure;

    Life(long seed, Lake lake) {
        random = new SplittableRandom(seed);
        plan = Plan.draw(seed, random);
        model = new Model(plan);
        rules = new ColumnRules(plan);
        table = new LiveTable(lake, plan.topic(), this::note);
        traffic = new Traffic(plan, random, lake, model);
        judge = new Judge(plan, model, rules, table);
    }

    void runUntilCrash() {
        begin("CREATE", _ -> {
            table.create(plan.partitions(), plan.settings());
            traffic.send();
        });
        check();
        runUntil(random.nextInt(2, STEPS - 1));
    }

    /** Leaves records for the broker to publish when it is killed. */
    void prepareCrash() {
        begin("CRASH", _ -> traffic.send());
    }

    void runAfterCrash() {
        check();
        runUntil(STEPS - 1);
        // New fields reveal what a repair has left behind.
        begin(Step.RECORDS.name(), Step.RECORDS::run);
        check();
        if (!hasFailed()) {
            System.out.println(report());
        }
        // Even an idle table costs CPU.
        attempt(_ -> table.set("table.enable", "false"));
    }

    private void runUntil(int count) {
        while (steps.size() < count && !hasFailed()) {
            Step step = Step.draw(this);
            begin(step.name(), step::run);
            check();
        }
    }

    private void begin(String name, Step.Action action) {
        if (!hasFailed()) {
            steps.add(name);
            attempt(action);
        }
    }

    private void check() {
        if (!hasFailed()) {
            attempt(_ -> {
                note("records up to " + model.endOffsets());
                repairs.remember(judge.check());
            });
        }
    }

    private void attempt(Step.Action action) {
        try {
            action.run(this);
        } catch (Exception | AssertionError | LinkageError e) {
            if (!hasFailed()) {
                failure = e;
                System.out.println(report());
            }
        }
    }

    private void note(String line) {
        if (!hasFailed()) {
            steps.add(steps.removeLast() + "\n        " + line);
        }
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    boolean isNearItsEnd() {
        return steps.size() >= STEPS - 4;
    }

    boolean hasFailed() {
        return failure != null;
    }

    String report() {
        if (failure == null) {
            return "Seed %d passed: %s %s, %s"
                    .formatted(
                            plan.seed(),
                            plan.format(),
                            plan.isUpsert() ? "upsert" : "append",
                            steps.stream()
                                    .map(step -> step.lines()
                                            .findFirst()
                                            .orElseThrow()
                                            .toLowerCase(Locale.ROOT))
                                    .toList());
        }
        StringBuilder text = new StringBuilder("Seed " + plan.seed() + " FAILED in step " + steps.size() + ":\n");
        IntStream.range(0, steps.size()).forEach(i -> text.append("  %2d. %s\n".formatted(i + 1, steps.get(i))));
        return text + "  " + (failure instanceof AssertionError ? failure.getMessage() : Utils.stackTrace(failure));
    }
}
