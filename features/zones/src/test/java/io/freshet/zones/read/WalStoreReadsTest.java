// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import static io.freshet.zones.read.ReadFixture.BROKER_EPOCH;
import static io.freshet.zones.read.ReadFixture.OWNER;
import static io.freshet.zones.read.ReadFixture.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.WalEpochs;
import io.freshet.storage.format.SlotObjects;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.junit.jupiter.api.Test;

/** Zone readers of WALs whose slots are not in the cluster's object store. Routing is strict unless a test changes it. */
class WalStoreReadsTest {
    private static final long EXPRESS = WalEpochs.express(BROKER_EPOCH);
    private static final long HANGS_MS = 600_000;

    private final ReadFixture zones = new ReadFixture(1, 1, 1 << 20);
    private final ModelLog log = zones.log();
    private final List<ModelStore> stores = zones.place(EXPRESS, 3);
    private final ModelStore a = stores.get(0);
    private final ModelStore b = stores.get(1);
    private final ModelStore c = stores.get(2);

    private void write(long walEpoch, ModelStore... targets) {
        log.append(1, zones.isStrict ? 10 : 2 * ReaderContext.INLINE_BYTES);
        zones.putSlot(walEpoch, Stream.of(targets).map(store -> store.contents).toList())
                .forEach(Runnable::run);
    }

    /** Returns the latency of the fetch. */
    private long expectRecordAt(long offset) {
        long startMs = zones.nowMs;
        assertThat(offsets(zones.await(zones.fetch(log, offset, 30_000, IsolationLevel.READ_UNCOMMITTED))
                        .get(0)))
                .startsWith(offset);
        return zones.nowMs - startMs;
    }

    /** Returns the maximum latency. */
    private long writeAndRead(int slots) {
        long maxMs = 0;
        for (int i = 0; i < slots; i++) {
            write(EXPRESS, a, b, c);
            maxMs = Math.max(maxMs, expectRecordAt(log.highWatermark - 1));
        }
        return maxMs;
    }

    @Test
    void followsATopicBetweenTheLanesWhoseSlotsHaveTheSameNumbers() {
        ModelStore own = zones.place(BROKER_EPOCH, 1).get(0);
        write(BROKER_EPOCH, own);
        write(EXPRESS, a, b, c);
        write(BROKER_EPOCH, own);

        for (long offset = 0; offset < 3; offset++) {
            expectRecordAt(offset);
        }

        assertThat(own.reads).isEqualTo(2);
        assertThat(a.reads + b.reads + c.reads).isOne();
        assertThat(zones.inlineBytes).isZero();
    }

    @Test
    void skipsAFenceAndACorruptCopy() {
        write(EXPRESS, b, c);
        String key = ObjectKeys.slotKey(OWNER, EXPRESS, 0);
        a.contents.put(
                key,
                new SlotObjects(4096)
                        .fence(new SlotName(new SlotKey(OWNER, EXPRESS, 0), 2, 1))
                        .body());
        b.contents.put(key, List.of(ByteBuffer.allocate(40_000)));

        assertThat(expectRecordAt(0)).isLessThan(30);
        assertThat(stores).allMatch(store -> store.reads == 1);
    }

    @Test
    void stopsAskingAStoreThatLacksTheSlots() {
        for (int offset = 0; offset < 20; offset++) {
            write(EXPRESS, b, c);
            assertThat(expectRecordAt(offset)).isLessThan(20);
        }
        assertThat(a.reads).isOne();
    }

    @Test
    void prefersTheFastestStoreAndReturnsToItAfterAnOutage() {
        a.latencyMs = 7;
        c.latencyMs = 7;
        writeAndRead(50);
        assertThat(b.reads).isEqualTo(48);

        b.latencyMs = 400;
        assertThat(writeAndRead(50)).isLessThan(40);
        assertThat(b.reads).isLessThanOrEqualTo(50);

        b.latencyMs = 3;
        writeAndRead(40 * StoreSpeeds.PROBE_PERIOD);
        int before = b.reads;
        writeAndRead(20);
        assertThat(b.reads - before).isEqualTo(20);
    }

    @Test
    void aStoreThatHangsGetsOneRequest() {
        a.latencyMs = HANGS_MS;

        assertThat(writeAndRead(4 * StoreSpeeds.PROBE_PERIOD)).isLessThan(40);
        assertThat(a.reads).isOne();
    }

    @Test
    void aDeletedSlotIsReadFromItsObjectWithoutWaitingForAStoreThatHangs() {
        writeAndRead(1);
        c.latencyMs = HANGS_MS;
        write(EXPRESS);
        zones.advance(10);
        zones.commit();

        assertThat(expectRecordAt(1)).isLessThan(100);
        assertThat(c.reads).isOne();
    }

    @Test
    void withoutStrictRoutingRecordsComeFromTheOwnerIfTheStoresAreUnknown() {
        zones.isStrict = false;
        zones.wals.clear();
        write(EXPRESS, a, b, c);

        expectRecordAt(0);
        assertThat(zones.inlineBytes).isPositive();
    }
}
