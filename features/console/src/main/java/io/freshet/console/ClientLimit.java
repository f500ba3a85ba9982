// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.protocol.ConnectedClient.Waits;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The ways in which a client's own settings make it wait for the WAL nearly all the time. */
enum ClientLimit {
    FULL_BATCHES("always has its maximum of full batches in flight"),
    WAIT_PER_RECORD("waits for each record before it sends the next"),
    COMMIT_PER_RECORD("commits its offset after each record, and its group lags"),
    TRANSACTION_PER_RECORD("commits a transaction for each record");

    private static final double MIN_SHARE = 0.8;

    /** Waits that add up to more than the window overlap, so they are not those of one sequence of requests. */
    private static final double MAX_SHARE = 1.15;

    final String description;

    ClientLimit(String description) {
        this.description = description;
    }

    /**
     * @param brokers the connections of one client, for each broker
     * @param isLagging tests a group ID
     */
    static List<ClientLimit> of(Collection<List<Waits>> brokers, Predicate<String> isLagging) {
        List<Waits> all = brokers.stream().flatMap(List::stream).toList();
        long transactions = all.stream().mapToLong(Waits::transactions).sum();
        long records = all.stream().mapToLong(Waits::singleRecordRequests).sum();
        boolean isSerial = all.stream().noneMatch(Waits::sendsSeveralRecords);
        boolean isTransactionPerRecord = transactions > 0 && Math.abs(records - transactions) <= 1 + transactions / 10;
        DoubleSummaryStatistics produce = shares(brokers, Waits::singleRecords);
        double totalShare = produce.getSum()
                + shares(brokers, Waits::transactionState).getMax()
                + shares(brokers, Waits::transactionOffsets).getMax();
        boolean isWaiting =
                isSerial && (produce.getMax() >= MIN_SHARE || (totalShare >= MIN_SHARE && totalShare <= MAX_SHARE));
        return Stream.of(values())
                .filter(limit -> switch (limit) {
                    case FULL_BATCHES ->
                        !isSerial && shares(brokers, Waits::fullBatches).getMax() >= MIN_SHARE;
                    case WAIT_PER_RECORD -> isWaiting && !isTransactionPerRecord && produce.getSum() >= MIN_SHARE;
                    case COMMIT_PER_RECORD ->
                        all.stream().anyMatch(waits -> isCommitting(waits) && isLagging.test(waits.group()));
                    case TRANSACTION_PER_RECORD -> isWaiting && isTransactionPerRecord;
                })
                .toList();
    }

    /** Whether the result for this connection depends on its group's lag. */
    static boolean isCommitting(Waits waits) {
        return waits.singleCommits() >= MIN_SHARE;
    }

    /** Only the busiest connection to each broker counts, because several processes on a host can have the same client ID. */
    private static DoubleSummaryStatistics shares(Collection<List<Waits>> brokers, ToDoubleFunction<Waits> share) {
        return brokers.stream()
                .mapToDouble(connections ->
                        connections.stream().mapToDouble(share).max().orElse(0))
                .summaryStatistics();
    }
}
