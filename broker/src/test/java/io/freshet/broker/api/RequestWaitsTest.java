// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.protocol.KafkaRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.junit.jupiter.api.Test;

/** Requests are named by their connection and a number. */
class RequestWaitsTest {
    private static final HeartbeatRequest BODY = new HeartbeatRequest.Builder(new HeartbeatRequestData()).build();

    private final ManualScheduler scheduler = new ManualScheduler();
    private final RequestWaits waits = new RequestWaits(scheduler);
    private final Set<String> held = ConcurrentHashMap.newKeySet();
    private final List<String> resumed = new ArrayList<>();
    private Executor eventLoop = Runnable::run;
    private Runnable onResume = () -> {};
    private boolean isDisconnected;
    private int checks;

    @Test
    void anEventResumesTheRequestsOfEachConnectionInOrder() {
        held.addAll(List.of("a1", "a3", "b1"));
        List.of("a1", "b1", "a2", "a3", "a4", "c1").forEach(this::enqueue);
        assertThat(resumed).containsExactly("c1");

        release("a3");
        assertThat(resumed).containsExactly("c1");
        release("a1", "b1");
        assertThat(resumed).containsExactly("c1", "a1", "a2", "a3", "a4", "b1");
        assertThat(waits.isAnyQueued()).isFalse();
        assertThat(scheduler.taskCount()).isZero();
    }

    @Test
    void aRequestStaysQueuedUntilItsEventLoopHasResumedIt() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        eventLoop = tasks::add;
        held.add("a1");
        enqueue("a1");
        release("a1");
        release("a1");
        assertThat(waits.isQueued("a")).isTrue();
        assertThat(tasks).hasSize(1);

        held.add("a1");
        tasks.remove().run();
        assertThat(resumed).as("the condition has returned").isEmpty();
        release("a1");
        tasks.remove().run();
        assertThat(resumed).containsExactly("a1");
        assertThat(waits.isQueued("a")).isFalse();
    }

    @Test
    void theOldestRequestIsFirstAlthoughItHadToWaitAgain() {
        held.addAll(List.of("a1", "b1", "a2"));
        List.of("a1", "b1", "a2").forEach(this::enqueue);
        release("a1");
        release("a2", "b1");
        assertThat(resumed).containsExactly("a1", "b1", "a2");
    }

    @Test
    void anExpiredRequestTakesThoseBehindItAlong() {
        held.addAll(List.of("a1", "b1"));
        enqueue("a1", "a", 10);
        enqueue("b1", "b", 20);
        enqueue("a2", "a", 20);
        scheduler.advance(15);
        enqueue("a3");
        release("b1");
        assertThat(resumed).containsExactly("a1 expired", "a2 expired", "a3", "b1");
    }

    @Test
    void aRequestThatArrivesWhileOthersExpireDoesNotExpire() {
        held.add("a1");
        enqueue("a1", "a", 10);
        enqueue("a2");
        onResume = () -> {
            onResume = () -> {};
            enqueue("a3");
        };
        scheduler.advance(10);
        assertThat(resumed).containsExactly("a1 expired", "a2 expired", "a3");
    }

    @Test
    void checkingOneRequestChecksNoOther() {
        held.addAll(List.of("a1", "b1"));
        Runnable check = enqueue("a1");
        enqueue("b1");
        held.clear();
        check.run();
        assertThat(resumed).containsExactly("a1");
    }

    @Test
    void anEventChecksOnlyTheFirstRequestOfAConnection() {
        held.add("a1");
        for (int i = 1; i <= 1_000; i++) {
            enqueue("a" + i);
        }
        checks = 0;
        release();
        assertThat(checks).isEqualTo(1);
    }

    @Test
    void aLongQueueOfOneSenderKeepsItsOrderAcrossConnections() {
        List<String> sent = new ArrayList<>();
        AtomicInteger handOffs = new AtomicInteger();
        eventLoop = task -> {
            handOffs.incrementAndGet();
            task.run();
        };
        held.add("a0");
        for (int i = 0; i < 5_000; i++) {
            sent.add((i % 2 == 0 ? "a" : "b") + i);
            enqueue(sent.get(i), "sender", 1_000);
        }
        release("a0");
        assertThat(resumed).isEqualTo(sent);
        assertThat(handOffs).hasValueLessThan(100);
        assertThat(waits.isAnyQueued()).isFalse();
    }

    @Test
    void aConditionCanEndByTheClock() {
        held.add("lease");
        CompletableFuture<Void> ended = waits.during(() -> held.contains("lease"), 10_000);
        held.clear();
        scheduler.advance(RequestWaits.CLOCK_CHECK_MS);
        assertThat(ended).isDone();
        assertThat(scheduler.taskCount()).isZero();
    }

    @Test
    void aPostponedRequestProceedsAtItsDeadline() {
        waits.postpone(request("a", new FakeRequest(BODY)), () -> true, () -> resumed.add("a1"));
        scheduler.advance(RequestWaits.MAX_WAIT_MS - 1);
        assertThat(resumed).isEmpty();
        scheduler.advance(1);
        assertThat(resumed).containsExactly("a1");
    }

    @Test
    void aPostponedRequestOfAClosedConnectionIsDiscarded() {
        FakeRequest commit = new FakeRequest(BODY);
        held.add("a1");
        waits.postpone(request("a", commit), () -> held.contains("a1"), () -> resumed.add("a1"));
        isDisconnected = true;
        release("a1");
        assertThat(resumed).isEmpty();
        assertThat(commit.disconnected()).isDone();
    }

    @Test
    void aWaitThatRacesWithItsEventDoesNotMissIt() {
        try (Threads.SchedulerThread thread = Threads.scheduler("test-waits")) {
            // Without timers, only the event can end a wait.
            RequestWaits raced =
                    new RequestWaits((delayMs, task) -> delayMs == 0 ? thread.schedule(0, task) : () -> {});
            for (int i = 0; i < 5_000; i++) {
                AtomicBoolean mustWait = new AtomicBoolean(true);
                thread.schedule(0, () -> {
                    mustWait.set(false);
                    raced.wake();
                });
                assertThat(raced.during(mustWait::get, 1)).succeedsWithin(Duration.ofSeconds(30));
            }
        }
    }

    private void release(String... names) {
        List.of(names).forEach(held::remove);
        waits.wake();
        scheduler.advance(0);
    }

    private Runnable enqueue(String name) {
        return enqueue(name, name.substring(0, 1), 1_000);
    }

    private Runnable enqueue(String name, String sender, long maxMs) {
        KafkaRequest request = request(name.substring(0, 1), new FakeRequest(BODY));
        return waits.enqueue(request, sender, maxMs, new RequestWaits.Waiter() {
            @Override
            public boolean mustWait() {
                checks++;
                return held.contains(name);
            }

            @Override
            public void resume(boolean isExpired) {
                resumed.add(isExpired ? name + " expired" : name);
                onResume.run();
            }
        });
    }

    private KafkaRequest request(String connection, FakeRequest fake) {
        return new DelegatingRequest(fake.onEventLoop(eventLoop)) {
            @Override
            public String connectionId() {
                return connection;
            }

            @Override
            public boolean isDisconnected() {
                return isDisconnected;
            }
        };
    }
}
