// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.RetryLoop;
import io.freshet.common.runtime.Scheduler;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An object store whose put-if-absent is checked for as long as a process relies on it. A store can begin to ignore the condition at any
 * time and without an error, as Ceph does when versioning is enabled. A slot would then overwrite a fence, and a fence an acknowledged slot.
 *
 * <p>From the first put-if-absent on, an existing key is put again every {@link #PERIOD_MS}. While the store accepts that, every other
 * put-if-absent fails with UNAVAILABLE without being sent. A check that fails with an error, such as throttling, changes nothing.
 * Thread-safe.
 */
public final class FencingStore extends ForwardingStore {
    static final long PERIOD_MS = 10_000;

    /** The first put creates the key. The second one also succeeds if the store is emptied in between. */
    private static final int OVERWRITES_TO_FAIL = 3;

    private static final Logger LOG = LoggerFactory.getLogger(FencingStore.class);

    private final String key;
    private final Scheduler scheduler;
    private Scheduler.@Nullable Cancellable timer;
    private int acceptedPuts;
    private boolean isClosed;
    private volatile boolean isStarted;
    private volatile @Nullable String problem;

    private FencingStore(ObjectStore store, int nodeId, Scheduler scheduler) {
        super(store);
        this.key = "probe/fencing-" + nodeId;
        this.scheduler = scheduler;
    }

    /** Closing the result closes {@code ownedStore}. */
    public static FencingStore over(ObjectStore ownedStore, int nodeId, Scheduler scheduler, MeterRegistry meters) {
        FencingStore store = new FencingStore(ownedStore, nodeId, scheduler);
        Gauge.builder("freshet.objectstore.fencing.failed", store, checked -> checked.problem == null ? 0 : 1)
                .tag("store", store.describe())
                .register(meters);
        return store;
    }

    /** Why conditional writes are suspended, if they are. */
    public Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    @Override
    public CompletableFuture<PutOutcome> putIfAbsent(String key, List<ByteBuffer> body) {
        if (!isStarted) {
            start();
        }
        String reason = problem;
        return reason == null
                ? super.putIfAbsent(key, body)
                : CompletableFuture.failedFuture(new FreshetException(ErrorKind.UNAVAILABLE, reason));
    }

    private synchronized void start() {
        if (!isStarted) {
            isStarted = true;
            checkAfter(PERIOD_MS);
        }
    }

    private synchronized void checkAfter(long delayMs) {
        if (!isClosed) {
            timer = scheduler.schedule(delayMs, this::check);
        }
    }

    private void check() {
        RetryLoop.start(() -> super.putIfAbsent(key, List.of(ByteBuffer.allocate(1))))
                .whenComplete(this::checked);
    }

    private synchronized void checked(@Nullable PutOutcome outcome, @Nullable Throwable error) {
        long delayMs = PERIOD_MS;
        if (error != null) {
            LOG.debug("The fencing check of {} was inconclusive", describe(), error);
        } else if (outcome == PutOutcome.ALREADY_EXISTS) {
            acceptedPuts = 0;
            if (problem != null) {
                problem = null;
                LOG.info("{} enforces conditional writes again; the writes that need them resume", describe());
            }
        } else if (++acceptedPuts < OVERWRITES_TO_FAIL) {
            delayMs = StoreProbe.SAME_KEY_PAUSE_MS;
        } else if (problem == null) {
            problem = describe() + " no longer enforces conditional writes (If-None-Match: *), which fence failed"
                    + " brokers, so WAL writes, takeovers and other conditional writes to it are suspended. Undo the"
                    + " latest change to the store, such as enabling versioning on Ceph, and they resume automatically;"
                    + " see docs/operations/object-store.md#the-fencing-check";
            LOG.error("{}", problem);
        }
        checkAfter(delayMs);
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            if (timer != null) {
                timer.cancel();
            }
        }
        super.close();
    }
}
