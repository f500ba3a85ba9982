// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.ObjectStore.ListPage;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.objectstore.ObjectStores;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The baseline for cold reads: parallel ranged GETs into reused direct buffers, with the broker's S3 driver. Used by one thread. */
final class PlainReads implements AutoCloseable {
    private static final int READS_AT_A_TIME = 16;
    private static final int READ_BYTES = 8 << 20;
    private static final int PAGE_KEYS = 1000;

    private final Threads.SchedulerThread scheduler = Threads.scheduler("plain-reads");
    private final BlockingQueue<ByteBuffer> freeBuffers = new ArrayBlockingQueue<>(READS_AT_A_TIME);
    private final ObjectStore store;

    PlainReads(String uri) {
        store = ObjectStores.open(uri, new SimpleMeterRegistry(), Clock.system(), scheduler, Randomness.secure());
        for (int i = 0; i < READS_AT_A_TIME; i++) {
            freeBuffers.add(ByteBuffer.allocateDirect(READ_BYTES));
        }
    }

    /** Returns the oldest data objects that together hold at least {@code bytes}. */
    List<ObjectStat> oldestObjects(long bytes) throws ExecutionException, InterruptedException {
        List<ObjectStat> all = new ArrayList<>();
        ListPage page;
        do {
            String startAfter = all.isEmpty() ? "" : all.get(all.size() - 1).key();
            page = store.list("data/", startAfter, PAGE_KEYS).get();
            all.addAll(page.objects());
        } while (page.hasMore());
        all.sort(Comparator.comparingLong(ObjectStat::modifiedAtMs));
        int count = 0;
        for (long sum = 0; sum < bytes && count < all.size(); count++) {
            sum += all.get(count).sizeBytes();
        }
        return all.subList(0, count);
    }

    /** Downloads the objects and returns their total size. A request starts as soon as any other one completes. */
    long read(List<ObjectStat> objects) throws ExecutionException, InterruptedException {
        List<CompletableFuture<Void>> reads = new ArrayList<>();
        for (ObjectStat object : objects) {
            for (long position = 0; position < object.sizeBytes(); position += READ_BYTES) {
                ByteBuffer buffer = freeBuffers.take();
                buffer.clear().limit((int) Math.min(READ_BYTES, object.sizeBytes() - position));
                reads.add(store.read(object.key(), position, buffer)
                        .whenComplete((result, failure) -> freeBuffers.add(buffer)));
            }
        }
        for (CompletableFuture<Void> read : reads) {
            read.get();
        }
        return objects.stream().mapToLong(ObjectStat::sizeBytes).sum();
    }

    @Override
    public void close() {
        store.close();
        scheduler.close();
    }
}
