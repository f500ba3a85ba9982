// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import io.freshet.tests.checker.Operation.Function;
import io.freshet.tests.checker.Operation.Type;
import io.freshet.tests.checker.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** The only member of a group. It reads and commits all records once, even across rebalances, and any error fails the workload. */
record GroupReader(WorkloadState state, String group, List<Thread> producers) implements Runnable {
    private static final int RECORDS_PER_COMMIT = 20;

    @Override
    public void run() {
        int process = state.newProcess();
        try (KafkaConsumer<byte[], byte[]> consumer =
                state.consumer(Map.of("group.id", group, "default.api.timeout.ms", "60000"))) {
            consumer.subscribe(List.of(state.topic()));
            long consumed = 0;
            long committed = 0;
            while (!state.isAborted() && (producers.stream().anyMatch(Thread::isAlive) || consumed < state.values())) {
                List<Step> steps = new ArrayList<>();
                consumer.poll(Duration.ofMillis(200)).forEach(record -> steps.add(PollingClient.step(record)));
                state.history().add(process, Type.OK, Function.POLL, steps);
                consumed += steps.size();
                if (consumed >= committed + RECORDS_PER_COMMIT) {
                    consumer.commitSync();
                    committed = consumed;
                }
            }
            consumer.commitSync();
        }
    }
}
