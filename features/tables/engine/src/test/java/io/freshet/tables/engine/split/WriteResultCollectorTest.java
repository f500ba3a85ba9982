// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.tables.engine.formats.SchemaIds;
import io.freshet.tables.engine.rows.CommitShare;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteResultCollectorTest {
    private static final WriteTask TASK = new WriteTask(
            "task",
            new WriteTask.Basis("topic", "table", "commit", 0, 0),
            Map.of(),
            Map.of(),
            60_000,
            new CommitShare(10, 10));

    private final Time time = new Time();
    private final List<String> failures = new ArrayList<>();

    /** Each wait takes a second. */
    private static final class Time implements Writers, Clock {
        long seconds;

        @Override
        public List<Writer> assign(Map<Integer, Long> backlog) {
            return List.of();
        }

        @Override
        public void await() {
            seconds++;
        }

        @Override
        public long wallMs() {
            return TimeUnit.SECONDS.toMillis(seconds);
        }

        @Override
        public long nanoTime() {
            return TimeUnit.SECONDS.toNanos(seconds);
        }
    }

    /** It delivers a full result at a fixed time. */
    private record TimedWriter(Time time, long readySeconds) implements Writers.Writer {
        @Override
        public Set<Integer> partitions() {
            return Set.of();
        }

        @Override
        public Optional<WriteResult> poll() {
            WriteResult result = new WriteResult(
                    TASK.id(),
                    TASK.basis(),
                    Map.of(),
                    List.of(),
                    List.of(),
                    null,
                    null,
                    SchemaIds.NONE,
                    WriteResult.Ending.FULL);
            return time.seconds < readySeconds ? Optional.empty() : Optional.of(result);
        }

        @Override
        public void start(WriteTask task) {}

        @Override
        public void finish() {}

        @Override
        public void cancel() {}
    }

    private int resultsOf(long firstSeconds, long secondSeconds) {
        return new WriteResultCollector(time, time, (writer, reason) -> failures.add(reason))
                .run(
                        Map.of(new TimedWriter(time, firstSeconds), TASK, new TimedWriter(time, secondSeconds), TASK),
                        Duration.ofMinutes(1),
                        () -> false)
                .size();
    }

    @Test
    void aWriterMayCompleteItsFilesAsSlowlyAsTheOneThatWasFullFirst() {
        assertThat(resultsOf(30, 55)).isEqualTo(2);
        assertThat(failures).isEmpty();
    }

    @Test
    void aWriterThatHangsIsDroppedSoonAfterAFastOne() {
        assertThat(resultsOf(2, Long.MAX_VALUE)).isOne();
        assertThat(failures).containsExactly("it did not complete its files in time");
        assertThat(time.seconds).isLessThan(20);
    }
}
