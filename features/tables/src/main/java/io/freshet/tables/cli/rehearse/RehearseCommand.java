// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import static io.freshet.command.output.TextTable.left;
import static io.freshet.command.output.TextTable.right;

import io.freshet.command.client.ClientConfig;
import io.freshet.command.client.StopSignal;
import io.freshet.command.http.HttpAuthenticationOptions;
import io.freshet.command.output.CommandOutput;
import io.freshet.command.output.TextTable;
import io.freshet.command.rehearsal.ClusterAdmin;
import io.freshet.command.rehearsal.KillCommand;
import io.freshet.command.rehearsal.StepResult;
import io.freshet.command.rehearsal.Waiter;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.api.TableKeys;
import io.freshet.tables.cli.Catalogs;
import io.freshet.tables.cli.ClusterIndexes;
import io.freshet.tables.cli.ClusterRegistry;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.rehearsal.OtherEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code freshet rehearse}: what may happen to a topic's table, tried on a copy. */
@Command(
        name = "rehearse",
        description = {
            "Tests operations and failures on a copy of a topic and its table: a pause, a leader change, new columns,"
                    + " invalid records, compaction by another engine, a rollback and backfills. Records are produced"
                    + " throughout, and the last step verifies that each was published exactly once.",
            "A second table with generated upserts undergoes the same failures. After each, its rows are compared with"
                    + " the acknowledged records.",
            "The original topic is only read. Its newest 1,000 records are written to the copy repeatedly. The copy"
                    + " is deleted at the end, and on Ctrl-C.",
            "Exit codes: 0 no step failed, 1 a step failed, 2 could not run."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeOnExecutionException = RehearseCommand.COULD_NOT_RUN)
public final class RehearseCommand implements Callable<Integer> {
    static final int COULD_NOT_RUN = 2;
    private static final int QUIET_SECONDS = 20;
    private static final int LOOKS = 4;
    private static final long CHECK_INTERVAL_MS = 700;

    @Mixin
    CommandOutput print;

    @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "The topic to copy.")
    String topic;

    @Option(
            names = "--bootstrap-server",
            paramLabel = "HOST:PORT",
            defaultValue = "localhost:9092",
            description = "The broker to connect to (default: ${DEFAULT-VALUE}).")
    String bootstrap;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            defaultValue = "localhost:8080",
            description = "The HTTP listener of any broker (default: ${DEFAULT-VALUE}).")
    String http;

    @Option(names = "--kill-with", paramLabel = "COMMAND", description = KillCommand.HELP)
    @Nullable
    String killWith;

    @Option(
            names = "--schema-registry",
            paramLabel = "URL",
            description =
                    "The topic's table.schema.registry, if it has one. The cluster does not disclose credentials.")
    @Nullable
    String registry;

    @Mixin
    ClientConfig client;

    /** Each row is printed when its step ends, so the columns reserve room for the longest values. */
    private final TextTable scorecard = new TextTable(
            left("STEP").withMinWidth(24),
            left("RESULT").withMinWidth(StepResult.LEFT_OUT.length()),
            right("TOOK").withMinWidth(7),
            left("EVIDENCE"));

    @SuppressWarnings("NullAway.Init")
    public RehearseCommand() {}

    /** The JSON form of the scorecard. */
    record Card(String topic, boolean held, List<StepResult> steps) {}

    @Override
    public Integer call() {
        List<StepResult> scores = new ArrayList<>();
        try (StopSignal stop = StopSignal.listen()) {
            try (ClusterAdmin admin = new ClusterAdmin(client.settings(bootstrap))) {
                rehearse(admin, stop::isGiven, scores);
            } catch (FreshetException e) {
                if (e.kind() == ErrorKind.INTERNAL && !stop.isGiven()) {
                    throw e;
                }
                print.progress("freshet: "
                        + (stop.isGiven() ? "The rehearsal was stopped before it finished" : e.getMessage()));
                return COULD_NOT_RUN;
            }
        }
        boolean isHeld = scores.stream().noneMatch(score -> score.result().equals(StepResult.FAILED));
        print.text(isHeld ? "All held" : "Something did not hold: see above");
        print.json(new Card(topic, isHeld, scores));
        return isHeld ? 0 : 1;
    }

    private void rehearse(ClusterAdmin admin, BooleanSupplier isStopped, List<StepResult> scores) {
        Map<String, Object> settings = client.settings(bootstrap);
        int partitions = admin.describe(topic).partitions().size();
        List<ConsumerRecord<byte[], byte[]>> sample = Sample.of(settings, topic, partitions);
        String id = Long.toHexString(Randomness.secure().nextLong() >>> 32);
        Map<String, String> original = admin.settings(topic);
        RehearsalCopy copy = RehearsalCopy.of(topic, partitions, original, Optional.ofNullable(registry), id);
        print.text("Rehearsing with topic %s and table %s", copy.topic(), copy.table());
        print.table(scorecard);
        HttpAuthenticationOptions authentication =
                HttpAuthenticationOptions.of(client.file().orElse(null));
        CatalogAddress catalog = Catalogs.at(http, authentication);
        ClusterIndexes indexes = new ClusterIndexes(http, authentication, print::progress);
        ClusterRegistry builtIn = new ClusterRegistry(http, authentication);
        RehearsalCopy keyed = copy.forUpserts();
        try (OtherEngine engine = new OtherEngine(catalog, copy.table());
                OtherEngine keyedEngine = new OtherEngine(catalog, keyed.table())) {
            engine.progress(); // before anything is made: is there a catalog?
            try {
                admin.create(copy.topic(), partitions, copy.settings());
                admin.create(keyed.topic(), keyed.partitions(), keyed.settings());
                try (CopyWriter writer = new CopyWriter(settings, new SampleWorkload(copy.topic(), sample));
                        UpsertRehearsal upserts =
                                new UpsertRehearsal(keyed, admin, keyedEngine, settings, indexes, isStopped)) {
                    Rehearsal steps = new Rehearsal(copy, admin, engine, writer, new Waiter(isStopped));
                    upserts.startFaults(new TableCommands(options(keyed)));
                    runFaults(steps, new TableCommands(options(copy)), scores);
                    upserts.faultScores().forEach(score -> report(scores, score));
                    BrokerKiller killer = new BrokerKiller(killWith, http, authentication);
                    score(scores, "kill a broker", () -> steps.kill(killer, upserts::moveTo));
                    score(scores, "cost", () -> steps.cost(lagMs(original)));
                    report(scores, upserts.verify(catalog, settings, builtIn));
                    score(scores, "each record once", () -> steps.verify(catalog, settings, indexes, builtIn));
                }
            } finally {
                cleanUp(admin, Map.of(copy, engine, keyed, keyedEngine));
            }
        }
    }

    private void runFaults(Rehearsal steps, TableCommands commands, List<StepResult> scores) {
        score(scores, "publish", steps::publish);
        score(scores, "pause, then catch up", steps::pause);
        score(scores, "move to another broker", steps::move);
        score(scores, "evolve the schema", steps::evolve);
        score(scores, "bad records", steps::sendBadRecords);
        score(scores, "compaction by others", steps::compact);
        score(scores, "roll back and replay", steps::rollBack);
        score(scores, "backfill from an offset", () -> steps.backfill(commands));
        score(scores, "abort a backfill", () -> steps.abortBackfill(commands));
    }

    private static long lagMs(Map<String, String> settings) {
        return Long.parseLong(TableKeys.settings(settings).getOrDefault("table.lag.ms", "60000"));
    }

    private void score(List<StepResult> scores, String step, Supplier<String> work) {
        report(scores, StepResult.of(step, work));
    }

    private void report(List<StepResult> scores, StepResult score) {
        scores.add(score);
        scorecard.row(score.step(), score.result(), Waiter.seconds(score.seconds()), score.evidence());
        print.table(scorecard);
    }

    private List<String> options(RehearsalCopy copy) {
        List<String> options =
                new ArrayList<>(List.of("--topic", copy.topic(), "--bootstrap-server", bootstrap, "--http", http));
        client.file().ifPresent(file -> options.addAll(List.of("--command-config", file.toString())));
        String url = copy.settings().get(TableKeys.SCHEMA_REGISTRY);
        if (url != null) {
            options.add("--schema-registry=" + url);
        }
        return options;
    }

    /**
     * Lets the table catch up and then deletes its topic, so that writes to it stop. A round in progress may re-create the table, so it
     * counts as dropped only once it stays absent.
     */
    private void cleanUp(ClusterAdmin admin, Map<RehearsalCopy, OtherEngine> copies) {
        Waiter waiter = new Waiter(() -> false);
        copies.forEach((copy, engine) -> {
            try {
                Map<Integer, Long> ends = admin.ends(copy.topic(), copy.partitions());
                waiter.tryFor(QUIET_SECONDS, () -> Rehearsal.isUpTo(ends, engine.progress()));
            } catch (FreshetException e) {
                // It is deleted as it is.
            }
        });
        try {
            copies.keySet().forEach(copy -> admin.delete(List.of(copy.topic())));
            for (int looks = 0; looks < LOOKS; looks++) {
                for (OtherEngine engine : copies.values()) {
                    if (engine.drop()) {
                        looks = 0;
                    }
                }
                waiter.sleep(CHECK_INTERVAL_MS);
            }
        } catch (RuntimeException e) {
            copies.keySet()
                    .forEach(copy -> print.progress("freshet: Failed to delete the copy completely (" + e.getMessage()
                            + "); delete the topic " + copy.topic() + " and the table " + copy.table() + " manually"));
        }
    }
}
