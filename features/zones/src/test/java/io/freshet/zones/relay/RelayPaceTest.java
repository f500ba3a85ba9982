// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.wal.ProducerWindow;
import io.freshet.wal.Urgency;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Latency and cost with S3's latencies and list prices, on virtual time. */
class RelayPaceTest {
    private static final double MIB = 1 << 20;
    private static final int BATCH_BYTES = 4_096;
    private static final int SECONDS = 10;

    private final RelayWorld world = new RelayWorld(1, 64 << 20);
    private final RelayConnection connection = new RelayConnection();
    private RelayMessage batch = RelayMessage.of(ByteBuffer.allocate(BATCH_BYTES));
    private final List<Long> latenciesMs = new ArrayList<>();
    private boolean isStopped;
    private int maxRecords = 1;
    private int lastRecords;

    RelayPaceTest() {
        world.store.putMs = size -> (int) (25 + 6 * size / MIB + 15 * world.random.nextExponential());
        world.store.getMs = size -> (int) (12 + 6 * size / MIB + 8 * world.random.nextExponential());
        // As long as a response with offsets in the billions.
        RelayReceiver.Handler owner = message -> CompletableFuture.completedFuture(ByteBuffer.allocate(12));
        world.startOwner(1, owner);
        world.startOwner(2, owner);
    }

    private CompletableFuture<Void> send(int ownerId) {
        long sentMs = world.wallMs();
        int records = maxRecords == 1 ? 1 : 1 + world.random.nextInt(maxRecords);
        lastRecords = records;
        RelayMessage message = records == maxRecords
                ? batch
                : RelayMessage.of(ByteBuffer.allocate(batch.recordBytes() * records / maxRecords));
        message = new RelayMessage(message.parts(), message.recordBytes(), message.heldBytes(), records);
        return world.relay.send(connection, ownerId, message).thenRun(() -> latenciesMs.add(world.wallMs() - sentMs));
    }

    @AfterEach
    void drain() {
        isStopped = true;
        world.advance(2_000);
    }

    private double meanLatencyMs() {
        return latenciesMs.stream().mapToLong(Long::longValue).average().orElseThrow();
    }

    /** Two thirds of a broker's 12.5 MiB/s are for other zones. */
    @Test
    void meetsTheAimsForLatencyCostAndTraffic() {
        double perMs = 12.5 * MIB * 2 / 3 / BATCH_BYTES / 1_000;
        int count = 0;
        for (int ms = 1; ms <= SECONDS * 1_000; ms++) {
            for (; count < ms * perMs; count++) {
                send(1 + count % 2);
            }
            world.advance(1);
        }
        world.advance(1_000);

        double payload = (double) count * BATCH_BYTES;
        double costShare = (world.store.puts * 5e-6 + world.store.gets * 0.4e-6) / (payload / 1e9 * 0.02);
        int headerBytes = 300; // of a call's envelopes and TCP segments
        double trafficShare = (world.callBytes + (double) world.callCount * headerBytes) / payload;
        System.out.printf(
                Locale.ROOT,
                "Relay: adds %.0f ms, requests cost %.1f%% of the saving, calls are %.2f%% of the payload%n",
                meanLatencyMs(),
                100 * costShare,
                100 * trafficShare);
        assertThat(latenciesMs).hasSize(count);
        assertThat(meanLatencyMs()).isLessThan(150);
        assertThat(costShare).isLessThan(0.25);
        assertThat(trafficShare).isLessThan(0.005);
    }

    @Test
    void producersThatWaitForResponsesDoNotLingerAndTheirObjectsStayAsLarge() {
        IntStream.range(0, 5).forEach(i -> sendInALoop());
        world.advance(SECONDS * 1_000);

        assertThat(meanLatencyMs()).isLessThan(90);
        assertThat(latenciesMs.size() / (double) world.store.puts).isGreaterThan(4.9);
    }

    private void sendInALoop() {
        if (!isStopped) {
            send(1).thenRun(() -> world.schedule(1, this::sendInALoop));
        }
    }

    @Test
    void aFullObjectDoesNotLinger() {
        IntStream.range(0, RelayPacer.FULL_OBJECT_BYTES / BATCH_BYTES).forEach(i -> send(1));
        assertThat(world.store.puts).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void aProducerThatWaitsDoesNotLingerBesideOtherTraffic(int maxRecords) {
        this.maxRecords = maxRecords;
        world.policy = new RelayPolicy(false, 140);
        world.startOwner(1, message -> {
            CompletableFuture<ByteBuffer> durable = new CompletableFuture<>();
            world.schedule(40, () -> durable.complete(ByteBuffer.allocate(12)));
            return durable;
        });
        RelayConnection other = new RelayConnection();
        for (int ms = 0; ms < (2 + SECONDS) * 1_000; ms++) {
            if (ms == 2_000) {
                sendInALoop();
            }
            world.relay.send(other, 1, batch);
            world.advance(1);
        }
        assertThat(meanLatencyMs()).isLessThan(90);
        assertThat(world.store.puts).isLessThanOrEqualTo((2 + SECONDS) * 1_000 / 140);
    }

    /** The owner's WAL has other traffic, which closes a slot every 250 ms. */
    private void startOwnerWithS3Wal() {
        ProducerWindow window = new ProducerWindow(world.nanoTime());
        long[] slotAtMs = {0};
        world.startOwner(1, message -> {
            int records = lastRecords;
            boolean lingers = window.sent(world.nanoTime(), records, records, 250) == Urgency.NONE;
            int lingerMs = lingers ? Math.floorMod(slotAtMs[0] - world.wallMs(), 250) : 0;
            slotAtMs[0] = world.wallMs() + lingerMs;
            CompletableFuture<ByteBuffer> durable = new CompletableFuture<>();
            world.schedule(lingerMs + world.store.putMs.applyAsInt(0), () -> {
                window.responded(world.nanoTime(), records, records);
                durable.complete(ByteBuffer.allocate(12));
            });
            return durable;
        });
    }

    /** The two PUTs and the GET take 100 ms, during which the next object already collects the other traffic. */
    @ParameterizedTest
    @CsvSource({"true, 1", "true, 100", "false, 1"})
    void aProducerThatWaitsForObjectsWritesAboutOncePerLingerTimeAndAddsNoPut(boolean isStrict, int maxRecords) {
        this.maxRecords = maxRecords;
        batch = RelayMessage.of(ByteBuffer.allocate(32 << 10));
        world.policy = new RelayPolicy(isStrict, 140);
        startOwnerWithS3Wal();
        sendInALoop();
        RelayConnection other = new RelayConnection();
        for (int ms = 0; ms < 30_000; ms += 10) {
            world.relay.send(other, 2, batch);
            world.advance(10);
        }
        assertThat(meanLatencyMs()).isLessThan(170);
        assertThat(world.store.puts / 30.0).isBetween(6.5, 7.3);
    }
}
