// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.api.TableCluster;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.formats.SchemaIds;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Brokers with IDs from 1, on one thread. Broker {@code 1 + p % count} leads partition p. A task lasts until the test runs it. */
public final class TestBrokers {
    final List<Runnable> pending = new ArrayList<>();
    final Set<Integer> down = new HashSet<>();

    /** For each task that has run, whether it had been asked to finish. */
    final List<Boolean> finished = new ArrayList<>();

    List<String> files = List.of("file");
    public Function<String, CompletableFuture<Map<Integer, Long>>> stableOffsets =
            topic -> CompletableFuture.completedFuture(Map.of());
    int responsesToLose;
    int maxResponseLength;

    private final Map<Integer, WriterBrokers> brokers = new HashMap<>();
    private final Map<Integer, RoundQueue> queues = new HashMap<>();

    public TestBrokers(Clock clock, int count, int slots) {
        for (int id = 1; id <= count; id++) {
            RoundQueue queue = new RoundQueue(round -> {}, slots, slots + 4, clock);
            Member member = new Member(id);
            WriterTasks tasks = new WriterTasks(this::write, queue, pending::add, member::rejection, clock);
            queues.put(id, queue);
            brokers.put(id, new WriterBrokers(member, tasks, clock, Randomness.secure()));
        }
    }

    public static RoundQueue.Slot anySlot() {
        return new RoundQueue(Runnable::run, 1, 1, new SteppedClock()).tryTake().orElseThrow();
    }

    public WriterBrokers of(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    RoundQueue queue(int id) {
        return Objects.requireNonNull(queues.get(id));
    }

    void runTasks() {
        pending.forEach(Runnable::run);
        pending.clear();
    }

    private WriteResult write(TopicTable topic, WriteTask task, BooleanSupplier mustFinish) {
        finished.add(mustFinish.getAsBoolean());
        return new WriteResult(
                task.id(),
                task.basis(),
                Map.of(),
                files,
                List.of(),
                null,
                null,
                SchemaIds.NONE,
                WriteResult.Ending.DONE);
    }

    private final class Member implements TableCluster {
        private final int id;

        Member(int id) {
            this.id = id;
        }

        @Override
        public int brokerId() {
            return id;
        }

        @Override
        public Layout layout(TopicTable topic) {
            Map<Integer, Integer> leaders = new HashMap<>();
            for (int partition = 0; partition < 100; partition++) {
                leaders.put(partition, 1 + partition % brokers.size());
            }
            return new Layout(brokers.keySet(), leaders, Map.of());
        }

        @Override
        public CompletableFuture<Map<Integer, Long>> stableOffsets(TopicTable topic) {
            return stableOffsets.apply(topic.topic());
        }

        @Override
        public Optional<String> rejection(TopicTable topic) {
            return Optional.empty();
        }

        @Override
        public CompletableFuture<String> send(int brokerId, String request) {
            FreshetException lost = new FreshetException(ErrorKind.INDETERMINATE, "No response");
            if (down.contains(brokerId)) {
                return CompletableFuture.failedFuture(lost);
            }
            String response = TaskMessages.encode(
                    of(brokerId).own().serve(TaskMessages.decode(request, TaskMessages.Request.class)));
            maxResponseLength = Math.max(maxResponseLength, response.length());
            if (responsesToLose > 0) {
                responsesToLose--;
                return CompletableFuture.failedFuture(lost);
            }
            return CompletableFuture.completedFuture(response);
        }
    }
}
