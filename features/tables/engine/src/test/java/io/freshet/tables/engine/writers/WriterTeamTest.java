// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.FreshetException;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.rows.CommitShare;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.split.Writers;
import io.freshet.tables.engine.split.Writers.Writer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Committers on broker 1, and the slots of three brokers. */
class WriterTeamTest {
    private static final WriteTask TASK = new WriteTask(
            "task",
            new WriteTask.Basis("topic", "table", "commit", 0, 0),
            Map.of(),
            Map.of(),
            1_000,
            new CommitShare(10, 10));

    private final SteppedClock clock = new SteppedClock();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private TestBrokers brokers = new TestBrokers(clock, 3, 2);

    private WriterTeam team(String topic, int writers, Map<String, String> settings) {
        return new WriterTeam(
                new TopicTable(topic, topic, settings),
                Duration.ofMinutes(1),
                new WriterCount.Limits(writers, 100),
                brokers.of(1),
                new WriterMeters(meters, Tags.of("topic", topic)));
    }

    private WriterTeam.Session open(WriterTeam team) {
        return team.open(brokers.queue(1).tryTake().orElseThrow());
    }

    private WriterTeam.Session open(int writers) {
        return open(team("orders", writers, Map.of()));
    }

    private static List<Writer> start(Writers session, int partitions) {
        List<Writer> writers = session.assign(IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(partition -> partition, partition -> 10L)));
        writers.forEach(writer -> writer.start(TASK));
        return writers;
    }

    private WriteResult await(Writer writer) {
        for (int i = 0; i < 20; i++) {
            clock.advanceSeconds(1);
            Optional<WriteResult> result = writer.poll();
            if (result.isPresent()) {
                return result.get();
            }
        }
        throw new AssertionError("The writer has no result");
    }

    private List<Integer> usedSlots() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(id -> brokers.queue(id).usedCount())
                .toList();
    }

    private double tasks(String result) {
        return meters.get("freshet.table.tasks").tag("result", result).counter().count();
    }

    @Test
    void aQuietTableReservesNothing() {
        assertThat(start(open(1), 6)).isEmpty();
        assertThat(usedSlots()).containsExactly(1, 0, 0);
    }

    @Test
    void leadersWriteTheirPartitionsAndReturnTheirSlots() {
        WriterTeam team = team("orders", 3, Map.of());
        Writers session = open(team);
        List<Writer> writers = start(session, 6);
        assertThat(writers).map(Writer::idSuffix).containsExactly("-b1", "-b2", "-b3");
        assertThat(writers).map(Writer::partitions).containsExactly(Set.of(0, 3), Set.of(1, 4), Set.of(2, 5));
        assertThat(usedSlots()).containsExactly(1, 1, 1);

        brokers.runTasks();
        assertThat(writers).map(this::await).map(WriteResult::taskId).containsOnly("task");
        writers.forEach(Writer::cancel);
        session.committed(new Writers.Work(40, 2, Duration.ZERO, Duration.ZERO));

        assertThat(usedSlots()).containsExactly(1, 0, 0);
        assertThat(team.size()).isEqualTo(2);
        assertThat(List.of(tasks("committed"), tasks("dropped"))).containsExactly(2.0, 1.0);
    }

    @Test
    void aDeferredSoloRoundIsTheFirstOfTheNextSession() {
        WriterTeam team = team("orders", 3, Map.of());
        try (WriterTeam.Session stopped = team.open(TestBrokers.anySlot())) {
            stopped.deferSolo();
        }
        Writers next = open(team);

        assertThat(start(next, 6)).isEmpty();
        assertThat(start(next, 6)).hasSize(3);
    }

    @Test
    void aTableGetsNoMoreWritersThanThereAreFreeSlots() {
        assertThat(start(open(50), 60)).hasSize(6);
        assertThat(usedSlots()).containsExactly(2, 2, 2);
    }

    @Test
    void besideOldBrokersAllWritersAreLocal() {
        Writers session = open(team("orders", 6, Map.of(TopicTable.OLD_BROKERS, "true")));

        assertThat(start(session, 6)).map(Writer::idSuffix).containsExactly("-b1", "-b1");
    }

    @Test
    void aStartWhoseResponseIsLostRunsOnceAndALargeResultArrivesInChunks() {
        brokers.files = Collections.nCopies(5_000, "😀".repeat(100) + "x");
        List<Writer> writers = open(2).assign(Map.of(0, 10L, 1, 10L));
        brokers.responsesToLose = 1;
        Writer remote = writers.get(1);
        remote.start(TASK);
        clock.advanceSeconds(1);
        assertThat(remote.poll()).isEmpty();
        remote.finish();
        assertThat(remote.poll()).isEmpty();

        brokers.runTasks();

        assertThat(brokers.finished).containsExactly(true);
        assertThat(await(remote).dataFiles()).isEqualTo(brokers.files);
        assertThat(brokers.maxResponseLength).isLessThan(300_000);
    }

    @Test
    void anUnreachableBrokerIsAvoidedForLongerEachTime() {
        Writers session = open(2);
        List<Writer> writers = start(session, 2);
        brokers.down.add(2);
        assertThatThrownBy(() -> await(writers.get(1)))
                .isInstanceOf(FreshetException.class)
                .hasMessageContaining("broker 2");
        writers.forEach(Writer::cancel);
        brokers.runTasks();

        assertThat(secondWriterAfter(5, session)).isEqualTo("-b3");
        assertThat(tasks("failed")).isOne();
        brokers.down.clear();
        assertThat(secondWriterAfter(9, session)).isEqualTo("-b3");
        assertThat(secondWriterAfter(1, session)).isEqualTo("-b2");
    }

    private String secondWriterAfter(int seconds, Writers session) {
        clock.advanceSeconds(seconds);
        List<Writer> writers = session.assign(Map.of(0, 10L, 1, 10L));
        writers.forEach(Writer::cancel);
        return writers.get(1).idSuffix();
    }

    @Test
    void theTasksOfADeadCommitterEndAndCannotBeStartedAgain() {
        List<Writer> writers = open(3).assign(Map.of(0, 10L, 1, 10L, 2, 10L));
        writers.get(1).start(TASK);

        clock.advanceSeconds(30);
        brokers.of(2).own().check();
        brokers.of(3).own().check();
        brokers.runTasks();
        writers.get(2).start(TASK);

        assertThat(brokers.finished).containsExactly(true);
        assertThat(brokers.pending).isEmpty();
        assertThat(usedSlots()).containsExactly(1, 0, 0);
        assertThatThrownBy(writers.get(1)::poll).hasMessageContaining("expired");
        assertThatThrownBy(writers.get(2)::poll).hasMessageContaining("expired");
    }

    @Test
    void theEndOfARoundCancelsWritersThatItsProcessHasLeft() {
        WriterTeam.Session session = open(3);
        start(session, 3);

        session.close();
        brokers.runTasks();

        assertThat(brokers.finished).containsExactly(true, true, true);
        assertThat(usedSlots()).containsExactly(1, 0, 0);
    }

    @Test
    void oneTaskYieldsToEachWaitingRound() {
        start(open(6), 6);
        brokers.queue(2).add(Duration.ZERO, slot -> {});

        clock.advanceSeconds(3);
        brokers.of(2).own().check();
        brokers.of(2).own().check();
        brokers.runTasks();

        assertThat(brokers.finished).hasSize(6).containsOnlyOnce(true);
        assertThat(brokers.queue(2).hasWaiting()).isFalse();
    }

    @Test
    void aCommitterThatOnlyWaitsHasNoSlot() {
        WriterTeam team = team("orders", 2, Map.of());
        List<Writer> writers = start(open(team), 2);
        brokers.pending.remove(0).run();
        await(writers.get(0));

        team.check();
        team.check();
        assertThat(usedSlots()).containsExactly(0, 1, 0);

        brokers.runTasks();
        await(writers.get(1));
        team.check();
        assertThat(usedSlots()).containsExactly(1, 0, 0);
    }

    @Test
    void busyTablesShareSpareSlotsEquallyAndLeaveNoneIdle() {
        brokers = new TestBrokers(clock, 1, 6);
        Writers first = team("first", 50, Map.of()).open(TestBrokers.anySlot());
        Writers second = team("second", 50, Map.of()).open(TestBrokers.anySlot());
        assertThat(start(first, 50)).hasSize(1 + 6);
        assertThat(start(second, 50)).isEmpty();
        brokers.runTasks();

        assertThat(start(first, 50)).hasSize(1 + 3);
        assertThat(start(second, 2)).hasSize(1 + 1);
        brokers.runTasks();
        assertThat(start(first, 50)).hasSize(1 + 5);
        brokers.runTasks();

        clock.advanceSeconds(30);
        assertThat(start(first, 50)).hasSize(1 + 6);
    }
}
