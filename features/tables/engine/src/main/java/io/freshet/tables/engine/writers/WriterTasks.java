// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.writers;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.writers.TaskMessages.Poll;
import io.freshet.tables.engine.writers.TaskMessages.Request;
import io.freshet.tables.engine.writers.TaskMessages.Reserve;
import io.freshet.tables.engine.writers.TaskMessages.Response;
import io.freshet.tables.engine.writers.TaskMessages.Start;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of committers, of this broker and of others, in the slots that no round needs. A task starts only with a reserved ticket
 * and only once. A ticket expires when its committer stops polling. Thread-safe; no call blocks.
 */
public final class WriterTasks {
    private static final Logger LOG = LoggerFactory.getLogger(WriterTasks.class);
    private static final long RESERVATION_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A task runs at least this long before it returns its slot to a waiting round. */
    private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** A large response would delay the other requests on its connection. */
    private static final int MAX_CHUNK_LENGTH = 256 << 10;

    private final Work writer;
    private final RoundQueue slots;
    private final Executor threads;
    private final Function<TopicTable, Optional<String>> rejection;
    private final Clock clock;
    private final FairShares shares;
    private final Map<String, Task> tasks = new HashMap<>();
    private long usedNanos;
    private boolean isClosed;

    /** {@link TableWriter#write}. */
    public interface Work {
        WriteResult write(TopicTable topic, WriteTask task, BooleanSupplier mustFinish);
    }

    private static final class Task {
        final TopicTable topic;

        /** Null if the task uses its committer's slot, or has returned its own. */
        RoundQueue.@Nullable Slot slot;

        long expiryNanos;
        long startedNanos;
        boolean isStarted;
        volatile boolean mustFinish;

        @Nullable
        String result;

        @Nullable
        String error;

        Task(TopicTable topic, RoundQueue.@Nullable Slot slot, long expiryNanos) {
            this.topic = topic;
            this.slot = slot;
            this.expiryNanos = expiryNanos;
        }

        void releaseSlot() {
            if (slot != null) {
                slot.release();
                slot = null;
            }
        }
    }

    /** @param rejection why this broker must not write a table; does not block */
    public WriterTasks(
            Work writer,
            RoundQueue slots,
            Executor threads,
            Function<TopicTable, Optional<String>> rejection,
            Clock clock) {
        this.writer = writer;
        this.slots = slots;
        this.threads = threads;
        this.rejection = rejection;
        this.clock = clock;
        shares = new FairShares(clock);
        usedNanos = clock.nanoTime() - RECENT_NANOS;
    }

    public synchronized Response serve(Request request) {
        if (request.reserve() != null) {
            return reserve(request.reserve());
        } else if (request.start() != null) {
            return start(request.start());
        } else if (request.poll() != null) {
            return poll(request.poll());
        } else if (request.cancel() != null) {
            cancel(request.cancel());
            return Response.EMPTY;
        }
        return Response.failure("The request is unknown; make sure that all brokers run the same version");
    }

    /** Reserves the slot that a committer of this broker has for its round. */
    synchronized void lend(String ticket, TopicTable topic) {
        tasks.put(ticket, new Task(topic, null, clock.nanoTime() + LEASE_NANOS));
    }

    private Response reserve(Reserve request) {
        Optional<String> reason =
                isClosed ? Optional.of("The broker is shutting down") : rejection.apply(request.topic());
        if (reason.isPresent()) {
            return Response.failure(reason.get());
        }
        String table = request.topic().topicId();
        List<String> granted = new ArrayList<>(
                request.tickets().stream().filter(tasks::containsKey).toList());
        List<String> missing =
                request.tickets().stream().filter(id -> !tasks.containsKey(id)).toList();
        int held = slotsByTable().getOrDefault(table, 0);
        int allowed = shares.claim(table, held + missing.size(), slots.spareCount());
        for (String ticket : missing.subList(0, Math.max(0, allowed - held))) {
            slots.tryTake().ifPresent(slot -> {
                tasks.put(ticket, new Task(request.topic(), slot, clock.nanoTime() + RESERVATION_NANOS));
                granted.add(ticket);
            });
        }
        return new Response(granted, null, 0, null);
    }

    private Map<String, Integer> slotsByTable() {
        return tasks.values().stream()
                .filter(task -> task.slot != null)
                .collect(Collectors.toMap(task -> task.topic.topicId(), task -> 1, Integer::sum));
    }

    private Response start(Start request) {
        Task task = tasks.get(request.ticket());
        if (task == null) {
            return expired();
        }
        if (!task.isStarted) {
            try {
                threads.execute(() -> run(task, request.task()));
            } catch (RejectedExecutionException e) {
                cancel(request.ticket());
                return Response.failure("The broker is overloaded or shutting down");
            }
            task.isStarted = true;
            task.startedNanos = clock.nanoTime();
        }
        renew(task);
        return Response.EMPTY;
    }

    private void run(Task task, WriteTask work) {
        String result = null;
        String error = null;
        try {
            result = TaskMessages.encode(writer.write(task.topic, work, () -> task.mustFinish));
        } catch (RuntimeException | Error e) {
            LOG.debug("A task for the table of topic {} failed", task.topic.topic(), e);
            error = String.valueOf(FreshetException.of(e).getMessage());
        }
        synchronized (this) {
            task.result = result;
            task.error = error;
            task.releaseSlot();
        }
    }

    private Response poll(Poll request) {
        Task task = tasks.get(request.ticket());
        if (task == null) {
            return expired();
        }
        renew(task);
        if (request.finish()) {
            task.mustFinish = true;
        }
        String result = task.result;
        if (result == null) {
            return task.error == null ? Response.EMPTY : Response.failure(task.error);
        }
        int start = Math.max(0, Math.min(request.position(), result.length()));
        int end = Math.min(result.length(), start + MAX_CHUNK_LENGTH);
        if (end < result.length() && Character.isLowSurrogate(result.charAt(end))) {
            end++;
        }
        return new Response(List.of(), result.substring(start, end), result.length(), null);
    }

    private static Response expired() {
        return Response.failure("The task has expired, or the broker has restarted");
    }

    private void renew(Task task) {
        usedNanos = clock.nanoTime();
        task.expiryNanos = usedNanos + LEASE_NANOS;
        if (task.slot != null) {
            shares.renew(task.topic.topicId());
        }
    }

    /** A running task keeps its slot until it has ended. */
    private void cancel(String ticket) {
        Task task = tasks.remove(ticket);
        if (task != null) {
            task.mustFinish = true;
            if (!task.isStarted) {
                task.releaseSlot();
            }
        }
    }

    /** Expires tickets, and ends one task for each waiting round. Must be called periodically. */
    public synchronized void check() {
        long nowNanos = clock.nanoTime();
        tasks.entrySet().stream()
                .filter(entry -> nowNanos - entry.getValue().expiryNanos >= 0)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::cancel);
        List<Task> running = tasks.values().stream()
                .filter(task -> task.isStarted && task.slot != null)
                .toList();
        long ending = running.stream().filter(task -> task.mustFinish).count();
        Map<String, Integer> held = slotsByTable();
        running.stream()
                .filter(task -> !task.mustFinish && nowNanos - task.startedNanos >= SLICE_NANOS)
                .sorted(Comparator.comparingInt(task -> -held.getOrDefault(task.topic.topicId(), 0)))
                .limit(Math.max(0, slots.waitingCount() - ending))
                .forEach(task -> task.mustFinish = true);
    }

    /** Whether the writer process is worth keeping for tasks. */
    public synchronized boolean wasRecentlyUsed() {
        return clock.nanoTime() - usedNanos < RECENT_NANOS;
    }

    /** Ends all tasks. Their results can still be fetched. */
    public synchronized void stop() {
        isClosed = true;
        tasks.values().forEach(task -> task.mustFinish = true);
    }
}
