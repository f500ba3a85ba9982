// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.quota;

import io.freshet.broker.quota.Usage;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.zones.calls.BrokerCalls;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Both ends of the calls in which a proxy reports a client's usage, and the owner returns its throttle time (int32, in milliseconds).
 * While a client is not throttled, its usage is collected, so that most requests need no call. Thread-safe.
 */
final class UsageReports implements AutoCloseable {
    /** Collected usage is reported when the client's quotas take this long to allow it. */
    private static final double MAX_UNREPORTED_SECONDS = 0.1;

    private static final long FLUSH_INTERVAL_MS = 1_000;
    /** How long a response waits for its throttle time. The owner still counts a late report, and throttles the next request. */
    private static final long TIMEOUT_MS = 500;

    private static final Schema REPORT = new Schema(
            new Field("principal_type", Type.COMPACT_STRING),
            new Field("principal_name", Type.COMPACT_STRING),
            new Field("client_id", Type.COMPACT_STRING),
            new Field("produced_bytes", Type.VARLONG),
            new Field("fetched_bytes", Type.VARLONG),
            new Field("thread_nanos", Type.VARLONG));

    private final BrokerCalls calls;
    private final Scheduler scheduler;
    private final ToIntFunction<Usage> accounts;
    private final ToDoubleFunction<Usage> seconds;
    private final Scheduler.Cancellable flushes;
    /** Has an entry only if the owner has reported since the last flush that the client is not throttled. */
    private final Map<Key, Usage> unreported = new ConcurrentHashMap<>();

    private record Key(int ownerId, KafkaPrincipal user, String clientId) {
        Usage nothing() {
            return new Usage(user, clientId, 0, 0, 0);
        }
    }

    /**
     * @param accounts counts usage on this broker, and returns the throttle time
     * @param seconds the time in which a client's quotas allow some usage
     */
    UsageReports(
            BrokerCalls calls, Scheduler scheduler, ToIntFunction<Usage> accounts, ToDoubleFunction<Usage> seconds) {
        this.calls = calls;
        this.scheduler = scheduler;
        this.accounts = accounts;
        this.seconds = seconds;
        this.flushes = scheduler.scheduleRepeatedly(FLUSH_INTERVAL_MS, this::flush);
        calls.serve(
                BrokerCalls.Subject.QUOTA,
                report -> CompletableFuture.completedFuture(
                        ByteBuffer.allocate(Integer.BYTES).putInt(0, accounts.applyAsInt(decode(report)))));
    }

    /** Returns the throttle time in milliseconds, and never fails. */
    CompletableFuture<Integer> record(int ownerId, Usage usage) {
        Key key = new Key(ownerId, usage.user(), usage.clientId());
        Usage collected = unreported.computeIfPresent(key, (same, earlier) -> earlier.plus(usage));
        if (collected != null && seconds.applyAsDouble(collected) < MAX_UNREPORTED_SECONDS) {
            return CompletableFuture.completedFuture(0);
        }
        Usage due = collected == null ? usage : unreported.remove(key);
        if (due == null) {
            return CompletableFuture.completedFuture(0); // another thread reports it
        }
        CompletableFuture<Integer> result = report(ownerId, due);
        Scheduler.Cancellable timeout = scheduler.schedule(TIMEOUT_MS, () -> result.complete(0));
        return result.whenComplete((throttleMs, error) -> {
            timeout.cancel();
            if (throttleMs == 0) {
                unreported.putIfAbsent(key, key.nothing());
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the client's next request gets the throttle time
    private void flush() {
        for (Key key : unreported.keySet()) {
            Usage due = unreported.remove(key);
            if (due != null && !due.equals(key.nothing())) {
                report(key.ownerId, due);
            }
        }
    }

    /** An owner of version 0.3.0 rejects reports, so its proxy counts them. An owner that fails must not throttle other partitions. */
    private CompletableFuture<Integer> report(int ownerId, Usage usage) {
        return calls.call(ownerId, BrokerCalls.Subject.QUOTA, encode(usage))
                .thenApply(response -> response.getInt())
                .exceptionally(error ->
                        FreshetException.of(error).kind() == ErrorKind.INVALID ? accounts.applyAsInt(usage) : 0);
    }

    private static ByteBuffer encode(Usage usage) {
        Struct report = new Struct(REPORT)
                .set("principal_type", usage.user().getPrincipalType())
                .set("principal_name", usage.user().getName())
                .set("client_id", usage.clientId())
                .set("produced_bytes", usage.producedBytes())
                .set("fetched_bytes", usage.fetchedBytes())
                .set("thread_nanos", usage.threadNanos());
        ByteBuffer bytes = ByteBuffer.allocate(report.sizeOf());
        report.writeTo(bytes);
        return bytes.flip();
    }

    private static Usage decode(ByteBuffer bytes) {
        Struct report = REPORT.read(bytes);
        return new Usage(
                new KafkaPrincipal((String) report.get("principal_type"), (String) report.get("principal_name")),
                (String) report.get("client_id"),
                (Long) report.get("produced_bytes"),
                (Long) report.get("fetched_bytes"),
                (Long) report.get("thread_nanos"));
    }

    @Override
    public void close() {
        flushes.cancel();
    }
}
