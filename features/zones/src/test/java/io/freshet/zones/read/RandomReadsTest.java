// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.fake.FakeRequest;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Consumers read under lost, late and duplicated calls, uploads and a small cache. {@code -Dfreshet.seeds=N} runs more seeds. */
class RandomReadsTest {
    private static final int SEEDS = Integer.getInteger("freshet.seeds", 20);

    /** Compares each response with the log. */
    private static final class Reader {
        private final ReadFixture zones;
        private final ModelLog log;
        private final boolean isReadCommitted;
        private long position;
        private @Nullable FakeRequest fetch;

        Reader(ReadFixture zones, ModelLog log, boolean isReadCommitted) {
            this.zones = zones;
            this.log = log;
            this.isReadCommitted = isReadCommitted;
        }

        void step(boolean mayRewind) {
            if (fetch != null && fetch.hasResponse()) {
                take(zones.await(fetch).get(0));
                fetch = null;
            }
            if (fetch == null) {
                if (mayRewind && zones.random.nextInt(30) == 0) {
                    position = zones.random.nextLong(log.highWatermark + 1);
                }
                var wanted = ReadFixture.at(position, 1 + zones.random.nextInt(5_000), Optional.empty());
                fetch = zones.send(ReadFixture.request(
                                30_000, Map.of(log.key.id().topicPartition(), wanted))
                        .isolationLevel(
                                isReadCommitted ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED));
            }
        }

        private void take(FetchResponseData.PartitionData response) {
            assertThat(Errors.forCode(response.errorCode())).isIn(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER);
            List<Long> offsets = ReadFixture.offsets(response);
            if (offsets.isEmpty()) {
                return;
            }
            long end = position + offsets.size();
            assertThat(offsets)
                    .isEqualTo(LongStream.range(position, end).boxed().toList());
            assertThat(end).isLessThanOrEqualTo(limit());
            if (isReadCommitted) {
                assertThat(response.abortedTransactions().stream().map(listed -> listed.firstOffset()))
                        .containsExactlyInAnyOrderElementsOf(log.abortedIn(position, end).stream()
                                .map(AbortedTransaction::firstOffset)
                                .toList());
            }
            position = end;
        }

        long limit() {
            return isReadCommitted ? log.lastStableOffset() : log.highWatermark();
        }
    }

    @Test
    void consumersGetExactlyTheAcknowledgedRecordsAndTheirAbortedTransactions() {
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                run(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Seed " + seed + " failed", e);
            }
        }
    }

    private static void run(int seed) {
        ReadFixture zones = new ReadFixture(seed, 2, seed % 2 == 0 ? 12_000 : 1 << 20);
        Random random = zones.random;
        zones.isStrict = seed % 3 != 0;
        zones.callFaults = seed % 4 * 0.03;
        List<Reader> readers = new ArrayList<>();
        zones.logs.forEach(log -> readers.addAll(List.of(new Reader(zones, log, true), new Reader(zones, log, false))));
        for (int step = 0; step < 200; step++) {
            write(zones, zones.logs.get(random.nextInt(2)), random);
            zones.advance(random.nextInt(40));
            readers.forEach(reader -> reader.step(true));
        }
        zones.callFaults = 0;
        // Less than a fetch's wait, so a lost wake-up fails the test.
        for (int step = 0;
                step < 2_000 && readers.stream().anyMatch(reader -> reader.position < reader.limit());
                step++) {
            zones.advance(10);
            readers.forEach(reader -> reader.step(false));
        }
        readers.forEach(reader -> assertThat(reader.position).isGreaterThanOrEqualTo(reader.limit()));
    }

    private static void write(ReadFixture zones, ModelLog log, Random random) {
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
            switch (random.nextInt(3)) {
                case 0 -> log.append(1, random.nextInt(500));
                case 1 -> log.appendInTransaction(random.nextInt(3));
                default -> log.endTransaction(random.nextInt(3), random.nextBoolean());
            }
        }
        switch (random.nextInt(20)) {
            case 0 -> zones.commit();
            case 1 -> log.abortedLookup = zones.after(random.nextInt(100));
            case 2 ->
                log.abortedLookup = CompletableFuture.failedFuture(new FreshetException(ErrorKind.UNAVAILABLE, "test"));
            case 3 -> log.rewriteCount++;
            default -> {}
        }
        if (log.abortedLookup.isCompletedExceptionally()) {
            zones.schedule(20, () -> log.abortedLookup = CompletableFuture.completedFuture(null));
        }
        if (random.nextInt(3) == 0) {
            zones.writeBlock();
        } else {
            zones.writeSlot();
        }
    }
}
