// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.buffer.SharedBytes;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalState;
import io.freshet.storage.fake.KillSwitch;
import io.freshet.storage.fake.TakeoverCluster;
import io.freshet.storage.fake.TakeoverCluster.Broker;
import io.freshet.storage.fake.TestBatches;
import io.freshet.storage.fake.TestOwner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Brokers die with records that are in no object, and others serve them. */
class TakeoverTest {
    private final TakeoverCluster cluster = new TakeoverCluster(11);

    private void append(int rounds) {
        cluster.appendToAll(rounds, 600);
    }

    private List<String> walKeys(Broker broker) {
        String prefix = ObjectKeys.walPrefix(broker.id, broker.epoch);
        return cluster.store.keys().stream()
                .filter(key -> key.startsWith(prefix))
                .toList();
    }

    @Test
    void recordsThatMayHaveOneCopyLeftAreUploadedAtOnce() {
        cluster.expressUris = List.of("sim://a", "sim://b", "sim://c");
        Broker a = cluster.startWithStreams(1, 3);
        Broker b = cluster.start(2);
        append(5);
        a.die();
        cluster.sim.advance(1_500);

        cluster.owners.values().forEach(b::take);
        cluster.sim.advance(500);

        assertThat(cluster.owners.values())
                .allMatch(owner ->
                        cluster.metadata.stream(owner.streamId()).orElseThrow().endOffset() == owner.endOffset());
    }

    @Test
    void othersServeWhatADeadBrokerAcknowledgedAndGoOn() {
        Broker a = cluster.startWithStreams(1, 6);
        Broker b = cluster.start(2);
        Broker c = cluster.start(3);
        append(5);
        a.upload();
        append(5);
        a.die();
        cluster.sim.advance(1_500);
        assertThat(a.isAllSealed()).isTrue();
        cluster.owners.values().forEach(owner -> (owner.streamId() % 2 == 0 ? b : c).take(owner));
        cluster.verifyAll();
        append(5);
        cluster.verifyAll();
        assertThat(walKeys(a)).isNotEmpty();
        b.upload();
        cluster.sim.advance(3_000);
        assertThat(walKeys(a)).as("half of it is in no object").hasSizeGreaterThan(1);
        c.upload();
        cluster.sim.advance(3_000);
        assertThat(walKeys(a)).as("only the fence is left").hasSize(1);
        cluster.sim.advance(2 * TakeoverCluster.FENCE_RETENTION_MS);
        assertThat(walKeys(a)).isEmpty();
        assertThat(cluster.quorum.wals()).extracting(WalState::brokerId).containsExactly(2, 3);
        cluster.verifyAll();
    }

    @Test
    void recordsOfOneStreamInTheWalsOfSeveralDeadBrokers() {
        Broker a = cluster.startWithStreams(1, 3);
        Broker b = cluster.start(2);
        append(4);
        a.die();
        cluster.sim.advance(3_000);
        cluster.owners.values().forEach(b::take);
        append(4);
        Broker c = cluster.start(3);
        cluster.sim.advance(300);
        b.die();
        cluster.sim.advance(3_000);
        cluster.owners.values().forEach(c::take);
        append(4);
        Broker d = cluster.start(4);
        cluster.sim.advance(300);
        c.die();
        cluster.sim.advance(3_000);
        cluster.owners.values().forEach(d::take);
        cluster.verifyAll();
        append(1);
        d.upload();
        cluster.verifyAll();
        cluster.sim.advance(3 * TakeoverCluster.FENCE_RETENTION_MS);
        assertThat(cluster.quorum.wals()).extracting(WalState::brokerId).containsExactly(4);
        cluster.verifyAll();
    }

    @Test
    void theOldOwnerComesBackAndLeavesTheOthersAlone() {
        Broker a = cluster.startWithStreams(1, 4);
        Broker b = cluster.start(2);
        append(4);
        a.die();
        cluster.sim.advance(3_000);
        b.take(cluster.owners.get(1L));
        b.take(cluster.owners.get(2L));
        Broker again = cluster.start(1);
        again.take(cluster.owners.get(3L));
        again.take(cluster.owners.get(4L));
        append(3);
        again.upload();
        cluster.sim.advance(5_000);
        assertThat(walKeys(a)).as("what b needs").hasSizeGreaterThan(1);
        cluster.verifyAll();
        again.die();
        b.die();
        Broker c = cluster.start(3);
        cluster.sim.advance(40_000);
        cluster.owners.values().forEach(c::take);
        cluster.verifyAll();
    }

    @Test
    void aRestartedBrokerFindsItsOwnRecords() {
        Broker a = cluster.startWithStreams(1, 5);
        append(3);
        for (int i = 0; i < 3; i++) {
            a.host.kill();
            a = cluster.start(1);
            cluster.owners.values().forEach(a::take);
            cluster.verifyAll();
            append(2);
        }
        a.upload();
        cluster.sim.advance(3 * TakeoverCluster.FENCE_RETENTION_MS);
        assertThat(cluster.quorum.wals()).hasSize(1);
        cluster.verifyAll();
    }

    @Test
    void aSlotThatWasLostAndIsRestoredIsFoundWithoutARestart() {
        Broker a = cluster.startWithStreams(1, 2);
        Broker b = cluster.start(2);
        append(5);
        a.die();
        cluster.sim.advance(3_000);
        assertThat(a.isAllSealed()).isTrue();
        String lost = walKeys(a).get(1);
        ByteBuffer bytes = cluster.store.bytes(lost);
        cluster.store.delete(List.of(lost)).join();
        TestOwner owner = cluster.owners.get(1L);
        CompletableFuture<StreamLog> rejected = b.opening(owner);
        cluster.sim.advance(5_000);
        assertThat(rejected).isCompletedExceptionally();
        cluster.store.put(lost, List.of(bytes)).join();
        cluster.owners.values().forEach(b::take);
        cluster.verifyAll();
    }

    @Test
    void aZombiesLateAppendsAreNeverAcknowledged() {
        Broker a = cluster.startWithStreams(1, 2);
        Broker b = cluster.start(2);
        append(3);
        List<StreamLog> handles =
                cluster.owners.values().stream().map(TestOwner::log).toList();
        List<@Nullable FreshetException> responses = new ArrayList<>();
        List<Boolean> responded = new ArrayList<>();
        a.host.pause();
        handles.forEach(log -> appendLate(log, responded, responses));
        cluster.quorum.fence(1);
        cluster.sim.advance(3_000);
        cluster.owners.values().forEach(b::take);
        append(2);
        a.host.resume();
        cluster.sim.advance(100);
        handles.forEach(log -> {
            try {
                appendLate(log, responded, responses);
            } catch (FreshetException e) {
                responded.add(true);
                responses.add(e);
            }
        });
        cluster.sim.advance(10_000);
        assertThat(responded).hasSize(4);
        assertThat(responses).doesNotContainNull();
        a.storage().uploadNow();
        cluster.sim.advance(10_000);
        cluster.verifyAll();
        b.upload();
        cluster.verifyAll();
    }

    private void appendLate(StreamLog log, List<Boolean> responded, List<@Nullable FreshetException> responses) {
        long base = log.endOffset();
        ByteBuffer batch = TestBatches.batch(base, 2, 5, 100, cluster.random);
        log.append(new StreamAppend(base, base + 2, 6, SharedBytes.unpooled(batch)) {
            @Override
            public void completed(@Nullable FreshetException failure) {
                responded.add(true);
                responses.add(failure);
            }
        });
    }

    @Test
    void recordsOfTheBlockLaneBetweenThoseOfSealedWals() {
        cluster.hasBlockLanes = true;
        Broker a = cluster.startWithStreams(1, 3);
        append(3);
        a.die();
        Broker b = cluster.start(2);
        cluster.sim.advance(40_000);
        cluster.owners.values().forEach(b::take);
        cluster.owners.values().forEach(owner -> owner.log().useLane("block"));
        append(3);
        cluster.owners.values().forEach(owner -> owner.log().useLane("s3"));
        append(3);
        for (int restarts = 0; restarts < 3; restarts++) {
            b.host.kill();
            b = cluster.start(2);
            if (restarts == 1) {
                b.upload(); // no stream is open: what the block lane holds must stay
            }
            cluster.owners.values().forEach(b::take);
            cluster.verifyAll();
            append(1);
        }
        b.upload();
        cluster.sim.advance(3 * TakeoverCluster.FENCE_RETENTION_MS);
        assertThat(cluster.quorum.wals()).hasSize(1);
        cluster.verifyAll();
    }

    @Test
    void aGapIsNamed() {
        Broker a = cluster.startWithStreams(1, 1);
        Broker b = cluster.start(2);
        append(3);
        a.die();
        cluster.sim.advance(3_000);
        cluster.owners.values().forEach(b::take);
        append(3);
        Broker c = cluster.start(3);
        cluster.sim.advance(300);
        b.die();
        cluster.sim.advance(3_000);
        cluster.quorum.lose(1, a.epoch);
        CompletableFuture<StreamLog> opening = c.opening(cluster.owners.get(1L));
        cluster.sim.advance(10_000);
        assertThatThrownBy(opening::join)
                .satisfies(e -> assertThat(FreshetException.of(e).kind()).isEqualTo(ErrorKind.CORRUPT))
                .hasMessageContaining("Stream 1 is committed up to offset 0")
                .hasMessageContaining("broker 2 epoch " + b.epoch);
    }

    @Test
    void manyStreamsShareOneReadingOfTheWal() {
        Broker a = cluster.startWithStreams(1, 200);
        append(6);
        Broker b = cluster.start(2);
        cluster.sim.advance(300);
        a.die();
        cluster.sim.advance(3_000);
        int slots = walKeys(a).size() - 1;
        List<TestOwner> owners = List.copyOf(cluster.owners.values());
        List<CompletableFuture<StreamLog>> openings =
                owners.stream().map(b::opening).toList();
        for (int i = 0; i < owners.size(); i++) {
            owners.get(i).opened(cluster.sim.await(openings.get(i)));
        }
        assertThat(b.meters.counter("freshet.wal.s3.sealed.slots.read").count()).isEqualTo(slots);
        cluster.verifyAll();
    }

    /** The one who takes over dies at its n-th request, for all n; a third finishes. */
    @Test
    void aCrashAtAnyStepOfATakeoverIsFollowedByACorrectOne() {
        int requests = 0;
        for (int fatal = 1; requests == 0; fatal++) {
            for (boolean takesEffect : new boolean[] {false, true}) {
                try {
                    if (!crashAt(fatal, takesEffect)) {
                        requests = fatal;
                    }
                } catch (RuntimeException | AssertionError e) {
                    throw new AssertionError(
                            "Dead at request " + fatal + ", " + takesEffect + ": " + e.getMessage(), e);
                }
            }
        }
        assertThat(requests).isGreaterThan(20);
    }

    /** False if the whole takeover passed before the fatal request. */
    private static boolean crashAt(int fatal, boolean takesEffect) {
        TakeoverCluster cluster = new TakeoverCluster(fatal);
        Broker a = cluster.start(1);
        for (long stream = 1; stream <= 3; stream++) {
            cluster.create(stream, a);
        }
        cluster.appendToAll(2, 300);
        a.upload();
        cluster.appendToAll(3, 300);
        KillSwitch kill = new KillSwitch();
        Broker b = cluster.start(2, kill);
        cluster.sim.advance(300);
        kill.arm(fatal, takesEffect);
        cluster.metadata.transport(kill);
        a.die();
        cluster.sim.advance(3_000);
        List<TestOwner> owners = List.copyOf(cluster.owners.values());
        if (a.isAllSealed()) {
            List<CompletableFuture<StreamLog>> openings =
                    owners.stream().map(b::opening).toList();
            cluster.sim.advance(1_000);
            for (int i = 0; i < owners.size(); i++) {
                if (openings.get(i).isDone()) {
                    owners.get(i).opened(openings.get(i).join());
                    owners.get(i).append(1, 300);
                }
            }
            cluster.sim.advance(1_000);
            b.storage().uploadNow();
            cluster.sim.advance(5_000);
            cluster.sim.advance(2 * TakeoverCluster.FENCE_RETENTION_MS);
        }
        boolean died = kill.isDead();
        kill.disarm();
        b.die();
        cluster.metadata.transport(new KillSwitch());
        Broker c = cluster.start(3);
        cluster.sim.advance(40_000);
        assertThat(a.isAllSealed() && b.isAllSealed()).isTrue();
        owners.forEach(c::take);
        owners.forEach(cluster::verify);
        cluster.appendToAll(1, 300);
        c.upload();
        cluster.sim.advance(3 * TakeoverCluster.FENCE_RETENTION_MS);
        assertThat(cluster.quorum.wals()).extracting(WalState::brokerId).containsExactly(3);
        owners.forEach(cluster::verify);
        return died;
    }
}
