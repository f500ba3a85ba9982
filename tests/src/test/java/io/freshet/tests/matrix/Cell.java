// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.matrix;

import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** What happened to the records that one client sent during one kind of fault. */
final class Cell {
    static final String HEADER =
            "client             fault            sent failed lost resent duplicated reordered skipped reread errors pause/s";

    final Client client;
    final Fault fault;
    final Set<String> reasons = new TreeSet<>();
    int sent;
    /** The producer reported an error, or nothing. */
    int failed;
    /** Acknowledged or consumed, but not in the log. */
    int lost;
    /** In the log more than once, and in flight when the broker was killed or frozen. */
    int resent;
    /** In the log more than once, without that reason. */
    int duplicated;
    /** The first copy follows a later record in its partition. */
    int reordered;
    /** In the log, but not consumed. */
    int skipped;
    /** Consumed more often than the log has it. */
    int reread;

    int consumerErrors;
    /** The maximum time from sending a record to consuming it. */
    long pauseNanos;
    /** The client did not recover. */
    boolean isStalled;

    Cell(Client client, Fault fault) {
        this.client = client;
        this.fault = fault;
    }

    /**
     * Allows what the client has done on Kafka, and resent records, which no broker can prevent without idempotence.
     * The rules are fixed, because the counts depend on what is in flight. Unlike on Kafka, acks=1 is no reason for a loss.
     *
     * @param isOffline whether the partitions cannot fail over, so that a client with few retries may fail as after a kill
     */
    boolean isAcceptable(boolean isOffline) {
        boolean isKill = fault == Fault.KILL || fault == Fault.KILL_CONTROLLER || isOffline;
        boolean isPlanned = fault == Fault.MOVE || fault == Fault.ROLLING_RESTART;
        boolean sawNoLeader =
                reasons.stream().anyMatch(reason -> reason.matches("(?i).*(no leader|circuit breaker).*"));
        if (isStalled || (sawNoLeader && !isOffline)) {
            return false;
        }
        int unexpected = switch (client) {
            case JAVA -> failed + lost + resent + duplicated + reordered + skipped;
            case AIOKAFKA, KAFKAJS -> failed + lost + duplicated + reordered + skipped;
            // Several requests are in flight, without idempotence.
            case LIBRDKAFKA -> failed + lost + duplicated + skipped;
            // The same, and its retries end after 0.3 s.
            case SARAMA -> (isKill ? 0 : failed) + lost + duplicated + skipped;
            // Any retry can disorder its sequence numbers, and it reuses them after a failure.
            case SARAMA_IDEMPOTENT ->
                (failed > 0 && fault != Fault.NONE ? 0 : lost) + resent + duplicated + reordered + skipped;
            // The default is acks=0. Its retries can end before it refreshes its metadata, and a failed commit skips
            // the record.
            case KAFKA_GO ->
                (isKill || failedOnlyAtStoppedBrokers() ? 0 : failed)
                        + duplicated
                        + reordered
                        + Math.max(0, skipped - consumerErrors);
            case KAFKA_GO_ACKS_ALL ->
                (isKill || isPlanned ? 0 : failed)
                        + lost
                        + duplicated
                        + reordered
                        + Math.max(0, skipped - consumerErrors);
            // It retries per broker: records are dropped if their new leader has already responded, and resent if it
            // has not.
            case KAFKAJS_BATCHES ->
                (isOffline ? 0 : failed) + (fault == Fault.NONE ? duplicated : 0) + reordered + skipped;
        };
        return unexpected == 0;
    }

    private boolean failedOnlyAtStoppedBrokers() {
        return fault == Fault.ROLLING_RESTART
                && reasons.stream()
                        .allMatch(reason -> reason.startsWith("consumer ") || reason.endsWith("connection refused"));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%-18s %-15s %5d %6d %4d %6d %10d %9d %7d %6d %6d %7.1f %s%s",
                client.topic(),
                fault,
                sent,
                failed,
                lost,
                resent,
                duplicated,
                reordered,
                skipped,
                reread,
                consumerErrors,
                pauseNanos / 1e9,
                isStalled ? "STALLED " : "",
                String.join("; ", reasons));
    }
}
