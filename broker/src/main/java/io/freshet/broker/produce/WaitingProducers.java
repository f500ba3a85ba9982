// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.produce;

import io.freshet.common.runtime.Clock;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.WriteKind;
import io.freshet.storage.StreamLog;
import io.freshet.wal.ProducerWindow;
import io.freshet.wal.Urgency;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Reports to the WALs which produce requests their clients wait for, and to the connections why. Thread-safe. */
final class WaitingProducers {
    /** A transaction that has added no partition for this long is treated like any other stream of records. */
    private static final long SHORT_TRANSACTION_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Connections expire, because the end of a relayed one is not reported. */
    private static final long IDLE_NS = TimeUnit.MINUTES.toNanos(1);

    private final Clock clock;
    private final IntSupplier brokers;
    private final Map<String, Connection> connections = new ConcurrentHashMap<>();

    private static final class Connection {
        final ProducerWindow lingering;

        /** Separate, because a response from a WAL that does not linger says nothing about the window that fills one that does. */
        final ProducerWindow immediate;

        volatile long usedAtNs;
        volatile long awaitedUntilNs;

        Connection(long nowNs, int brokers) {
            lingering = new ProducerWindow(nowNs, brokers);
            immediate = new ProducerWindow(nowNs, brokers);
            usedAtNs = nowNs;
            awaitedUntilNs = nowNs;
        }
    }

    WaitingProducers(Clock clock, IntSupplier brokers) {
        this.brokers = brokers;
        this.clock = clock;
    }

    Request newRequest() {
        return new Request();
    }

    void expire(long nowNs) {
        connections.values().removeIf(connection -> nowNs - connection.usedAtNs > IDLE_NS);
    }

    /** The appends of one request. Its methods are called one at a time, in their order. */
    final class Request {
        private final Map<String, StreamLog> byLane = new HashMap<>(2);
        private long records;
        private long bytes;
        private int batches;
        private int lingerMs;
        private boolean extendsTransaction;
        private @Nullable ProducerWindow window;

        /** @param isFirstOfTransaction whether the batch begins a transaction in its partition */
        void appended(StreamLog stream, long batchRecords, int batchBytes, boolean isFirstOfTransaction) {
            records += batchRecords;
            bytes += batchBytes;
            batches++;
            int avoidableMs = stream.avoidableLingerMs();
            if (avoidableMs > 0) {
                byLane.putIfAbsent(stream.lane(), stream);
                lingerMs = Math.max(lingerMs, avoidableMs);
                extendsTransaction |= isFirstOfTransaction;
            }
        }

        /** Called after the last append, so that an expedited slot does not end within the request. */
        void signal(KafkaRequest request) {
            if (batches == 0) {
                return;
            }
            long nowNs = clock.nanoTime();
            Connection connection = connections.computeIfAbsent(
                    request.connectionId(), id -> new Connection(nowNs, brokers.getAsInt()));
            connection.usedAtNs = nowNs;
            if (extendsTransaction) {
                connection.awaitedUntilNs = nowNs + SHORT_TRANSACTION_NS;
            }
            window = lingerMs > 0 ? connection.lingering : connection.immediate;
            Urgency urgency = window.sent(nowNs, records, bytes, lingerMs);
            request.writes(WriteKind.ofRecords(records, bytes, batches, window.hasFullBatches()));
            for (StreamLog stream : byLane.values()) {
                stream.expedite(connection.awaitedUntilNs - nowNs > 0 ? Urgency.AWAITED : urgency);
            }
        }

        void responded() {
            if (window != null) {
                window.responded(clock.nanoTime(), records, bytes);
            }
        }
    }
}
