// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.tables.engine.batch.Round;
import io.freshet.tables.engine.commit.ProgressChange;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.formats.SchemaIds;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.topic.TopicLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.iceberg.ContentFileParser;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@link WritersSimulation}. {@code -Dfreshet.writers.seeds} runs more seeds, and {@code -Dfreshet.writers.seed} replays one. */
@Tag("slow")
@Tag("tables")
class WritersSimulationTest {
    private static final int SEEDS_PER_BUG = 12;

    @TempDir
    Path directory;

    static LongStream seeds() {
        Long seed = Long.getLong("freshet.writers.seed");
        return seed == null ? LongStream.range(0, Long.getLong("freshet.writers.seeds", 6)) : LongStream.of(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theTableEqualsTheModel(long seed) throws IOException {
        try (WritersSimulation simulation = new WritersSimulation(seed, directory)) {
            simulation.run();
            assertTrue(simulation.writers.splitCommits > 0, "No commit had several writers");
        }
    }

    enum Bug {
        /** The committer takes a result for the continuation of the table without checking. */
        STALE_RESULT_ACCEPTED,
        WRITER_ASSIGNS_FIELD_IDS,
        /** A writer counts the records that it hands back as read. */
        HANDED_BACK_RECORDS_SKIPPED,
        LETTERS_NOT_MERGED,
        DELETES_NOT_COMMITTED
    }

    @ParameterizedTest
    @EnumSource
    void aPlantedBugIsFound(Bug bug) throws IOException {
        for (int i = 0; i < SEEDS_PER_BUG; i++) {
            long seed = 2L * i + (bug == Bug.DELETES_NOT_COMMITTED ? 1 : 0);
            try (WritersSimulation simulation = new WritersSimulation(seed, directory.resolve("seed-" + seed))) {
                simulation.writers.faults = List.of(SimulatedWriters.Fault.STALE);
                if (bug == Bug.WRITER_ASSIGNS_FIELD_IDS) {
                    simulation.write = (task, mustFinish) -> writeWithNewColumns(simulation, task);
                } else {
                    simulation.writers.tamper = (task, result) -> tampered(bug, task, result);
                }
                simulation.run();
            } catch (AssertionError | FreshetException found) {
                return;
            }
        }
        fail(bug + " was not found with " + SEEDS_PER_BUG + " seeds");
    }

    private static WriteResult tampered(Bug bug, WriteTask task, WriteResult result) {
        boolean isRelabeled = bug == Bug.STALE_RESULT_ACCEPTED
                && result.parts().keySet().equals(task.ranges().keySet());
        Map<Integer, WriteResult.Part> parts = new HashMap<>(result.parts());
        parts.replaceAll((partition, part) -> {
            WriteTask.Range range =
                    task.ranges().getOrDefault(partition, new WriteTask.Range(part.start(), part.end()));
            long start = isRelabeled ? range.start() : part.start();
            long end = start + part.end() - part.start();
            if (bug == Bug.HANDED_BACK_RECORDS_SKIPPED && result.ending() == WriteResult.Ending.NEEDS_COMMITTER) {
                end = Math.max(end, Math.min(range.end(), end + 1));
            }
            return new WriteResult.Part(
                    start,
                    end,
                    part.rows(),
                    part.digest(),
                    part.deadLetters(),
                    part.deadLetterDigest(),
                    part.skipped());
        });
        return new WriteResult(
                isRelabeled ? task.id() : result.taskId(),
                isRelabeled ? task.basis() : result.basis(),
                parts,
                result.dataFiles(),
                bug == Bug.DELETES_NOT_COMMITTED ? List.of() : result.keyFiles(),
                bug == Bug.LETTERS_NOT_MERGED ? null : result.letters(),
                result.oldestTimestampMs(),
                SchemaIds.NONE,
                result.ending());
    }

    /** Writes one poll as a committer would. */
    private static WriteResult writeWithNewColumns(WritersSimulation simulation, WriteTask task) {
        Table table = simulation.orders.table(simulation.warehouse);
        RowSettings settings = RowSettings.of(simulation.orders.settings);
        Decoders decoders = Decoders.of("orders", table, settings, new RegistryWait(Clock.system(), () -> false, true));
        DeadLetters letters = new DeadLetters(Tables.letters(simulation.warehouse, PublishedTopic.NAME));
        Round round = new Round(table, settings, decoders, letters, task.id(), Map.of());
        TopicLog log = simulation.orders.topic.open();
        Map<Integer, Long> starts = new HashMap<>();
        task.ranges().forEach((partition, range) -> starts.put(partition, range.start()));
        log.seek(starts);
        round.read(log, Duration.ZERO);
        TableChange change = round.finish();
        Map<Integer, WriteResult.Part> parts = new HashMap<>();
        starts.forEach((partition, start) -> {
            ProgressChange count = round.added().getOrDefault(partition, ProgressChange.NONE);
            parts.put(
                    partition,
                    new WriteResult.Part(
                            start,
                            log.position(partition),
                            count.rows(),
                            count.digest(),
                            count.deadLetters(),
                            count.deadLetterDigest(),
                            count.skipped()));
        });
        List<String> files = change.added().stream()
                .map(file -> ContentFileParser.toJson(file, table.spec()))
                .toList();
        return new WriteResult(
                task.id(),
                task.basis(),
                parts,
                files,
                List.of(),
                round.finishLetters().orElse(null),
                null,
                SchemaIds.NONE,
                WriteResult.Ending.DONE);
    }
}
