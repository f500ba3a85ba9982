// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.split;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.engine.batch.WrittenFiles;
import io.freshet.tables.engine.commit.PartitionProgress;
import io.freshet.tables.engine.commit.StreamHead;
import io.freshet.tables.engine.deadletters.DeadLetters;
import io.freshet.tables.engine.rows.CommitShare;
import io.freshet.tables.engine.rows.Truncation;
import io.freshet.tables.engine.topic.TopicLog.OffsetRange;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.iceberg.Table;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The committer's side of rounds with several writers. Whatever a writer cannot do is handed back, and the committer writes the next round
 * alone. Used by one thread.
 */
public final class SplitRounds {
    private static final Logger LOG = LoggerFactory.getLogger(SplitRounds.class);

    /** A shorter round would mostly open files. */
    private static final Duration MIN_LENGTH = Duration.ofSeconds(2);

    private static final Duration FIRST_SOLO = Duration.ofSeconds(1);

    private final Table table;
    private final DeadLetters deadLetters;
    private final Writers writers;
    private final Duration lag;
    private final Clock clock;
    private final Randomness randomness;

    /** Doubles while writers keep handing back, so that such a topic does not get many small commits. */
    private Duration nextSolo = FIRST_SOLO;

    /** The length of the round that the committer has to write alone; null if there is none. */
    private @Nullable Duration dueSolo;

    public SplitRounds(
            Table table, DeadLetters deadLetters, Writers writers, Duration lag, Clock clock, Randomness randomness) {
        this.table = table;
        this.deadLetters = deadLetters;
        this.writers = writers;
        this.lag = lag;
        this.clock = clock;
        this.randomness = randomness;
    }

    /**
     * Has the writers write the next commit; empty if the committer is to write it, for {@link #takeSoloLength}.
     *
     * @param head of the table; empty before its first commit
     * @param from the progress of all partitions
     */
    public Optional<WrittenFiles> write(
            Optional<StreamHead> head,
            Map<Integer, PartitionProgress> from,
            Map<Integer, OffsetRange> ranges,
            BooleanSupplier isStopped) {
        Map<Integer, WriteTask.Range> pending = new HashMap<>();
        Map<Integer, Long> backlog = new HashMap<>();
        Map<Integer, Long> applied = new HashMap<>();
        from.forEach((partition, progress) -> {
            applied.put(partition, progress.rows());
            OffsetRange range = ranges.get(partition);
            if (range != null && range.end() > progress.next()) {
                pending.put(partition, new WriteTask.Range(progress.next(), range.end()));
                backlog.put(partition, range.end() - progress.next());
            }
        });
        List<Writers.Writer> assigned = dueSolo != null || backlog.isEmpty() ? List.of() : writers.assign(backlog);
        if (assigned.isEmpty()) {
            return Optional.empty();
        }
        try {
            if (head.isEmpty() || hasOutdatedTruncation(applied)) {
                handBack(false);
                return Optional.empty();
            }
            Map<Writers.Writer, WriteTask> tasks = new LinkedHashMap<>();
            for (Writers.Writer writer : assigned) {
                Map<Integer, WriteTask.Range> own = new HashMap<>(pending);
                own.keySet().retainAll(writer.partitions());
                tasks.put(
                        writer,
                        new WriteTask(
                                newId() + writer.idSuffix(),
                                WriteTask.Basis.of(table, head.get()),
                                own,
                                applied,
                                length().toMillis(),
                                CommitShare.of(table.schema(), assigned.size())));
            }
            return run(tasks, from, isStopped);
        } finally {
            assigned.forEach(Writers.Writer::cancel);
        }
    }

    /** After a rollback. Only a round of the committer removes the property. */
    private boolean hasOutdatedTruncation(Map<Integer, Long> applied) {
        return table.properties().containsKey(Truncation.PROPERTY)
                && Truncation.of(table, partition -> applied.getOrDefault(partition, 0L))
                        .isEmpty();
    }

    private Duration length() {
        return lag.compareTo(MIN_LENGTH) < 0 ? MIN_LENGTH : lag;
    }

    private Optional<WrittenFiles> run(
            Map<Writers.Writer, WriteTask> tasks, Map<Integer, PartitionProgress> from, BooleanSupplier isStopped) {
        Map<Writers.Writer, WriteResult> results =
                new WriteResultCollector(writers, clock, this::drop).run(tasks, length(), isStopped);
        CommitAssembler assembly = new CommitAssembler(table, deadLetters, from);
        tasks.forEach((writer, task) -> {
            WriteResult result = results.get(writer);
            if (result != null) {
                add(assembly, writer, task, result);
            }
        });
        if (assembly.writerCount() == 0) {
            handBack(false);
        }
        boolean isLast = isStopped.getAsBoolean();
        if (dueSolo == null) {
            nextSolo = FIRST_SOLO;
        } else if (isLast) {
            writers.deferSolo();
        }
        return assembly.writerCount() == 0 ? Optional.empty() : Optional.of(assembly.finish(newId(), isLast));
    }

    private void add(CommitAssembler assembly, Writers.Writer writer, WriteTask task, WriteResult result) {
        Optional<CommitAssembler.Rejection> rejection = assembly.add(task, result);
        rejection.ifPresent(why -> drop(writer, why.reason));
        if (result.ending() == WriteResult.Ending.NEEDS_ALL_PARTITIONS
                || rejection.equals(Optional.of(CommitAssembler.Rejection.SHARED_KEY))) {
            handBack(true);
        } else if (result.ending() == WriteResult.Ending.NEEDS_COMMITTER) {
            handBack(false);
        }
    }

    /** A record may have caused the failure, and only the committer can find it. */
    private void drop(Writers.Writer writer, String reason) {
        LOG.info("Dropping the work of a writer of {}; its partitions are read again: {}", table.name(), reason);
        writers.dropped(writer, reason);
        handBack(false);
    }

    /** @param isFullLength a short round could end between the two records of a key change */
    private void handBack(boolean isFullLength) {
        if (isFullLength) {
            dueSolo = length();
        } else if (dueSolo == null) {
            dueSolo = nextSolo;
            nextSolo = nextSolo.multipliedBy(2).compareTo(length()) < 0 ? nextSolo.multipliedBy(2) : length();
        }
    }

    /** For how long the committer reads in the round that it now writes alone. */
    public Duration takeSoloLength() {
        Duration length = dueSolo == null ? lag : dueSolo;
        dueSolo = null;
        return length;
    }

    private String newId() {
        return randomness.nextUuid().toString();
    }
}
