// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import static io.freshet.wal.replica.ReplicaNodes.Role.BROKER;
import static io.freshet.wal.replica.ReplicaNodes.Role.CONTROLLER;
import static io.freshet.zones.read.ReadFixture.BROKER_EPOCH;
import static io.freshet.zones.read.ReadFixture.OWNER;
import static io.freshet.zones.read.ReadFixture.ZONE;
import static io.freshet.zones.read.ReadFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.junit.jupiter.api.Test;

/** Zone readers of a replicated WAL. The replica in the reader's zone is the slowest, and the last of the placement. */
class ReplicaReadsTest {
    private static final long EPOCH = WalEpochs.express(BROKER_EPOCH);

    private final ReadFixture zones = new ReadFixture(1, 2, 1 << 20);
    private final ModelLog log = zones.log();
    private final ModelStore own = zones.replicas.add(zones, OWNER, BROKER, "a");
    private final ModelStore partner = zones.replicas.add(zones, 3, BROKER, "c");
    private final ModelStore near = zones.replicas.add(zones, 5, BROKER, ZONE);

    ReplicaReadsTest() {
        own.latencyMs = 1;
        partner.latencyMs = 1;
        near.latencyMs = 2;
        place(OWNER, 3, 5);
    }

    private void place(int... nodeIds) {
        List<WalStore> stores = IntStream.of(nodeIds)
                .mapToObj(id -> WalStore.replica(id, "mark"))
                .toList();
        zones.wals.clear();
        zones.wals.add(new WalState(OWNER, EPOCH, 0, WalState.NOT_SEALED, new WalPlacement(1, stores)));
    }

    private void write(ModelStore... targets) {
        log.append(1, 10);
        zones.putSlot(EPOCH, Stream.of(targets).map(store -> store.contents).toList())
                .forEach(Runnable::run);
    }

    private void expectLastRecord() {
        long offset = log.highWatermark - 1;
        assertThat(offsets(zones.await(zones.fetch(log, offset, 30_000, IsolationLevel.READ_UNCOMMITTED))
                        .get(0)))
                .startsWith(offset);
    }

    /** Returns the average latency. */
    private long writeAndRead(int slots, ModelStore... targets) {
        long startMs = zones.nowMs;
        for (int i = 0; i < slots; i++) {
            write(targets);
            expectLastRecord();
        }
        return (zones.nowMs - startMs) / slots;
    }

    @Test
    void readsOnlyTheReplicaInItsZone() {
        near.latencyMs = 60;

        writeAndRead(2 * StoreSpeeds.PROBE_PERIOD, own, partner, near);

        assertThat(own.reads + partner.reads).isZero();
        assertThat(zones.replicaBytes).isZero();
    }

    @Test
    void waitsForASlotThatHasNotReachedItsZoneYet() {
        write(own, partner);
        String name = ObjectKeys.slotKey(OWNER, EPOCH, 0);
        ByteBuffer slot = ByteBuffer.allocate(
                (int) own.contents.stat(name).join().orElseThrow().sizeBytes());
        own.contents.read(name, 0, slot).join();
        zones.schedule(30, () -> near.contents.put(name, List.of(slot.flip())).join());

        expectLastRecord();

        assertThat(near.reads).isGreaterThan(1);
        assertThat(own.reads + partner.reads).isZero();
    }

    @Test
    void readsOtherZonesOnlyWhileItsReplicaLacksTheSlots() {
        assertThat(writeAndRead(50, own, partner)).isLessThan(15);
        assertThat(own.reads + partner.reads).isEqualTo(50);
        assertThat(zones.replicaBytes).isPositive();

        writeAndRead(50, own, partner, near);
        assertThat(own.reads + partner.reads).isEqualTo(50);
    }

    @Test
    void aReplicaThatHangsDelaysOneSlotAndIsUsedAgainWhenItResponds() {
        near.latencyMs = 5_000;
        assertThat(writeAndRead(50, own, partner, near)).isLessThan(15);
        assertThat(near.reads).isOne();

        near.latencyMs = 2;
        zones.advance(5_000);
        writeAndRead(10, own, partner, near);
        assertThat(near.reads).isEqualTo(11);
    }

    @Test
    void followsTheReplicaToAControllerWhoseRackIsNotInTheMetadata() {
        writeAndRead(1, own, partner, near);
        ModelStore controller = zones.replicas.add(zones, 9, CONTROLLER, ZONE);
        controller.latencyMs = 20;
        place(OWNER, 3, 9);

        writeAndRead(20, own, partner, controller);

        assertThat(near.reads).isOne();
        assertThat(controller.reads).isGreaterThanOrEqualTo(19);
    }

    @Test
    void smallRecordsComeFromTheOwnerOnlyIfNoReplicaIsInTheZone() {
        zones.isStrict = false;
        writeAndRead(5, own, partner, near);
        assertThat(zones.inlineBytes).isZero();

        ModelStore far = zones.replicas.add(zones, 7, BROKER, "d");
        place(OWNER, 3, 7);
        writeAndRead(5, own, partner, far);
        assertThat(zones.inlineBytes).isPositive();
    }

    @Test
    void theOwnerExpectsTheReaderOnItsLanesWhileItHasSubscriptions() {
        writeAndRead(1, own, partner);
        assertThat(zones.expectedReaders).containsExactly("lane-0 for 2");

        zones.advance(12_000);
        assertThat(zones.expectedReaders).hasSize(3).containsOnly("lane-0 for 2");

        zones.advance(30_000);
        zones.expectedReaders.clear();
        zones.advance(30_000);
        assertThat(zones.expectedReaders).isEmpty();
    }
}
