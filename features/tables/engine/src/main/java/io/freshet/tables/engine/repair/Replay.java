// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.repair;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.batch.RowBatch;
import io.freshet.tables.engine.batch.Trial;
import io.freshet.tables.engine.columns.SchemaChange;
import io.freshet.tables.engine.commit.Correction;
import io.freshet.tables.engine.commit.ProgressChange;
import io.freshet.tables.engine.commit.TableChange;
import io.freshet.tables.engine.commit.TablePosition;
import io.freshet.tables.engine.deadletters.DeadLetter;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.deadletters.DeadLetterTable;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.formats.ConvertedRecord;
import io.freshet.tables.engine.formats.Decoders;
import io.freshet.tables.engine.rows.KeyColumns;
import io.freshet.tables.engine.rows.RowPlace;
import io.freshet.tables.engine.settings.RowSettings;
import io.freshet.tables.engine.topic.TopicLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.iceberg.Table;

/**
 * Converts dead letters that now fit the table into rows, or discards them. One commit to the main table adds the rows and lists the dead
 * letters to remove. The dead-letter table is updated immediately or by the next writer. Not thread-safe.
 */
public final class Replay {
    private static final int LETTERS_AT_A_TIME = 1_000;
    private static final int ATTEMPTS = 5;

    private final Table table;
    private final DeadLetters letters;
    private final RowSettings settings;
    private final Randomness randomness;
    private final Corrector corrector;

    /**
     * @param rows that dead letters became; in an upsert table, the dead letters that were applied
     * @param superseded dead letters of an upsert table that were removed, because later records have replaced or deleted their keys
     * @param stay how many did not, by the reason
     */
    public record Done(long rows, long superseded, Map<String, Long> stay) {}

    public Replay(Table table, DeadLetterTable letters, RowSettings settings, Randomness randomness) {
        this.table = table;
        this.letters = new DeadLetters(letters);
        this.settings = settings;
        this.randomness = randomness;
        corrector = new Corrector(table, this.letters, randomness);
    }

    /**
     * Replays the letters that {@code filter} means.
     *
     * @param topic opens the topic, which only an upsert table or one with excluded fields needs
     */
    public Done run(DeadLetterFilter filter, Supplier<TopicLog> topic) {
        return SchemaChange.retryingConflicts(() -> replay(filter, topic));
    }

    private Done replay(DeadLetterFilter filter, Supplier<TopicLog> topic) {
        String commitId = randomness.nextUuid().toString();
        if (KeyColumns.of(table).isPresent()) {
            try (TopicLog log = topic.get()) {
                return repairKeys(filter, log, commitId);
            }
        }
        List<TopicLog> opened = new ArrayList<>();
        try {
            return withdraw(filter, commitId, Attempt::replay, () -> {
                if (opened.isEmpty()) {
                    opened.add(topic.get());
                }
                return opened.getFirst();
            });
        } finally {
            opened.forEach(TopicLog::close);
        }
    }

    /** Removes dead letters and counts their records as skipped; returns how many. */
    public long discard(DeadLetterFilter filter) {
        return withdraw(filter, randomness.nextUuid().toString(), Attempt::skip, () -> {
                    throw new IllegalStateException("Discarding reads no records");
                })
                .rows();
    }

    private Done withdraw(
            DeadLetterFilter filter,
            String commitId,
            BiConsumer<Attempt, DeadLetter> action,
            Supplier<TopicLog> topic) {
        Done last = new Done(0, 0, Map.of());
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            TablePosition position = corrector.begin();
            if (Correction.isIn(table, commitId)) {
                return last; // committed despite the response
            }
            Attempt one = new Attempt(position, commitId + "-" + attempt, topic);
            Optional<Table> source = letters.table();
            if (source.isPresent()) {
                source.get().refresh();
                filter.read(source.get(), position.head().orElseThrow().topic(), letter -> action.accept(one, letter));
                one.convert();
            }
            last = new Done(one.taken.size(), 0, one.stay);
            if (one.commit(commitId)) {
                return last;
            }
        }
        throw modifiedConcurrently();
    }

    private Done repairKeys(DeadLetterFilter filter, TopicLog log, String commitId) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            TablePosition position = corrector.begin();
            corrector.requireSameTopic(log, position);
            try (UpsertRepair repair = new UpsertRepair(
                    corrector,
                    position,
                    RemovedRecords.of(corrector, position, 0),
                    settings,
                    log,
                    () -> false,
                    commitId,
                    attempt)) {
                Optional<UpsertCounts.Result> result = repair.replay(filter);
                if (result.isPresent()) {
                    long applied = result.get().appliedLetters();
                    return new Done(
                            applied,
                            result.get().withdrawn().size() - applied,
                            result.get().stay());
                }
            }
        }
        throw modifiedConcurrently();
    }

    private FreshetException modifiedConcurrently() {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                "The table " + table.name() + " is being modified concurrently; retry the operation");
    }

    /** The letters as they are now. */
    private final class Attempt {
        final TablePosition position;
        final RowBatch batch;
        final Trial trial;
        final Supplier<TopicLog> topic;
        final Map<RowPlace, DeadLetter> waiting = new HashMap<>();
        final Map<RowPlace, Boolean> taken = new HashMap<>();
        final Recount counts = new Recount();
        final Map<String, Long> stay = new TreeMap<>();

        Attempt(TablePosition position, String filesId, Supplier<TopicLog> topic) {
            this.position = position;
            this.topic = topic;
            Decoders decoders = Decoders.of(table, settings, () -> true);
            batch = new RowBatch(table, settings, decoders, filesId);
            trial = new Trial(table, settings, decoders);
        }

        void replay(DeadLetter letter) {
            if (!taken.containsKey(letter.place())) {
                waiting.put(letter.place(), letter);
            }
            if (waiting.size() == LETTERS_AT_A_TIME) {
                convert();
            }
        }

        void skip(DeadLetter letter) {
            if (taken.put(letter.place(), true) == null) {
                counts.skipLetter(letter);
            }
        }

        private void convert() {
            List<DeadLetter> all = LetterRecords.complete(
                    waiting.values(), this::log, (_, reason) -> stay.merge(reason, 1L, Long::sum));
            waiting.clear();
            int start = 0;
            for (Trial.Part part :
                    trial.split(all.stream().map(DeadLetter::record).toList())) {
                if (part.reason().isEmpty()) {
                    convert(all.subList(start, start + part.records().size()));
                } else {
                    stay.merge(part.reason(), 1L, Long::sum);
                }
                start += part.records().size();
            }
        }

        private TopicLog log() {
            TopicLog log = topic.get();
            corrector.requireSameTopic(log, position);
            return log;
        }

        private void convert(List<DeadLetter> some) {
            Iterator<DeadLetter> letters = some.iterator();
            for (ConvertedRecord converted :
                    batch.convert(some.stream().map(DeadLetter::record).toList())) {
                DeadLetter letter = letters.next();
                if (converted.isFitting()) {
                    taken.put(letter.place(), true);
                    counts.add(
                            letter.place(), new ProgressChange(1, batch.add(converted), 0, -1, -letter.digest(), 0, 1));
                } else {
                    stay.merge(converted.reason(), 1L, Long::sum);
                }
            }
        }

        /** Whether it is done. */
        boolean commit(String commitId) {
            if (taken.isEmpty()) {
                batch.discard();
                return true;
            }
            TableChange change = TableChange.correcting(
                    batch.columns(),
                    batch.finishRows(),
                    List.of(),
                    new Correction(counts.ranges(), null, Optional.empty()));
            String withdrawn = letters.withdraw(commitId, taken.keySet());
            return corrector
                    .commit(commitId, position, change, Optional.empty(), Optional.of(withdrawn))
                    .isPresent();
        }
    }
}
