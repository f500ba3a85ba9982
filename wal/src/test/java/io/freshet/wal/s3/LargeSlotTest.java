// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.ErrorKind;
import io.freshet.common.runtime.TaskBatch;
import io.freshet.wal.WalEntry;
import io.freshet.wal.WriteAheadLog.RecoveryVisitor;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.SlotFormat.EncodedSlot;
import io.freshet.wal.slot.SlotFormat.SlotContent;
import io.freshet.wal.slot.SlotFormat.SlotKey;
import io.freshet.wal.slot.SlotFormat.SlotName;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lane continues while another thread encodes a large slot. */
class LargeSlotTest {
    private static final String LARGE = "x".repeat(1 << 20);

    private final SimCluster cluster = new SimCluster(1);
    private final Deque<Runnable> duringEncoding = new ArrayDeque<>();

    @BeforeEach
    void interceptEncoding() {
        SlotFormat format = cluster.slots;
        cluster.slots = new SlotFormat() {
            @Override
            public EncodedSlot encode(SlotName name, long acknowledgedSlots, List<WalEntry> entries) {
                if (!duringEncoding.isEmpty()) {
                    duringEncoding.remove().run();
                }
                return format.encode(name, acknowledgedSlots, entries);
            }

            @Override
            public EncodedSlot fence(SlotName name) {
                return format.fence(name);
            }

            @Override
            public SlotContent read(SlotKey key, ByteBuffer bytes, long lsn, RecoveryVisitor visitor) {
                return format.read(key, bytes, lsn, visitor);
            }
        };
    }

    @Test
    void aSlotThatOvertakesItIsAcknowledgedAfterIt() {
        SimCluster.Owner owner = cluster.open();
        duringEncoding.add(() -> {
            SimEntry later = owner.append(1, 1, "b");
            cluster.runtime.advance(2_000);
            assertThat(owner.count("freshet.wal.s3.puts")).isPositive();
            assertThat(later.lsn).isNotDone();
        });
        owner.write(1, 0, LARGE);
        assertThat(owner.wal().endLsn()).isEqualTo(2);
        owner.kill();
        assertThat(cluster.open().recoveredTexts()).containsExactly(LARGE, "b");
    }

    @Test
    void aLaneThatStopsKeepsThePayloadUntilTheEncodingEnds() {
        SimCluster.Owner owner = cluster.open();
        SimEntry entry = owner.append(1, 0, LARGE);
        CompletableFuture<Boolean> isFailedAndHeld = new CompletableFuture<>();
        duringEncoding.add(() -> {
            owner.wal().shutdown();
            cluster.runtime.advance(60_000);
            isFailedAndHeld.complete(entry.isFailed() && !entry.isReleased());
        });
        assertThat(cluster.runtime.await(isFailedAndHeld)).isTrue();
        cluster.runtime.advance(1_000);
        assertThat(entry.isReleased()).isTrue();
        assertThat(cluster.open().recovered).isEmpty();
    }

    @Test
    void aFailedEncodingStopsTheLane() {
        for (String text : List.of("small", LARGE)) {
            SimEntry entry = cluster.open().append(1, 0, text);
            duringEncoding.add(() -> {
                throw new IllegalStateException("injected");
            });
            cluster.runtime.advance(1_000);
            assertThat(entry.failure().kind()).isEqualTo(ErrorKind.INTERNAL);
            assertThat(entry.isReleased()).isTrue();
        }
    }

    @Test
    void aSlotWakesAnEventLoopOnce() {
        SimCluster.Owner owner = cluster.open();
        List<Runnable> wakeUps = new ArrayList<>();
        Executor eventLoop = wakeUps::add;
        for (int offset = 0; offset < 3; offset++) {
            owner.append(1, offset, LARGE).onDurable = entry -> TaskBatch.execute(eventLoop, () -> {});
        }
        cluster.runtime.advance(2_000);
        assertThat(wakeUps).hasSize(1);
    }
}
