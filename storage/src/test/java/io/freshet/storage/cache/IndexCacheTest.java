// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.storage.SegmentCheckpoint;
import io.freshet.storage.fake.DeferredReads;
import io.freshet.storage.fake.SimRuntime;
import io.freshet.storage.fake.TestObjectStore;
import io.freshet.storage.format.ObjectEncoder;
import io.freshet.storage.format.ObjectIndex;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class IndexCacheTest {
    private static final int OBJECTS = 3;

    private final TestObjectStore store = new TestObjectStore(Clock.system());
    private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();

    @Test
    void tailsWithMegabytesOfProducerStateAreReadOneAtATime() {
        LongStream.rangeClosed(1, OBJECTS).forEach(this::putObject);
        IndexCache cache = new IndexCache(DeferredReads.of(store, inFlight), 1 << 20, 4096, new SimpleMeterRegistry());

        List<CompletableFuture<ObjectIndex>> opened =
                LongStream.rangeClosed(1, OBJECTS).mapToObj(cache::open).toList();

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
            cache.open(objectId).join();
        }

        for (int minute = 0; minute < 11; minute++) {
            sim.advance(60_000);
            assertThat(cache.known(1)).isNotNull();
        }

        assertThat(cache.known(2)).isNull();
    }

    private void putObject(long objectId) {
        ObjectEncoder encoder = new ObjectEncoder(objectId, 1, 4096);
        encoder.begin(1, 0, 1);
        encoder.end(new SegmentCheckpoint(1, List.of(), new byte[5 << 20], List.of()));
        store.put(ObjectKeys.dataKey(objectId), encoder.finish().body()).join();
    }
}
