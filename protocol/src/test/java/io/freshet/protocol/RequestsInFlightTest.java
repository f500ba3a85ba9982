// SPDX-License-Identifier: Apache-2.0
package io.freshet.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how many requests a connection may have in flight while the handler does not respond. */
class RequestsInFlightTest extends ServerOnSockets {
    private static final int MEMORY_BYTES = 8 << 20;
    private static final int SENT = 1_000;

    private final LinkedBlockingDeque<KafkaRequest> waiting = new LinkedBlockingDeque<>();
    private final AtomicInteger handled = new AtomicInteger();
    private volatile boolean hasEnded;

    @BeforeEach
    void startStalled() {
        start(config().withLimits(config().limits().withRequestMemoryBytes(MEMORY_BYTES)), request -> {
            handled.incrementAndGet();
            waiting.add(request);
            if (hasEnded) {
                completeAll();
            }
        });
    }

    /** A disconnect frees its request's memory at once, so the event loop can start further requests before it closes the connection. */
    @AfterEach
    void completeAll() {
        hasEnded = true;
        for (KafkaRequest request = waiting.poll(); request != null; request = waiting.poll()) {
            request.disconnect("the test has ended");
        }
    }

    @Test
    void theHeapBoundsSmallRequestsAndTheResponsesThatWaitInOrder() throws Exception {
        try (RawClient client = new RawClient(port)) {
            int admitted = flood(client, small(), 300);
            assertThat(admitted).isLessThan(400);
            while (waiting.size() > 1) {
                respond(waiting.removeLast());
            }
            assertThat(settledCount(1)).isEqualTo(1);

            for (int i = admitted - 1; i < SENT; i++) {
                respond(waiting.take());
            }
            for (int i = 0; i < SENT; i++) {
                assertThat(client.readCorrelationId()).isEqualTo(i);
            }
            assertThat(flood(client, small(), admitted)).isEqualTo(admitted);
        }
    }

    @Test
    void aClosedConnectionCountsUntilItsRequestsComplete() throws Exception {
        try (RawClient first = new RawClient(port);
                RawClient second = new RawClient(port);
                RawClient third = new RawClient(port)) {
            int alone = flood(first, small(), 300);
            for (int i = 0; i < 10; i++) {
                respond(waiting.removeLast());
            }
            waiting.removeLast().disconnect("test");
            assertThat(first.isClosedByServer()).isTrue();
            assertThat(flood(second, small(), 200)).isLessThan(300);

            waiting.removeLast().disconnect("test");
            assertThat(second.isClosedByServer()).isTrue();
            while (!waiting.isEmpty()) {
                respond(waiting.remove());
            }
            await().until(() -> memoryInUse() == 0);
            assertThat(flood(third, small(), alone)).isEqualTo(alone);
        }
    }

    @Test
    void aBusyEventLoopStartsMoreRequestsBeforeADisconnectTakesEffect() throws Exception {
        CompletableFuture<Boolean> mayContinue = new CompletableFuture<>();
        try (RawClient client = new RawClient(port)) {
            // One write, so that the server has already read the requests that it cannot admit yet.
            ByteArrayOutputStream frames = new ByteArrayOutputStream();
            for (int i = 0; i < 400; i++) {
                frames.writeBytes(RawClient.frame(small(), i));
            }
            client.send(frames.toByteArray());
            int admitted = settledCount(300);
            KafkaRequest first = waiting.remove();
            first.runOnEventLoop(mayContinue::join);
            respond(first);
            completeAll();
            mayContinue.complete(true);

            await().until(() ->
                    meters.get("freshet.network.connections").gauge().value() == 0);
            assertThat(handled).hasValueGreaterThan(admitted);
            await().untilAsserted(() -> assertThat(memoryInUse()).isZero());
        } finally {
            mayContinue.complete(true);
        }
    }

    @Test
    void aStalledConnectionLeavesRequestMemoryForOthers() throws Exception {
        AbstractRequest large = produce(new byte[200_000], (short) -1);
        try (RawClient stalled = new RawClient(port);
                RawClient other = new RawClient(port)) {
            flood(stalled, large, 5);
            assertThat(memoryInUse()).isLessThan(MEMORY_BYTES / 3.0);
            flood(other, large, 5);
        }
    }

    @Test
    void waitingRequestsWithoutAcksAreHandledAfterTheProducerDisconnects() throws Exception {
        int sent = 450;
        try (RawClient client = new RawClient(port)) {
            for (int i = 0; i < sent; i++) {
                client.send(RawClient.frame(produce(new byte[1], (short) 0), i));
            }
        }
        assertThat(settledCount(300)).isLessThan(sent);

        for (int i = 0; i < sent; i++) {
            KafkaRequest request = Objects.requireNonNull(waiting.poll(20, TimeUnit.SECONDS), "request " + i);
            assertThat(request.header().correlationId()).isEqualTo(i);
            request.respondNothing(CompletableFuture.completedFuture(null));
        }
        await().until(() -> meters.get("freshet.network.connections").gauge().value() == 0);
    }

    @Test
    void aPauseInTheMiddleOfAFrameLosesNoRequestOfAProducerThatDisconnects() throws Exception {
        byte[] split = RawClient.frame(produce(new byte[40_000], (short) 0), 1);
        byte[] last = RawClient.frame(produce(new byte[1], (short) 0), 2);
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.frame(produce(new byte[1], (short) 0), 0));
            client.send(Arrays.copyOf(split, 39_000));
            await().until(() -> memoryInUse() > 40_000);
            KafkaRequest first = waiting.take();
            CompletableFuture.runAsync(() -> first.pause(500), first::runOnEventLoop)
                    .join();
            first.respondNothing(CompletableFuture.completedFuture(null));
            client.send(concat(Arrays.copyOfRange(split, 39_000, split.length), last));
        }

        await().until(() -> meters.get("freshet.network.connections").gauge().value() == 0);
        assertThat(waiting)
                .extracting(request -> request.header().correlationId())
                .containsExactly(1, 2);
    }

    @Test
    void otherApisStopAtTheCount() throws Exception {
        try (RawClient client = new RawClient(port)) {
            assertThat(flood(client, new WriteTxnMarkersRequest.Builder(List.of()).build((short) 1), 100))
                    .isEqualTo(100);
        }
    }

    @Test
    void aBulkConnectionMovesToAnotherLoopWithItsRequestsInFlight() throws Exception {
        try (RawClient client = new RawClient(port)) {
            flood(client, small(), 300);
            double before = memoryInUse();
            KafkaRequest first = waiting.element();
            CompletableFuture.runAsync(() -> first.markAsBulk(1 << 20), first::runOnEventLoop)
                    .get();
            assertThat(memoryInUse()).isLessThan(before);

            for (int i = 0; i < SENT; i++) {
                respond(waiting.take());
            }
            for (int i = 0; i < SENT; i++) {
                assertThat(client.readCorrelationId()).isEqualTo(i);
            }
            assertThat(CompletableFuture.supplyAsync(
                                    () -> Thread.currentThread().getName(), first::runOnEventLoop)
                            .get())
                    .startsWith("freshet-bulk");
        }
    }

    /** Returns how many of the requests reach the handler. */
    private int flood(RawClient client, AbstractRequest request, int minAdmitted) {
        int before = waiting.size();
        pool.submit(() -> {
            for (int i = 0; i < SENT; i++) {
                client.send(RawClient.frame(request, i));
            }
            return SENT;
        });
        return settledCount(before + minAdmitted) - before;
    }

    private int settledCount(int min) {
        AtomicInteger last = new AtomicInteger();
        await().during(300, TimeUnit.MILLISECONDS)
                .until(() -> last.getAndSet(waiting.size()) == last.get() && last.get() >= min);
        return last.get();
    }

    private static AbstractRequest small() {
        return produce(new byte[1], (short) -1);
    }

    private static void respond(KafkaRequest request) {
        request.respond(new ProduceResponse(new ProduceResponseData()));
    }
}
