// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.outcome;

import static io.freshet.broker.fake.ScriptedPartitions.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.fake.ScriptedPartition;
import io.freshet.broker.fake.ScriptedPartitions;
import io.freshet.broker.fetch.FetchHandler;
import io.freshet.broker.fetch.FetchSessions;
import io.freshet.broker.partition.LastFailure;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.RequestHandler;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestOutcomesTest {
    private final ScriptedPartitions partitions = new ScriptedPartitions();
    private final ScriptedPartition orders =
            partitions.open("orders").add(batch(0, 1)).add(batch(1, 1)).advance();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final FetchHandler fetches = new FetchHandler(
            partitions.led(), FetchSessions.create(Clock.system(), 16), scheduler, 1 << 20, meters, Permissions.ALL);
    private long nowMs;
    private Optional<LastFailure> lastFailure = Optional.empty();
    private RequestOutcomes outcomes = outcomesOf(1, meters);

    private RequestOutcomes outcomesOf(int nodeId, MeterRegistry registry) {
        Clock clock = new Clock() {
            @Override
            public long wallMs() {
                return nowMs;
            }

            @Override
            public long nanoTime() {
                return TimeUnit.MILLISECONDS.toNanos(nowMs);
            }
        };
        return new RequestOutcomes(nodeId, partitions.cluster::image, id -> lastFailure, clock, registry);
    }

    @AfterEach
    void close() {
        partitions.close();
    }

    @Test
    void reportsOneStuckConsumerWhileOthersSucceed() {
        Runnable both = () -> {
            orders.readFailure = new FreshetException(ErrorKind.MISSING, "Object 7 is missing");
            fetch(0, 500, orders);
            orders.readFailure = null;
            fetch(1, 500, orders);
        };
        assertThat(after(25, both)).isEmpty();
        assertThat(after(10, both))
                .isEqualTo(
                        "Fetch requests for orders-0 at offset 0 have failed on broker 1 for 34 s: Object 7 is missing");
        assertThat(meters.get("freshet.partitions.failing").gauge().value()).isEqualTo(1);
        assertThat(after(1, () -> fetch(0, 500, orders))).isEmpty();
    }

    @Test
    void reportsAHangingFetchUntilItsClientHasLeft() {
        orders.holdsReads = true;
        FakeRequest request = fetch(0, 500, orders, partitions.open("idle"));
        assertThat(after(35, () -> {})).contains("orders-0", "do not complete").doesNotContain("idle");
        request.disconnected().complete("the client has left");
        assertThat(after(45, () -> {})).isEmpty();
    }

    @Test
    void reportsAPartitionThatResponsesKeepOmitting() {
        ScriptedPartition busy = partitions.open("busy").add(batch(0, 1)).advance();
        orders.holdsReads = true;
        assertThat(after(35, () -> fetch(0, 500, busy, orders)))
                .contains("orders-0", "read does not complete")
                .doesNotContain("busy");
    }

    @Test
    void ignoresLongPollsInvalidOffsetsAndRebalances() {
        assertThat(after(90, () -> {
                    fetch(2, 600_000, orders);
                    fetch(99, 500, orders);
                    send(
                            new JoinGroupRequest(new JoinGroupRequestData().setGroupId("g"), (short) 9),
                            request -> request.watch().waitsForClients(() -> CompletableFuture.completedFuture(true)));
                }))
                .isEmpty();
    }

    @Test
    void notLeaderCountsOnlyOnTheLeader() {
        partitions.resign(orders);
        assertThat(after(35, () -> fetch(0, 500, orders))).contains("orders-0");
        outcomes = outcomesOf(2, new SimpleMeterRegistry());
        assertThat(after(35, () -> fetch(0, 500, orders))).isEmpty();
    }

    @Test
    void aProducersMistakesNeitherRaiseNorHideAProblem() {
        Runnable mistakes = () -> List.of(
                        Errors.CORRUPT_MESSAGE,
                        Errors.MESSAGE_TOO_LARGE,
                        Errors.TOPIC_AUTHORIZATION_FAILED,
                        Errors.UNKNOWN_TOPIC_ID)
                .forEach(this::produce);
        assertThat(after(35, mistakes)).isEmpty();
        assertThat(after(35, () -> {
                    produce(Errors.REQUEST_TIMED_OUT);
                    mistakes.run();
                }))
                .contains("Produce requests for orders-0", "REQUEST_TIMED_OUT");
        assertThat(after(1, () -> produce(Errors.NONE))).isEmpty();
    }

    @Test
    void reportsCoordinatorsWithThePartitionsLastFailure() {
        partitions.open(Topic.GROUP_METADATA_TOPIC_NAME);
        partitions.open(Topic.TRANSACTION_STATE_TOPIC_NAME);
        lastFailure = Optional.of(new LastFailure(new IllegalStateException("invalid record"), 0));
        assertThat(after(35, () -> {
                    respond(
                            new JoinGroupRequest(new JoinGroupRequestData().setGroupId("g"), (short) 9),
                            Errors.COORDINATOR_LOAD_IN_PROGRESS);
                    respond(endTransaction("stuck"), Errors.CONCURRENT_TRANSACTIONS);
                    send(
                            endTransaction("other"),
                            request -> request.respond(new EndTxnResponse(new EndTxnResponseData())));
                }))
                .contains(
                        "group coordinator of __consumer_offsets-0",
                        "COORDINATOR_LOAD_IN_PROGRESS",
                        "invalid record",
                        "transaction coordinator of __transaction_state-0");
        assertThat(after(45, () -> {})).isEmpty();
    }

    @Test
    void aRebalanceHangsOnlyIfItsCoordinatorDoes() {
        AtomicReference<CompletableFuture<Boolean>> probe =
                new AtomicReference<>(CompletableFuture.completedFuture(true));
        send(
                new JoinGroupRequest(new JoinGroupRequestData().setGroupId("billing"), (short) 9),
                request -> request.watch().waitsForClients(probe::get));
        assertThat(after(100, () -> {})).isEmpty();

        CompletableFuture<Boolean> stuck = new CompletableFuture<>();
        probe.set(stuck);
        assertThat(after(35, () -> {})).contains("JoinGroup requests for the group coordinator", "do not complete");
        stuck.complete(true);
        assertThat(after(45, () -> {})).isEmpty();
    }

    private static AbstractRequest endTransaction(String id) {
        return new EndTxnRequest.Builder(new EndTxnRequestData().setTransactionalId(id), true).build((short) 5);
    }

    /** Runs the clients once a second, and returns the problems. */
    private String after(int seconds, Runnable clients) {
        for (int i = 0; i < seconds; i++) {
            clients.run();
            nowMs += 1_000;
            scheduler.advance(1_000);
            outcomes.check();
        }
        return outcomes.failing().stream().map(FailingPartition::what).collect(Collectors.joining("; "));
    }

    private void produce(Errors code) {
        ProduceResponseData data = new ProduceResponseData();
        data.responses()
                .add(new ProduceResponseData.TopicProduceResponse()
                        .setTopicId(orders.id().topicId())
                        .setPartitionResponses(
                                List.of(new ProduceResponseData.PartitionProduceResponse().setErrorCode(code.code()))));
        send(
                new ProduceRequest(new ProduceRequestData(), (short) 13),
                request -> request.respond(new ProduceResponse(data)));
    }

    private FakeRequest fetch(long offset, int waitMs, ScriptedPartition... from) {
        Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
        for (ScriptedPartition log : from) {
            wanted.put(
                    log.id().topicPartition(),
                    new FetchRequest.PartitionData(log.id().topicId(), offset, 0, 1_000, Optional.empty()));
        }
        return send(
                FetchRequest.Builder.forConsumer((short) 18, waitMs, 1, wanted).build((short) 18), fetches);
    }

    private void respond(AbstractRequest body, Errors code) {
        send(body, request -> request.respond(body.getErrorResponse(code.exception())));
    }

    private FakeRequest send(AbstractRequest body, RequestHandler handler) {
        FakeRequest request = new FakeRequest(body);
        outcomes.watching(handler).handle(request);
        return request;
    }
}
