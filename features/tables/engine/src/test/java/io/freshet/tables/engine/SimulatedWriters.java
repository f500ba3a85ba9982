// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.split.Writers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Writers on an unreliable network, in virtual time. They run in the committer's thread, while it waits for them. */
final class SimulatedWriters implements Writers, Clock {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Random random;
    private final BiFunction<WriteTask, BooleanSupplier, WriteResult> write;
    private final Runnable meanwhile;
    private final List<WriteResult> earlier = new ArrayList<>();
    private final List<WriteTask> abandoned = new ArrayList<>();
    private long nowMs;

    /** The percentage of tasks that get a fault. */
    int faultPercent;

    List<Fault> faults = List.of(Fault.DIES_AT_ONCE, Fault.DIES_AFTER_WRITING, Fault.HANGS, Fault.STALE);

    /** Modifies a result in flight, to plant a bug. */
    BiFunction<WriteTask, WriteResult, WriteResult> tamper = (task, result) -> result;

    int splitCommits;
    int deferredSolos;

    enum Fault {
        NONE,
        DIES_AT_ONCE,
        DIES_AFTER_WRITING,
        /** It writes later, when its committer has moved on. */
        HANGS,
        /** The result of an earlier task arrives instead. */
        STALE
    }

    /** @param meanwhile what others do while a committer waits */
    SimulatedWriters(Random random, BiFunction<WriteTask, BooleanSupplier, WriteResult> write, Runnable meanwhile) {
        this.random = random;
        this.write = write;
        this.meanwhile = meanwhile;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        nowMs += 100;
        return nowMs * 1_000_000;
    }

    @Override
    public List<Writer> assign(Map<Integer, Long> backlog) {
        int count = 2 + random.nextInt(2);
        Map<Integer, Set<Integer>> shares = new TreeMap<>();
        int next = random.nextInt(count);
        for (int partition : new TreeSet<>(backlog.keySet())) {
            shares.computeIfAbsent(next++ % count, writer -> new HashSet<>()).add(partition);
        }
        return shares.values().stream().<Writer>map(SimulatedWriter::new).toList();
    }

    @Override
    public void await() {
        nowMs += random.nextInt(1_000);
        if (!abandoned.isEmpty() && random.nextInt(20) == 0) {
            run(abandoned.remove(0), () -> false);
        }
        meanwhile.run();
    }

    @Override
    public void deferSolo() {
        deferredSolos++;
    }

    @Override
    public void committed(Work work) {
        splitCommits += work.writers() > 1 ? 1 : 0;
    }

    private Optional<WriteResult> run(WriteTask task, BooleanSupplier mustFinish) {
        try {
            WriteResult result = sent(write.apply(sent(task, WriteTask.class), mustFinish), WriteResult.class);
            earlier.add(result);
            return Optional.of(result);
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.UNAVAILABLE) {
                throw new AssertionError(e);
            }
            return Optional.empty();
        }
    }

    private static <T> T sent(T message, Class<T> type) {
        try {
            return JSON.readValue(JSON.writeValueAsBytes(message), type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class SimulatedWriter implements Writer {
        private final Set<Integer> partitions;
        private final Fault fault;
        private final long readyMs = nowMs + random.nextInt(2_000);
        private @Nullable WriteTask task;

        SimulatedWriter(Set<Integer> partitions) {
            this.partitions = partitions;
            fault = random.nextInt(100) < faultPercent ? faults.get(random.nextInt(faults.size())) : Fault.NONE;
        }

        @Override
        public Set<Integer> partitions() {
            return partitions;
        }

        @Override
        public void start(WriteTask started) {
            if (fault == Fault.DIES_AT_ONCE) {
                throw died();
            }
            task = started;
        }

        @Override
        public Optional<WriteResult> poll() {
            WriteTask own = task;
            if (own == null || nowMs < readyMs || fault == Fault.HANGS) {
                return Optional.empty();
            }
            if (fault == Fault.STALE && !earlier.isEmpty()) {
                WriteResult stale = earlier.stream()
                        .filter(result -> result.parts().keySet().equals(partitions))
                        .reduce((first, last) -> last)
                        .orElse(earlier.get(0));
                return Optional.of(tamper.apply(own, stale));
            }
            int[] requests = {0};
            Optional<WriteResult> result = run(own, () -> requests[0]++ > 0 && random.nextInt(4) == 0);
            if (result.isEmpty() || fault == Fault.DIES_AFTER_WRITING) {
                throw died();
            }
            return Optional.of(tamper.apply(own, result.get()));
        }

        @Override
        public void finish() {
            // The request is lost: a writer finishes at a random moment.
        }

        @Override
        public void cancel() {
            if (task != null && fault == Fault.HANGS) {
                abandoned.add(task);
            }
        }

        private FreshetException died() {
            return new FreshetException(ErrorKind.UNAVAILABLE, "The writer died");
        }
    }
}
