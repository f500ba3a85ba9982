// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.mirror.MirrorObject.Header;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-flight write of one object. It is retried with the same bytes until the key holds this object or another writer's. An attempt whose
 * response was lost may have succeeded, so an existing object is read to identify its writer. Attempts are sequential.
 */
final class ObjectWrite {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectWrite.class);
    private static final long FIRST_DELAY_DIVISOR = 50;

    private final MirrorStore store;
    private final Scheduler scheduler;
    private final Backoff backoff;
    private final BooleanSupplier isCancelled;
    private final String key;
    private final Header header;
    private final List<ByteBuffer> body;
    private final CompletableFuture<Header> found = new CompletableFuture<>();
    private int failures;
    private volatile String lastError = "no response yet";

    ObjectWrite(
            MirrorStore store,
            Scheduler scheduler,
            long maxRetryMs,
            BooleanSupplier isCancelled,
            String key,
            Header header,
            List<ByteBuffer> encodedRuns) {
        this.store = store;
        this.scheduler = scheduler;
        this.backoff = new Backoff(Math.max(1, maxRetryMs / FIRST_DELAY_DIVISOR), maxRetryMs);
        this.isCancelled = isCancelled;
        this.key = key;
        this.header = header;
        this.body = MirrorObject.encode(header, encodedRuns);
    }

    /** Starts the write. Completes, on any thread, with the header of the object stored under the key, which may be another writer's. */
    CompletableFuture<Header> start() {
        attempt();
        return found;
    }

    String key() {
        return key;
    }

    Header header() {
        return header;
    }

    /** For messages: why it is not there yet. */
    String lastError() {
        return lastError;
    }

    private void attempt() {
        if (isCancelled.getAsBoolean()) {
            return;
        }
        create().whenComplete((isCreated, error) -> {
            if (error != null) {
                retry(FreshetException.of(error));
            } else if (isCreated) {
                found.complete(header);
            } else {
                checkOwner();
            }
        });
    }

    private CompletableFuture<Boolean> create() {
        try {
            return store.create(key, body);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void checkOwner() {
        store.read(key).whenComplete((bytes, error) -> {
            if (error != null) {
                retry(FreshetException.of(error));
                return;
            }
            try {
                found.complete(MirrorObject.decodeHeader(key, bytes));
            } catch (FreshetException e) {
                found.completeExceptionally(e);
            }
        });
    }

    private void retry(FreshetException error) {
        long delayMs = backoff.delayMs(++failures);
        if (error.kind() == ErrorKind.INTERNAL) {
            LOG.error("Writing {} failed unexpectedly", key, error);
        } else {
            LOG.debug("Failed to write {}; retrying in {} ms", key, delayMs, error);
        }
        lastError = String.valueOf(error.getMessage());
        scheduler.schedule(delayMs, this::attempt);
    }
}
