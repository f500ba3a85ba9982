// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.read;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.LogLimiter;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the parts of one zone reader share. All of the reader's state is guarded by the monitor of {@link #steps}. */
final class ReaderContext {
    static final int CHECK_MS = 500;
    /** The pause after a failure, which also keeps clients from retrying in a tight loop. */
    static final int RETRY_MS = 200;
    /** How long to wait for the owner or for a slot. */
    static final int TIMEOUT_MS = 5_000;
    /** How long records come over the network after the object store has failed, unless routing is strict. */
    static final int STORE_PAUSE_MS = 30_000;
    /** A GET request costs as much as this many bytes between zones. */
    static final int INLINE_BYTES = 20 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(ZoneReader.class);

    final ZoneReader.Parts parts;
    final Steps steps;
    final TailCache cache;
    final Slots slots;
    private final LogLimiter warnings = new LogLimiter(Duration.ofSeconds(30));
    private final ZoneReplicas replicas;

    private long storePausedUntilMs;

    ReaderContext(ZoneReader.Parts parts) {
        this.parts = parts;
        this.steps = new Steps(parts.executor(), parts.scheduler());
        this.cache = new TailCache(parts.cacheBytes(), this::nowMs);
        this.replicas = new ZoneReplicas(parts, steps);
        this.slots = new Slots(parts, steps, cache, new SlotStores(parts, steps, replicas));
        this.storePausedUntilMs = nowMs();
        failures("leader");
        failures("store");
    }

    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(parts.clock().nanoTime());
    }

    boolean avoidsStore() {
        return nowMs() < storePausedUntilMs && !parts.isStrict().getAsBoolean();
    }

    int inlineBytes(int ownerId) {
        if (avoidsStore()) {
            return WatchRequest.ALWAYS_INLINE;
        }
        return hasReplicaHere(ownerId) || parts.isStrict().getAsBoolean() ? 0 : INLINE_BYTES;
    }

    /** Reading a slot from a replica in this zone costs nothing. */
    private boolean hasReplicaHere(int ownerId) {
        return parts.wals().apply(ownerId).stream()
                .anyMatch(
                        wal -> !wal.isSealed() && replicas.find(wal.placement()).isPresent());
    }

    void storeFailed(Throwable error) {
        storePausedUntilMs = nowMs() + STORE_PAUSE_MS;
        report(
                "store",
                parts.isStrict().getAsBoolean()
                        ? "The zone reader failed to read from the object store, so consumers retry. With zone.routing=on, it would"
                                + " read from the leaders instead"
                        : "The zone reader failed to read from the object store, and temporarily reads from the leaders instead",
                error);
    }

    void ownerFailed(int ownerId, Throwable error) {
        if (FreshetException.of(error).kind() == ErrorKind.FENCED) {
            LOG.debug("Broker {} has ended a subscription of the zone reader", ownerId, error);
        } else {
            report("leader", "The zone reader's request to broker " + ownerId + " failed, so consumers retry", error);
        }
    }

    private void report(String peer, String message, Throwable error) {
        failures(peer).increment();
        if (warnings.tryAcquire(parts.clock().nanoTime())) {
            LOG.warn("{}: {}", message, FreshetException.of(error).getMessage());
        }
    }

    private Counter failures(String peer) {
        return parts.meters().counter("freshet.zone.reader.failures", "peer", peer);
    }

    /** Consumers must retry after every failure of the reader, unless the records are corrupt. */
    static FreshetException forConsumer(Throwable error) {
        FreshetException failure = FreshetException.of(error);
        return failure.kind() == ErrorKind.CORRUPT ? failure : retriable(failure);
    }

    static FreshetException retriable(Throwable error) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE, String.valueOf(FreshetException.of(error).getMessage()), error);
    }
}
