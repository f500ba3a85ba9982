// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.StateBlock;
import io.freshet.storage.fake.DeferredReads;
import io.freshet.storage.fake.SimRuntime;
import io.freshet.storage.fake.TestBatches;
import io.freshet.storage.fake.TestObjectStore;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.ObjectFooter;
import io.freshet.storage.format.ObjectIndex;
import io.freshet.storage.format.SegmentTrailer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexCacheTest {
    private static final int OBJECTS = 3;

    private final TestObjectStore store = new TestObjectStore(Clock.system());
    private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();

    @Test
    void tailsWithMegabytesOfProducerStateAreReadOneAtATime() {
        LongStream.rangeClosed(1, OBJECTS).forEach(this::putObject);
        IndexCache cache = new IndexCache(DeferredReads.of(store, inFlight), 1 << 20, 4096, new SimpleMeterRegistry());

        List<CompletableFuture<ObjectIndex>> opened = LongStream.rangeClosed(1, OBJECTS)
                .mapToObj(id -> cache.open(id, 1))
                .toList();

        for (CompletableFuture<ObjectIndex> index : opened) {
            assertThat(inFlight).hasSize(1);
            inFlight.remove().run();
            assertThat(index).isCompleted();
        }
    }

    @Test
    void onlyInputsInUseAreKept() {
        SimRuntime sim = new SimRuntime(1);
        IndexCache cache = IndexCache.ofInputs(store, 64 << 20, 4096, sim, new SimpleMeterRegistry());
        for (long objectId = 1; objectId <= 2; objectId++) {
            putObject(objectId);
            cache.open(objectId, 1).join();
        }

        for (int minute = 0; minute < 11; minute++) {
            sim.advance(60_000);
            assertThat(cache.known(1, 1)).isNotNull();
        }

        assertThat(cache.known(2, 1)).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_000, 20_000})
    void aSegmentCostsTheSameWhateverElseItsObjectContains(int streams) {
        ObjectIndex whole = ObjectIndex.verify(1, putBundle(streams));
        assertThat(whole.footer().isPaged()).isEqualTo(streams > 100);
        IndexCache cache = new IndexCache(store, 64 << 20, 1024, new SimpleMeterRegistry());

        assertThat(cache.open(1, streams / 2).join().heapBytes()).isLessThan(256 << 10);
        assertThat(store.reads()).isLessThanOrEqualTo(3);
        for (SegmentTrailer expected : whole.segments()) {
            long streamId = expected.segment().streamId();
            ObjectIndex page = cache.open(1, streamId).join();
            SegmentTrailer found =
                    page.requireSegment(streamId, expected.segment().startOffset());
            assertThat(found.segment()).isEqualTo(expected.segment());
            assertThat(found.checkpoint().stateBlocks())
                    .isEqualTo(expected.checkpoint().stateBlocks());
            assertThat(page.blocks().subList(found.firstBlock(), found.endBlock()))
                    .isEqualTo(whole.blocks().subList(expected.firstBlock(), expected.endBlock()));
        }
    }

    @Test
    void damageAnywhereInAPagedIndexIsFound() {
        ByteBuffer object = putBundle(500);
        ObjectFooter footer = ObjectIndex.verify(1, object).footer();
        assertThat(footer.isPaged()).isTrue();
        for (int at = (int) footer.trailersPosition();
                at < object.limit();
                at += at + 997 < footer.indexPosition() ? 997 : 3) {
            object.put(at, (byte) ~object.get(at));
            assertThatThrownBy(() -> ObjectIndex.verify(1, object)).hasMessageContaining("corrupt");
            object.put(at, (byte) ~object.get(at));
        }
    }

    /** Each stream has a segment with a block, and one with only a state block. */
    private ByteBuffer putBundle(int streams) {
        ObjectEncoder encoder = new ObjectEncoder(1, 1, 4096).allowPages(true);
        for (int stream = 0; stream < streams; stream++) {
            encoder.begin(stream, 0, 1);
            encoder.addBatches(TestBatches.batch(0, 1, 1, 10, new Random(stream)));
            encoder.end(new SegmentCheckpoint(1, List.of(), new byte[stream % 150], List.of()));
            encoder.begin(stream, 1, 2);
            encoder.end(new SegmentCheckpoint(
                    2, List.of(), new byte[0], List.of(), List.of(new StateBlock.Loaded(0, 2, new byte[9]))));
        }
        ByteBuffer object = TestBatches.concat(encoder.finish().body());
        store.put(ObjectKeys.dataKey(1), List.of(object)).join();
        return object;
    }

    private void putObject(long objectId) {
        ObjectEncoder encoder = new ObjectEncoder(objectId, 1, 4096);
        encoder.begin(1, 0, 1);
        encoder.end(new SegmentCheckpoint(1, List.of(), new byte[5 << 20], List.of()));
        store.put(ObjectKeys.dataKey(objectId), encoder.finish().body()).join();
    }
}
