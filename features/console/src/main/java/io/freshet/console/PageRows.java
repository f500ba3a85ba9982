// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.console.RecordRows.Found;
import io.freshet.console.RecordRows.Row;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Collects the results of partitions and keeps only the rows that fit on one page, by count and by size. The searched range of a partition
 * shrinks with the rows that it loses, so the next page finds them again; a live view counts them as skipped instead. Thread-safe.
 */
final class PageRows {
    private final RecordQuery query;
    private final boolean isNewestFirst;
    /** The partitions that have rows on the page. */
    private final Map<Integer, Found> withRows = new TreeMap<>();

    private final List<Found> withoutRows = new ArrayList<>();
    private List<Row> rows = List.of();

    PageRows(RecordQuery query) {
        this.query = query;
        this.isNewestFirst = query.isBackwards() || query.isLatest();
    }

    /** The rows by time; those of one partition keep their order. */
    synchronized List<Row> rows() {
        return rows;
    }

    synchronized List<Found> partitions() {
        List<Found> all = new ArrayList<>(withoutRows);
        all.addAll(withRows.values());
        return all;
    }

    synchronized void add(Found found) {
        if (found.rows().isEmpty()) {
            withoutRows.add(found);
            return;
        }
        withRows.put(found.partition(), found);
        Map<Integer, Deque<Row>> rest = new TreeMap<>();
        withRows.forEach((partition, part) -> rest.put(partition, new ArrayDeque<>(part.rows())));
        rows = takePage(rest);
        rest.forEach(
                (partition, dropped) -> withRows.computeIfPresent(partition, (key, part) -> without(part, dropped)));
        withRows.values().stream().filter(part -> part.rows().isEmpty()).forEach(withoutRows::add);
        withRows.values().removeIf(part -> part.rows().isEmpty());
    }

    private List<Row> takePage(Map<Integer, Deque<Row>> rest) {
        Comparator<Row> byTime = Comparator.comparingLong(Row::timestampMs);
        Queue<Deque<Row>> open = new PriorityQueue<>(Comparator.comparing(
                this::head, (isNewestFirst ? byTime.reversed() : byTime).thenComparingInt(Row::partition)));
        open.addAll(rest.values());
        List<Row> page = new ArrayList<>();
        long bytes = 0;
        while (page.size() < query.limit() && !open.isEmpty()) {
            Deque<Row> best = open.remove();
            bytes += RecordRows.sizeBytes(head(best));
            if (bytes > RecordRows.MAX_PAGE_BYTES && !page.isEmpty()) {
                break;
            }
            page.add(isNewestFirst ? best.removeLast() : best.removeFirst());
            if (!best.isEmpty()) {
                open.add(best);
            }
        }
        return page;
    }

    private Row head(Deque<Row> partition) {
        return isNewestFirst ? partition.getLast() : partition.getFirst();
    }

    private Found without(Found part, Deque<Row> dropped) {
        if (dropped.isEmpty()) {
            return part;
        }
        int count = part.rows().size();
        List<Row> kept = isNewestFirst
                ? part.rows().subList(dropped.size(), count)
                : part.rows().subList(0, count - dropped.size());
        return new Found(
                part.partition(),
                part.startOffset(),
                part.endOffset(),
                query.isBackwards() ? dropped.getLast().offset() + 1 : part.fromOffset(),
                isNewestFirst ? part.toOffset() : dropped.getFirst().offset(),
                part.bytes(),
                part.skipped() + (query.isLatest() ? dropped.size() : 0),
                List.copyOf(kept),
                part.partlySearched(),
                part.isFull() || rows.size() < query.limit());
    }
}
