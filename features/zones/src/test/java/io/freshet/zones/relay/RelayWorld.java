// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import static java.util.Objects.requireNonNull;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.objectstore.ObjectStore;
import io.freshet.zones.calls.BrokerCalls;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** A relay, its owners, their network and an object store, on virtual time. */
final class RelayWorld implements Clock, Scheduler {
    final Random random;
    final Store store = new Store();
    final Map<RelayObserver.Failure, Integer> failures = new HashMap<>();
    final Relay relay;

    RelayPolicy policy = new RelayPolicy(true, 140);
    Supplier<CallFault> callFaults = () -> CallFault.NONE;
    long callBytes;
    int callCount;
    long recordBytesByNetwork;

    private final long maxBytes;
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueMs).thenComparingLong(Task::number));
    private final Map<Integer, BrokerCalls.Handler> owners = new HashMap<>();
    private long nowMs;
    private long taskCount;
    private long lastEpoch;

    enum CallFault {
        NONE,
        LOST,
        SILENT,
        RESPONSE_LOST,
        LATE,
        DUPLICATED
    }

    private record Task(long dueMs, long number, Runnable work) {}

    RelayWorld(long seed, long maxBytes) {
        this.random = new Random(seed);
        this.maxBytes = maxBytes;
        this.relay = startRelay();
    }

    Relay startRelay() {
        return new Relay(parts(0), () -> policy, new RelayObserver() {
            @Override
            public void sentByNetwork(int ownerId, long recordBytes) {
                recordBytesByNetwork += recordBytes;
            }

            @Override
            public void failed(Failure failure) {
                failures.merge(failure, 1, Integer::sum);
            }
        });
    }

    /** Replaces an earlier process of that owner. */
    RelayReceiver startOwner(int ownerId, RelayReceiver.Handler handler) {
        return new RelayReceiver(parts(ownerId), handler);
    }

    private RelayParts parts(int brokerId) {
        return new RelayParts(brokerId, ++lastEpoch, new Calls(brokerId), store, this, this, Runnable::run, maxBytes);
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    @Override
    public Cancellable schedule(long delayMs, Runnable work) {
        Task task = new Task(nowMs + delayMs, taskCount++, work);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    void advance(long ms) {
        long untilMs = nowMs + ms;
        while (!tasks.isEmpty() && tasks.element().dueMs <= untilMs) {
            Task next = tasks.remove();
            nowMs = next.dueMs;
            next.work.run();
        }
        nowMs = untilMs;
    }

    CompletableFuture<Void> after(long delayMs) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        schedule(delayMs, () -> due.complete(null));
        return due;
    }

    private <T> CompletableFuture<T> failAfter(long delayMs, ErrorKind kind) {
        return after(delayMs).thenApply(due -> {
            throw new FreshetException(kind, "Injected");
        });
    }

    private final class Calls implements BrokerCalls {
        private final int brokerId;

        Calls(int brokerId) {
            this.brokerId = brokerId;
        }

        @Override
        public void serve(Subject subject, Handler handler) {
            owners.put(brokerId, handler);
        }

        @Override
        public CompletableFuture<ByteBuffer> call(int ownerId, Subject subject, ByteBuffer request) {
            callCount++;
            callBytes += request.remaining();
            CallFault fault = owners.containsKey(ownerId) ? callFaults.get() : CallFault.LOST;
            if (fault == CallFault.LATE || fault == CallFault.DUPLICATED) {
                deliver(random.nextInt(3_000), ownerId, request);
            }
            return switch (fault) {
                case NONE, DUPLICATED -> deliver(1, ownerId, request);
                case LOST, LATE -> failAfter(1, ErrorKind.INDETERMINATE);
                case SILENT -> failAfter(10_000, ErrorKind.INDETERMINATE);
                case RESPONSE_LOST ->
                    deliver(1, ownerId, request).thenCompose(lost -> failAfter(1, ErrorKind.INDETERMINATE));
            };
        }

        private CompletableFuture<ByteBuffer> deliver(long delayMs, int ownerId, ByteBuffer request) {
            return after(delayMs)
                    .thenCompose(due -> requireNonNull(owners.get(ownerId)).handle(request.duplicate()))
                    .thenCompose(response -> {
                        callBytes += response.remaining();
                        return after(1).thenApply(due -> response);
                    });
        }
    }

    /** A negative latency is a failure after that time. */
    final class Store implements ObjectStore {
        final NavigableMap<String, byte[]> objects = new TreeMap<>();
        ToIntFunction<Integer> putMs = sizeBytes -> 30;
        ToIntFunction<Integer> getMs = sizeBytes -> 20;
        boolean corruptsReads;
        int puts;
        int gets;
        int deletes;
        private final Map<String, Long> modifiedAtMs = new HashMap<>();

        private CompletableFuture<Void> take(int ms) {
            return ms < 0 ? failAfter(-ms, ErrorKind.UNAVAILABLE) : after(ms);
        }

        @Override
        public CompletableFuture<Void> put(String key, List<ByteBuffer> body) {
            puts++;
            ByteBuffer whole = ByteBuffer.allocate(
                    body.stream().mapToInt(ByteBuffer::remaining).sum());
            return take(putMs.applyAsInt(whole.capacity())).thenRun(() -> {
                body.forEach(part -> whole.put(part.duplicate()));
                objects.put(key, whole.array());
                modifiedAtMs.put(key, nowMs);
            });
        }

        @Override
        public CompletableFuture<Void> read(String key, long position, ByteBuffer target) {
            gets++;
            return take(getMs.applyAsInt(target.remaining())).thenRun(() -> {
                target.put(requireNonNull(objects.get(key)), (int) position, target.remaining());
                if (corruptsReads) {
                    target.put(target.limit() - 1, (byte) ~target.get(target.limit() - 1));
                }
            });
        }

        @Override
        public CompletableFuture<ListPage> list(String prefix, String startAfter, int maxKeys) {
            List<ObjectStat> found = objects.tailMap(startAfter, false).keySet().stream()
                    .filter(key -> key.startsWith(prefix))
                    .map(key -> new ObjectStat(key, 0, modifiedAtMs.getOrDefault(key, 0L)))
                    .toList();
            return CompletableFuture.completedFuture(
                    new ListPage(found.stream().limit(maxKeys).toList(), found.size() > maxKeys));
        }

        @Override
        public CompletableFuture<DeleteOutcome> delete(Collection<String> keys) {
            deletes++;
            keys.forEach(objects::remove);
            return CompletableFuture.completedFuture(new DeleteOutcome(Map.of()));
        }

        @Override
        public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Optional<ObjectStat>> stat(String key) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String describe() {
            return "test";
        }

        @Override
        public void close() {}
    }
}
