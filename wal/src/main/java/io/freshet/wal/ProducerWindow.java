// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal;

import java.util.concurrent.TimeUnit;

/**
 * Detects a producer whose throughput is limited by latency. A <i>round</i> lasts from a request to the next response, and the
 * <i>window</i> is what the producer has in flight at the end of a slow round. A producer that waits fills its window in every round,
 * however short, whereas one that keeps up sends less when responses come sooner. Time is an argument. Thread-safe.
 */
public final class ProducerWindow {
    /** The fraction of the linger time from which a round is slow. */
    static final double SLOW = 2 / 3.0;

    private static final double FULL = 7 / 8.0;
    private static final int MAX_PROBATION_ROUNDS = 32;

    /** The limit of Kafka's idempotent producers. */
    private static final int MAX_REQUESTS = 5;

    /** Half of the default {@code batch.size}. */
    private static final int LARGE_REQUEST_BYTES = 8192;

    /** Smaller requests often have the same number of records by chance. */
    private static final int MIN_COUNT_LIMIT = 16;

    private final WaitShare share;
    private final VaryingBatches batches = new VaryingBatches();
    private int requests;
    private long records;
    private long bytes;
    private double windowRecords;
    private double windowBytes;
    private int lastRoundRequests;
    private boolean isMeasured;
    private boolean isInRound;
    private boolean hasPipelined;
    private long roundAtNs;
    private long lingerNs;
    private double lastRound;
    private int fullRounds;
    private long lastRequestRecords;
    private long lastRequestBytes;
    private boolean hasFullBatches;

    /** The consecutive full rounds that are required. It grows whenever a faster response has not raised the throughput. */
    private int probationRounds;

    public ProducerWindow(long nowNs) {
        this(nowNs, 1);
    }

    /** @param brokers the number of brokers among which the producer may take turns */
    public ProducerWindow(long nowNs, int brokers) {
        this.share = new WaitShare(nowNs);
        share.spreadOver(brokers);
    }

    /** @param lingerMs how long the request can be delayed for batching */
    public synchronized Urgency sent(long nowNs, long requestRecords, long requestBytes, int lingerMs) {
        Urgency urgency = add(nowNs, requestRecords, requestBytes, lingerMs);
        if (requests >= MAX_REQUESTS) {
            hasFullBatches = hasBacklog(requestBytes);
        } else if (lastRoundRequests == 1) {
            hasFullBatches = requests == 1 && isAtLimit(requestRecords, requestBytes, urgency, lingerMs);
        }
        lastRequestRecords = requestRecords;
        lastRequestBytes = requestBytes;
        return urgency;
    }

    /** For a producer with one request in flight. Only a WAL that lingers can test whether faster responses raise its throughput. */
    private boolean isAtLimit(long requestRecords, long requestBytes, Urgency urgency, int lingerMs) {
        boolean hasSameCount = requestRecords >= MIN_COUNT_LIMIT && requestRecords == lastRequestRecords;
        boolean isLarge = requestRecords > 1 && requestBytes >= LARGE_REQUEST_BYTES;
        return lingerMs > 0
                ? urgency != Urgency.NONE && (hasSameCount || isLarge)
                : hasSameCount || (isLarge && Math.abs(requestBytes - lastRequestBytes) < requestBytes / 16);
    }

    /** Whether the size of its batches limited the producer when it last had its maximum of requests in flight. */
    public synchronized boolean hasFullBatches() {
        return hasFullBatches;
    }

    private Urgency add(long nowNs, long requestRecords, long requestBytes, int lingerMs) {
        if (!isInRound) {
            isInRound = true;
            roundAtNs = nowNs;
            lingerNs = Math.max(1, TimeUnit.MILLISECONDS.toNanos(lingerMs));
        }
        requests++;
        records += requestRecords;
        bytes += requestBytes;
        if (requests > 1) {
            // A producer that does not wait for this broker does not wait for the others either.
            share.spreadOver(1);
            hasPipelined = true;
        }
        boolean awaitsBatch = !hasPipelined && batches.add(requestRecords, lastRound) && share.begin(nowNs);
        boolean isWaiting = isFull() && share.begin(nowNs) && fullRounds >= probationRounds;
        // A producer that has never had two records in flight needs no slow round to show its window.
        if ((!isMeasured && windowRecords > 1) || !(isWaiting || hasBacklog(requestBytes))) {
            return awaitsBatch ? Urgency.AWAITED : Urgency.NONE;
        }
        return requests == lastRoundRequests ? Urgency.BLOCKED : Urgency.AWAITED;
    }

    /** Called once for each {@link #sent}, with the same amounts. */
    public synchronized void responded(long nowNs, long requestRecords, long requestBytes) {
        if (isInRound) {
            isInRound = false;
            share.end(nowNs);
            lastRound = (double) (nowNs - roundAtNs) / lingerNs;
            endRound(lastRound >= SLOW);
        }
        requests--;
        records -= requestRecords;
        bytes -= requestBytes;
    }

    private boolean isFull() {
        return records >= FULL * windowRecords || bytes >= FULL * windowBytes;
    }

    /** A producer that keeps up sends what has accumulated in its first requests, so its last one is small. */
    private boolean hasBacklog(long requestBytes) {
        return requests == MAX_REQUESTS
                && lastRoundRequests == MAX_REQUESTS
                && bytes >= windowBytes / 2
                && requestBytes >= Math.max(LARGE_REQUEST_BYTES, bytes / requests / 2);
    }

    private void endRound(boolean isSlow) {
        if (isFull()) {
            fullRounds = Math.min(fullRounds + 1, 2 * MAX_PROBATION_ROUNDS);
        } else if (fullRounds > 0) {
            // A small window is often filled by chance.
            if (fullRounds >= probationRounds + (windowBytes < LARGE_REQUEST_BYTES ? MAX_PROBATION_ROUNDS : 4)) {
                probationRounds = 0;
            } else if (isMeasured) {
                probationRounds = Math.min(MAX_PROBATION_ROUNDS, 2 * probationRounds + 1);
            }
            fullRounds = 0;
        }
        windowRecords = Math.max(records, isSlow ? (windowRecords + records) / 2 : windowRecords);
        windowBytes = Math.max(bytes, isSlow ? (windowBytes + bytes) / 2 : windowBytes);
        hasFullBatches &= requests == 1 || requests == MAX_REQUESTS;
        lastRoundRequests = requests;
        isMeasured |= isSlow;
    }
}
