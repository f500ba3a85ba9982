// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import io.freshet.tests.checker.HistoryWriter;
import io.freshet.tests.checker.Operation.Function;
import io.freshet.tests.checker.Operation.Type;
import io.freshet.tests.checker.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Writes unique values to all partitions at a limited rate. Every send must be acknowledged. */
final class MovedProducer extends MovedClient {
    static final int PARTITIONS = 6;

    private static final int RECORDS_PER_ROUND = 60;

    private final Library library;
    private final String topic;
    private final HistoryWriter history;
    private final int process;
    private final long roundNanos;
    private final AtomicLong longestPauseNanos = new AtomicLong();
    private long nextValue;

    interface Library {
        Sender open(String bootstrap, String topic) throws IOException;
    }

    MovedProducer(
            String name, Library library, String topic, HistoryWriter history, int process, int recordsPerSecond) {
        super(name);
        this.library = library;
        this.topic = topic;
        this.history = history;
        this.process = process;
        roundNanos = TimeUnit.SECONDS.toNanos(RECORDS_PER_ROUND) / recordsPerSecond;
        nextValue = process * 1_000_000_000L;
    }

    /** The longest wait for acknowledgements since the last call. */
    long takeLongestPauseMs() {
        return TimeUnit.NANOSECONDS.toMillis(longestPauseNanos.getAndSet(0));
    }

    @Override
    void run(String bootstrap) throws Exception {
        try (Sender sender = library.open(bootstrap, topic)) {
            while (isRunning()) {
                long began = System.nanoTime();
                send(sender);
                long took = System.nanoTime() - began;
                longestPauseNanos.accumulateAndGet(took, Math::max);
                progressed();
                LockSupport.parkNanos(roundNanos - took);
            }
        }
    }

    private void send(Sender sender) throws Exception {
        List<Sender.Value> values = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < RECORDS_PER_ROUND; i++) {
            values.add(new Sender.Value(i % PARTITIONS, nextValue));
            steps.add(Step.send(topic + "-" + i % PARTITIONS, nextValue++));
        }
        history.add(process, Type.INVOKE, Function.SEND, steps);
        List<Long> offsets = sender.send(values);
        for (int i = 0; i < RECORDS_PER_ROUND; i++) {
            steps.set(
                    i,
                    Step.send(steps.get(i).key(), offsets.get(i), steps.get(i).value()));
        }
        history.add(process, Type.OK, Function.SEND, steps);
    }
}
