// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.wal.ProducerWindow;
import io.freshet.wal.Urgency;
import io.freshet.wal.s3.SimBucket.Fate;
import io.freshet.wal.s3.SimCluster.Owner;
import io.freshet.wal.slot.S3WalConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What writers of several kinds get from the lane and what they cost, in virtual time. A put takes 25 ms, 6 ms per MiB and an exponential
 * part of 15 ms on average, and one in a hundred takes 300 ms more.
 */
class S3WalWritersTest {
    private static final double GIB = 1 << 30;
    private static final int BATCH_BYTES = 16_384;

    private final SimCluster cluster = new SimCluster(3);
    private final Random random = new Random(5);
    private final List<Long> latencies = new ArrayList<>();
    private final byte[] batch = new byte[BATCH_BYTES];
    private Owner owner;
    private int brokers = 1;
    private long acknowledgedBytes;
    private long nextOffset;
    private long countedBytes;
    private double carriedMs;
    /** So many requests in closed loops are not followed by another. */
    private int leaving;
    /** Whether the WAL runs before it has the last batch of a request. */
    private boolean isLastBatchLate;

    S3WalWritersTest() {
        owner = cluster.open();
        cluster.bucket.keepsBytes = false;
        cluster.bucket.network = (op, key) -> {
            double mib = (cluster.bucket.putBytes - countedBytes) / (double) (1 << 20);
            countedBytes = cluster.bucket.putBytes;
            long ms = (long) (25 + 6 * mib - 15 * Math.log(1 - random.nextDouble()));
            return Fate.after(ms + (random.nextInt(100) == 0 ? 300 : 0), 0);
        };
    }

    private void reopen(S3WalConfig.Batching batching) {
        owner.kill();
        cluster.bucket.keepsBytes = true;
        cluster.settings = c -> new S3WalConfig(
                c.brokerId(), c.brokerEpoch(), batching, c.flight(), c.capacityBytes(), c.fenceRetentionMs());
        owner = cluster.open();
        cluster.bucket.keepsBytes = false;
    }

    private void append(byte[] payload, Runnable then) {
        long atMs = cluster.runtime.wallMs();
        SimEntry entry = new SimEntry(1, 1, nextOffset++, "", payload);
        entry.onDurable = e -> {
            latencies.add(cluster.runtime.wallMs() - atMs);
            acknowledgedBytes += payload.length;
            then.run();
        };
        owner.wal().append(entry);
    }

    /** A producer with requests of {@code batches} batches that sends a new request for each response. */
    private void closedLoop(int requests, int batches) {
        ProducerWindow window = new ProducerWindow(now());
        for (int i = 0; i < requests; i++) {
            cluster.runtime.schedule(i, () -> request(window, batches));
        }
    }

    private void request(ProducerWindow window, int batches) {
        int[] left = {batches};
        Runnable onDurable = () -> {
            if (--left[0] > 0) {
                return;
            }
            window.responded(now(), batches, (long) batches * BATCH_BYTES);
            if (leaving > 0) {
                leaving--;
            } else {
                cluster.runtime.schedule(1 + random.nextInt(6), () -> request(window, batches));
            }
        };
        for (int i = 1; i < batches; i++) {
            append(batch, onDurable);
        }
        Runnable last = () -> {
            append(batch, onDurable);
            signal(window, batches, batches * BATCH_BYTES);
        };
        if (isLastBatchLate) {
            cluster.runtime.schedule(1, last);
        } else {
            last.run();
        }
    }

    private long now() {
        return cluster.runtime.nanoTime();
    }

    private void signal(ProducerWindow window, int records, int bytes) {
        owner.wal().expedite(window.sent(now(), records, bytes, owner.wal().avoidableLingerMs()));
    }

    /** A connection that accumulates records of 1 KiB while it has its maximum of requests in flight. */
    private final class Client {
        final ProducerWindow window = new ProducerWindow(now(), brokers);
        int freeRequests;
        int queued;
        int acknowledged;
        boolean isLingering;
        Runnable onResponse = () -> {};

        Client(int maxRequests) {
            freeRequests = maxRequests;
        }

        /** Sends one record after the other. */
        Client synchronous(int pauseMs) {
            onResponse = () -> cluster.runtime.schedule(pauseMs, () -> offer(1));
            offer(1);
            return this;
        }

        void steady(double perSecond, boolean isRegular) {
            int records = (int) Math.ceil(perSecond / 200);
            double gapMs = 1000 * records / perSecond * (isRegular ? 1 : -Math.log(1 - random.nextDouble()));
            cluster.runtime.schedule(Math.round(gapMs), () -> {
                offer(records);
                steady(perSecond, isRegular);
            });
        }

        void offer(int records) {
            queued += records;
            if (!isLingering && queued > 0 && freeRequests > 0) {
                isLingering = true;
                cluster.runtime.schedule(1, this::send);
            }
        }

        private void send() {
            int records = Math.min(queued, 256);
            isLingering = false;
            freeRequests--;
            append(new byte[records], () -> {
                window.responded(now(), records, records * 1024L);
                freeRequests++;
                acknowledged += records;
                offer(0);
                onResponse.run();
            });
            signal(window, records, records * 1024);
            offer(-records);
        }
    }

    private void steadyClients(int count, int maxRequests, double perSecond, boolean isRegular) {
        for (int i = 0; i < count; i++) {
            cluster.runtime.schedule(random.nextInt(1000), () -> new Client(maxRequests).steady(perSecond, isRegular));
        }
    }

    /** Sends records of {@code bytes} every {@code everyMs} on average, regardless of responses. */
    private void openLoop(double everyMs, int bytes, boolean isRegular) {
        double nextMs = isRegular ? everyMs : -everyMs * Math.log(1 - random.nextDouble());
        carriedMs += nextMs;
        long delayMs = (long) carriedMs;
        carriedMs -= delayMs;
        cluster.runtime.schedule(delayMs, () -> {
            append(new byte[bytes], () -> {});
            openLoop(everyMs, bytes, isRegular);
        });
    }

    private record Pace(double megabytesPerSecond, double putsPerGib, double putsPerSecond, long p50Ms, long p99Ms) {}

    private Pace measure(int seconds) {
        latencies.clear();
        acknowledgedBytes = 0;
        int before = cluster.bucket.requests("create");
        for (int i = 0; i < seconds; i++) {
            cluster.runtime.advance(1_000);
            owner.wal().trim(owner.wal().endLsn());
        }
        int puts = cluster.bucket.requests("create") - before;
        Collections.sort(latencies);
        return new Pace(
                acknowledgedBytes / 1e6 / seconds,
                puts / (acknowledgedBytes / GIB),
                puts / (double) seconds,
                latencies.get(latencies.size() / 2),
                latencies.get(latencies.size() * 99 / 100));
    }

    private static S3WalWritersTest lane() {
        return new S3WalWritersTest();
    }

    private static String text(Pace pace) {
        return String.format(
                "%.1f MB/s, %.0f puts per GiB, %.1f a second, p50 %d ms, p99 %d ms",
                pace.megabytesPerSecond, pace.putsPerGib, pace.putsPerSecond, pace.p50Ms, pace.p99Ms);
    }

    /** Kafka's default producer: five requests of a batch for each of eight partitions, 640 KiB, 1638 of which are a GiB. */
    @Test
    void producersThatWaitForResponsesGetThemAtThePriceOfWaiting() {
        closedLoop(5, 8);
        measure(5);
        Pace one = measure(60);
        assertThat(one.megabytesPerSecond).as(text(one)).isGreaterThan(11);
        assertThat(one.putsPerGib).as(text(one)).isLessThan(1638 * 1.08);

        S3WalWritersTest five = lane();
        for (int i = 0; i < 5; i++) {
            five.closedLoop(5, 8);
        }
        five.measure(5);
        Pace many = five.measure(60);
        assertThat(many.megabytesPerSecond).as(text(many)).isGreaterThan(40);
        assertThat(many.putsPerGib).as(text(many)).isLessThan(1638 / 5.0 * 1.08);
    }

    /** Five requests of 16 batches are 1,280 KiB, 819 of which are a GiB. */
    @Test
    void slotsDoNotEndWithinRequestsOfManyPartitions() {
        isLastBatchLate = true;
        closedLoop(5, 16);
        measure(5);
        Pace pace = measure(60);
        assertThat(pace.megabytesPerSecond).as(text(pace)).isGreaterThan(21);
        assertThat(pace.putsPerGib).as(text(pace)).isLessThan(819 * 1.08);
    }

    @Test
    void whoeverWritesOneRecordAfterTheOtherWaitsForTheStoreAlone() {
        closedLoop(1, 1);
        measure(5);
        Pace pace = measure(60);
        assertThat(pace.p50Ms).as(text(pace)).isLessThan(50);
    }

    /** The budget and what hedges add. Within it a load of fewer than four records a second has a slot for each. */
    @ParameterizedTest
    @ValueSource(doubles = {200, 150, 120, 90, 60, 40, 20, 5, 1})
    void aSteadyLoadThatDoesNotWaitForResponsesCostsItsBudget(double everyMs) {
        for (boolean isRegular : new boolean[] {true, false}) {
            S3WalWritersTest lane = lane();
            lane.openLoop(everyMs, 1000, isRegular);
            lane.measure(5);
            Pace pace = lane.measure(60);
            assertThat(pace.putsPerSecond)
                    .as("every %s ms, regular: %s; %s", everyMs, isRegular, text(pace))
                    .isLessThan(4.6);
        }
    }

    @Test
    void aLoadThatGrowsGetsLargerSlotsNotMore() {
        openLoop(50, 1000, true);
        measure(10);
        for (int i = 0; i < 20; i++) {
            openLoop(50, 1000, false);
        }
        Pace grown = measure(30);
        assertThat(grown.putsPerSecond).as(text(grown)).isLessThan(4.6);
    }

    /** Half of the writers end: the others are not held up for long. */
    @Test
    void writersThatAreLeftAloneAreServedSoonAgain() {
        closedLoop(5, 8);
        closedLoop(5, 8);
        measure(10);
        leaving = 5;
        measure(3);
        Pace left = measure(30);
        assertThat(left.megabytesPerSecond).as(text(left)).isGreaterThan(11);
    }

    @Test
    void aBurstAfterAPauseIsServedAtOnce() {
        closedLoop(5, 8);
        measure(5);
        leaving = 5;
        cluster.runtime.advance(10_000);
        latencies.clear();
        for (int i = 0; i < 100; i++) {
            append(batch, () -> {});
        }
        cluster.runtime.advance(2_000);
        assertThat(latencies).hasSize(100);
        assertThat(Collections.max(latencies)).isLessThan(500);
        latencies.clear();
        cluster.runtime.advance(10_000);
        append(batch, () -> {});
        int before = cluster.bucket.requests("create");
        cluster.runtime.advance(1_000);
        assertThat(latencies.get(0)).isLessThan(400);
        assertThat(cluster.bucket.requests("create") - before).isLessThanOrEqualTo(1);
    }

    @Test
    void aStrictBudgetIsKeptWhoeverWaits() {
        S3WalConfig.Batching strict = new S3WalConfig.Batching(8 << 20, 5, 250, 100, 4, 8, true);
        S3WalWritersTest lane = lane();
        lane.reopen(strict);
        lane.closedLoop(5, 8);
        lane.measure(5);
        Pace pace = lane.measure(60);
        assertThat(pace.putsPerSecond).as(text(pace)).isLessThan(4.6);
    }

    @Test
    void aProducerThatWaitsIsFastBesideOtherTraffic() {
        steadyClients(3, 5, 100, false);
        measure(3);
        Client client = new Client(1).synchronous(2);
        measure(20);
        assertThat(client.acknowledged / 20).isGreaterThanOrEqualTo(15);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 5, 800, true",
        "20, 5, 100, false",
        "20, 1, 100, false",
        "20, 5, 2, true",
        "20, 5, 3, true",
        "20, 5, 3, false",
        "5, 1000, 100, true"
    })
    void producersThatKeepUpStayNearTheBudget(int count, int maxRequests, int perSecond, boolean isRegular) {
        steadyClients(count, maxRequests, perSecond, isRegular);
        measure(10);
        Pace pace = measure(15);
        assertThat(pace.putsPerSecond).as(text(pace)).isLessThan(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 20, 200})
    void aProducerThatWaitsForBatchesOfVaryingSizeIsFast(int maxRecords) {
        steadyClients(3, 5, 100, false);
        measure(3);
        Client client = new Client(1);
        int[] batches = {0};
        client.onResponse = () -> {
            batches[0]++;
            client.offer(1 + random.nextInt(maxRecords));
        };
        client.offer(1);
        measure(60);
        assertThat(batches[0] / 60).isGreaterThanOrEqualTo(15);
    }

    /** Like KafkaJS, it splits each batch and waits for all parts. The slowest of five puts allows about 15 calls per second. */
    @ParameterizedTest
    @CsvSource({"5, true", "10, true", "10, false", "20, true", "20, false", "200, true"})
    void aProducerThatWaitsForFiveBrokersAtOnceIsLimitedByTheSlowestPut(int maxRecords, boolean hasKeys) {
        int brokers = 5;
        List<S3WalWritersTest> lanes = new ArrayList<>();
        List<Client> clients = new ArrayList<>();

        for (int i = 0; i < brokers; i++) {
            S3WalWritersTest lane = lane();
            lane.random.setSeed(random.nextLong());
            lane.brokers = brokers;
            lane.steadyClients(1, 5, 50, false);
            lane.measure(4);
            lanes.add(lane);
            clients.add(lane.new Client(1));
        }
        int calls = 0;
        int next = 0;
        for (int ms = 0; ms < 60_000; ms++) {
            if (clients.stream().allMatch(client -> client.queued == 0 && client.freeRequests == 1)) {
                calls++;
                for (int left = 1 + random.nextInt(maxRecords); left > 0; left--) {
                    clients.get(hasKeys ? random.nextInt(brokers) : next++ % brokers)
                            .offer(1);
                }
            }
            lanes.forEach(lane -> lane.cluster.runtime.advance(1));
        }
        assertThat(calls / 60.0).isGreaterThan(13);
    }

    @ParameterizedTest
    @CsvSource({"5, 0.2, false", "5, 0.5, false", "5, 1, false", "5, 1, true", "1, 20, false"})
    void slowProducersOfALargeClusterStayNearTheBudget(int maxRequests, double perSecond, boolean isRegular) {
        brokers = 12;
        steadyClients(20, maxRequests, perSecond, isRegular);
        measure(60);
        Pace pace = measure(60);
        assertThat(pace.putsPerSecond).as(text(pace)).isLessThan(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20})
    void producersWithOneRequestInFlightStayNearTheBudgetAsTheirLoadGrows(int perSecond) {
        List<Client> clients = Stream.generate(() -> new Client(1)).limit(20).toList();
        clients.forEach(client -> client.steady(perSecond, false));
        measure(30);
        clients.forEach(client -> client.steady(10 * perSecond, false));
        assertThat(measure(60).putsPerSecond).isLessThan(5);
    }

    @Test
    void theCostFallsAgainWhenTheProducerThatWaitsHasLeft() {
        Client client = new Client(1).synchronous(2);
        measure(3);
        steadyClients(10, 1, 50, true);
        steadyClients(10, 5, 10, true);
        measure(15);
        client.onResponse = () -> {};
        measure(3);
        assertThat(measure(15).putsPerSecond).isLessThan(4.8);
    }

    @Test
    void aGreedyClientNeitherExceedsTheCeilingNorStarvesAnother() {
        cluster.bucket.network = (op, key) -> Fate.after(3, 0);
        Client client = new Client(1).synchronous(2);
        cluster.runtime.scheduleRepeatedly(2, () -> {
            append(new byte[1], () -> {});
            owner.wal().expedite(Urgency.BLOCKED);
        });
        measure(2);
        client.acknowledged = 0;
        assertThat(measure(10).putsPerSecond).isBetween(22.0, 24.2);
        assertThat(client.acknowledged / 10).isGreaterThanOrEqualTo(22);
    }

    @Test
    void theCeilingDoesNotDelayAProducerThatIsAlone() {
        cluster.bucket.network = (op, key) -> Fate.after(3, 0);
        Client client = new Client(1).synchronous(5);
        measure(10);
        assertThat(client.acknowledged / 10).isGreaterThan(100);
    }

    @Test
    void manyExpeditedSlotsAreUploadedSoonToKeepATakeoverShort() {
        new Client(1).synchronous(2);
        cluster.runtime.advance(5_000);
        assertThat(owner.wal().maxUploadAgeMs()).isEqualTo(Long.MAX_VALUE);
        cluster.runtime.advance(10_000);
        assertThat(owner.wal().maxUploadAgeMs()).isEqualTo(1_000);
    }

    @Test
    void aDefaultProducerIsLimitedOnlyByAFastStore() {
        reopen(S3WalConfig.Batching.FAST);
        cluster.bucket.network = (op, key) -> Fate.after(
                Math.round(6 + 10.0 * cluster.bucket.lastBodyBytes / (1 << 20) + 2 * random.nextExponential()), 0);
        closedLoop(5, 16);
        measure(1);
        Pace pace = measure(5);
        assertThat(pace.megabytesPerSecond).as(text(pace)).isGreaterThan(32);
    }
}
