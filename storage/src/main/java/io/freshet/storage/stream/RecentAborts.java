// SPDX-License-Identifier: Apache-2.0
package io.freshet.storage.stream;

import io.freshet.storage.SegmentCheckpoint.AbortedTransaction;
import io.freshet.storage.tail.StreamTail;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The aborted transactions of the committed records that are still in the tail, so that reading them needs no trailer. Rewriting a segment
 * evicts its records, so the list always matches what the tail returns. Thread-safe.
 */
final class RecentAborts {
    private static final int MAX_TRANSACTIONS = 4096;

    private final StreamTail tail;
    /** By the offset of the marker. */
    private final TreeMap<Long, AbortedTransaction> aborted = new TreeMap<>();

    private long startOffset;

    RecentAborts(StreamTail tail) {
        this.tail = tail;
        this.startOffset = tail.committedEndOffset();
    }

    /** Receives the list of each checkpoint before it is uploaded. */
    synchronized void add(List<AbortedTransaction> transactions) {
        transactions.forEach(transaction -> aborted.put(transaction.lastOffset(), transaction));
        forgetEvicted();
        while (aborted.size() > MAX_TRANSACTIONS) {
            startOffset = aborted.pollFirstEntry().getKey() + 1;
        }
    }

    private void forgetEvicted() {
        startOffset = Math.max(startOffset, Math.min(tail.firstOffset(), tail.committedEndOffset()));
        aborted.headMap(startOffset).clear();
    }

    /** As {@link io.freshet.storage.StreamLog#abortedTransactions}; empty if the trailers must be read. */
    synchronized Optional<List<AbortedTransaction>> overlapping(long fromOffset, long toOffset) {
        forgetEvicted();
        if (fromOffset < startOffset) {
            return Optional.empty();
        }
        List<AbortedTransaction> found = new ArrayList<>();
        long endOffset = Math.max(fromOffset, tail.committedEndOffset());
        for (AbortedTransaction transaction :
                aborted.subMap(fromOffset, endOffset).values()) {
            if (transaction.firstOffset() < toOffset) {
                found.add(transaction);
            }
            if (transaction.lastStableOffset() >= toOffset) {
                break;
            }
        }
        return Optional.of(found);
    }
}
