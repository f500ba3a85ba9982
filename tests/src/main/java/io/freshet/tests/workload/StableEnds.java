// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import io.freshet.tests.checker.Operation.Function;
import io.freshet.tests.checker.Operation.Type;
import io.freshet.tests.checker.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** When all clients have stopped: waits until no transaction is open any more, and writes down how far readers can come. */
final class StableEnds {
    private static final long PAUSE_NANOS = Duration.ofMillis(200).toNanos();
    /** More than a transaction's time, and the pause between the coordinator's looks at it. */
    private static final long MAX_NANOS = Duration.ofSeconds(30).toNanos();

    private final WorkloadState state;

    StableEnds(WorkloadState state) {
        this.state = state;
    }

    /** Every record of the topic counts from here on as one that must be read, if its transaction was committed. */
    void await() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + MAX_NANOS;
        List<Step> ends = List.of();
        try (Admin admin = Admin.create(state.connection())) {
            while (!isStable(ends) && System.nanoTime() - deadlineNanos < 0) {
                try {
                    ends = ends(admin);
                } catch (ExecutionException e) {
                    state.failed("ends", e);
                }
                LockSupport.parkNanos(isStable(ends) ? 0 : PAUSE_NANOS);
            }
        }
        if (ends.isEmpty()) {
            state.problem("the end offsets of " + state.topic() + " are unavailable");
        }
        state.history().add(state.newProcess(), Type.OK, Function.ENDS, ends);
        for (int partition = 0; partition < ends.size(); partition++) {
            state.endsAt(partition, ends.get(partition).offset());
        }
    }

    private static boolean isStable(List<Step> ends) {
        return !ends.isEmpty() && ends.stream().allMatch(end -> end.offset() == end.value());
    }

    private List<Step> ends(Admin admin) throws ExecutionException, InterruptedException {
        List<Long> all = offsets(admin, IsolationLevel.READ_UNCOMMITTED);
        List<Long> stable = offsets(admin, IsolationLevel.READ_COMMITTED);
        List<Step> ends = new ArrayList<>();
        for (int partition = 0; partition < state.partitions(); partition++) {
            ends.add(Step.poll(state.partition(partition).toString(), stable.get(partition), all.get(partition)));
        }
        return ends;
    }

    private List<Long> offsets(Admin admin, IsolationLevel isolation) throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        for (int partition = 0; partition < state.partitions(); partition++) {
            latest.put(state.partition(partition), OffsetSpec.latest());
        }
        ListOffsetsResult result = admin.listOffsets(latest, new ListOffsetsOptions(isolation));
        List<Long> offsets = new ArrayList<>();
        for (int partition = 0; partition < state.partitions(); partition++) {
            offsets.add(result.partitionResult(state.partition(partition)).get().offset());
        }
        return offsets;
    }
}
