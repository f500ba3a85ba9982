// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.storage.fake.KillSwitch;
import io.freshet.storage.fake.MemoryStreamMetadata;
import io.freshet.storage.fake.TakeoverCluster;
import io.freshet.storage.fake.TakeoverCluster.Broker;
import io.freshet.storage.fake.TestOwner;
import io.freshet.wal.s3.SealedWals;
import io.micrometer.core.instrument.Gauge;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takeovers whose records do not fit in the tail cache at once. */
class TakeoverMemoryTest {
    private final TakeoverCluster cluster = new TakeoverCluster(11);

    @Test
    void streamsWaitForUploadsWhileMemoryHasNoRoom() {
        cluster.laneBytes = 64 << 20;
        cluster.config = cluster.config.withTailCacheBytes(64 << 20);
        cluster.startWithStreams(1, 12);
        cluster.appendToAll(15, 60_000);
        cluster.laneBytes = 3 << 20;
        cluster.config = cluster.config.withTailCacheBytes(3 << 20);
        Broker b = cluster.start(2);
        cluster.sim.advance(300);
        cluster.quorum.fence(1);
        cluster.sim.advance(3_000);
        assertThat(mostUncommittedWhileOpening(b)).isBetween(1L << 20, 3L << 20);
        assertThat(b.meters.counter("freshet.storage.takeover.waits").count()).isPositive();
        cluster.appendToAll(1, 600);
        cluster.verifyAll();
    }

    @Test
    void aStreamDoesNotWaitForTheUploadOfItsOwnRecoveredRecords() {
        cluster.hasBlockLanes = true;
        Broker before = cluster.startWithStreams(1, 1);
        TestOwner owner = cluster.owners.values().iterator().next();
        blockCommits();
        for (String lane : List.of("block", "s3")) {
            owner.log().useLane(lane);
            cluster.appendToAll(50, 60_000); // Together, these fill more than three quarters of the cache below.
        }
        before.host.kill();
        cluster.laneBytes = 1 << 20;
        cluster.config = cluster.config.withTailCacheBytes(5 << 20);

        Broker after = cluster.start(1);
        after.take(owner);

        assertThat(after.meters.counter("freshet.storage.takeover.waits").count())
                .isOne();
        cluster.verifyAll();
    }

    @Test
    void streamsWithRecoveredRecordsTakeAtMostTwiceTheTailCache() {
        cluster.hasBlockLanes = true;
        cluster.config = cluster.config.withTailCacheBytes(64 << 20);
        Broker before = cluster.startWithStreams(1, 12);
        blockCommits();
        cluster.owners.values().forEach(owner -> owner.log().useLane("block"));
        cluster.appendToAll(1, 600);
        cluster.owners.values().forEach(owner -> owner.log().useLane("s3"));
        cluster.appendToAll(19, 60_000);
        before.host.kill();
        cluster.laneBytes = 1 << 20;
        cluster.config = cluster.config.withTailCacheBytes(5 << 20);

        assertThat(mostUncommittedWhileOpening(cluster.start(1))).isBetween(5L << 20, 10L << 20);
        cluster.verifyAll();
    }

    @Test
    void aBacklogThatExceedsTheTailCacheIsReadOnceAndKeptForALargerBroker() {
        cluster.laneBytes = 64 << 20;
        cluster.config = cluster.config.withTailCacheBytes(64 << 20);
        Broker dead = cluster.startWithStreams(1, 1);
        Broker large = cluster.start(2);
        cluster.appendToAll(40, 60_000);
        dead.die();
        cluster.laneBytes = 1 << 20;
        cluster.config = cluster.config.withTailCacheBytes(1 << 20);
        Broker small = cluster.start(3);
        cluster.sim.advance(40_000);
        TestOwner owner = cluster.owners.values().iterator().next();

        List<Double> slotsRead = new ArrayList<>();
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> small.take(owner)).hasMessageContaining("cache.tail.bytes");
            slotsRead.add(small.meters.counter(SealedWals.SLOTS_READ).count());
        }
        assertThat(slotsRead.get(1)).isPositive().isEqualTo(slotsRead.get(0));

        cluster.sim.advance(3 * TakeoverCluster.FENCE_RETENTION_MS);
        large.take(owner);
        cluster.verifyAll();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 60_000})
    void theLimitOfAStreamLetsASmallBrokerTakeItOver(int fillerBytes) {
        cluster.laneBytes = 64 << 20;
        cluster.maxStreamBytes = 1_600 << 10;
        cluster.config = cluster.config.withTailCacheBytes(64 << 20);
        Broker dead = cluster.startWithStreams(1, 1);
        TestOwner owner = cluster.owners.values().iterator().next();
        List<Boolean> notified = new ArrayList<>();
        dead.storage().addOverloadListener(notified::add);
        for (int round = 0; round < 2; round++) {
            cluster.sim.advance(1_000);
            assertThat(owner.log().isOverloaded()).isFalse();
            long endOffset = owner.endOffset();
            assertThatThrownBy(() -> IntStream.range(0, 5_000).forEach(i -> owner.append(1, fillerBytes)))
                    .hasMessageContaining("wal.partition.bytes");
            assertThat(owner.endOffset()).as("an upload has made room").isGreaterThan(endOffset);
            assertThat(owner.log().isOverloaded()).isTrue();
            assertThat(dead.meters.get("freshet.storage.overloaded").gauge().value())
                    .isOne();
        }
        assertThat(notified).containsExactly(true, false, true);
        blockCommits();
        cluster.sim.advance(1_000);
        assertThat(owner.log().committedEndOffset()).isLessThan(owner.acknowledgedEnd());
        dead.die();
        cluster.laneBytes = 1 << 20;
        cluster.config = cluster.config.withTailCacheBytes(2 << 20);
        Broker small = cluster.start(2);
        cluster.create(99, small).append(1, 100);
        cluster.sim.advance(40_000);

        small.take(owner);
        cluster.verifyAll();
    }

    private long mostUncommittedWhileOpening(Broker broker) {
        Gauge uncommitted =
                broker.meters.get("freshet.storage.tail.uncommitted.bytes").gauge();
        List<Long> seen = new ArrayList<>();
        cluster.metadata.transport(new KillSwitch() {
            @Override
            public <T> CompletableFuture<T> send(String name, Supplier<T> command) {
                seen.add((long) uncommitted.value());
                return super.send(name, command);
            }
        });
        List<CompletableFuture<Void>> openings = new ArrayList<>();
        for (TestOwner owner : cluster.owners.values()) {
            openings.add(broker.opening(owner).thenAccept(owner::opened));
        }
        openings.forEach(cluster.sim::await);
        seen.add((long) uncommitted.value());
        return Collections.max(seen);
    }

    private void blockCommits() {
        cluster.metadata.transport(new MemoryStreamMetadata.Transport() {
            @Override
            public <T> CompletableFuture<T> send(String name, Supplier<T> command) {
                return name.startsWith("commit")
                        ? new CompletableFuture<>()
                        : CompletableFuture.completedFuture(command.get());
            }
        });
    }
}
