// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.console;

import io.freshet.broker.console.RecordRows.Found;
import io.freshet.broker.console.RecordRows.Row;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Question;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.MetadataNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/** Pages of a topic's records: asks the partitions' leaders and puts what they found in order of time. */
record RecordPages(MetadataNode metadata, Peers peers) {
    /**
     * One page.
     *
     * @param records by time, in a search backwards the newest first; records of one partition keep their order
     * @param next where to go on, to be sent as {@code at}
     * @param isDone whether nothing is left now; in a search forwards more may come
     * @param lookedAt how many offsets this page took
     * @param left how many offsets are left to look at
     * @param skipped how many offsets a live view has left out because more came than it has room for
     * @param silent partitions whose leader said nothing, and why
     */
    record Page(
            List<Row> records,
            String next,
            boolean isDone,
            long lookedAt,
            long lookedAtBytes,
            long left,
            long skipped,
            Map<Integer, String> silent) {}

    CompletableFuture<Page> page(String name, Map<String, String> parameters) {
        RecordQuery query = RecordQuery.of(name, parameters);
        TopicImage topic = metadata.image().topics().getTopic(name);
        if (topic == null) {
            throw new FreshetException(ErrorKind.MISSING, "Topic " + name + " does not exist; see /api/topics");
        }
        Set<Integer> wanted = wanted(topic, parameters.getOrDefault("partitions", ""));
        Map<Integer, Set<Integer>> byLeader = new TreeMap<>();
        topic.partitions().forEach((number, partition) -> {
            if (wanted.contains(number)) {
                byLeader.computeIfAbsent(leader(partition), id -> new TreeSet<>())
                        .add(number);
            }
        });
        List<Found> found = Collections.synchronizedList(new ArrayList<>());
        Map<Integer, String> silent = Collections.synchronizedMap(new TreeMap<>());
        CompletableFuture<?>[] asked = byLeader.entrySet().stream()
                .map(entry -> ask(entry.getKey(), name, entry.getValue(), parameters)
                        .handle((page, error) -> {
                            if (error == null) {
                                found.addAll(page.partitions());
                            } else {
                                FreshetException known = FreshetException.of(error);
                                entry.getValue()
                                        .forEach(number -> silent.put(number, String.valueOf(known.getMessage())));
                            }
                            return entry;
                        }))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(asked).thenApply(done -> merge(query, found, silent));
    }

    private static Set<Integer> wanted(TopicImage topic, String partitions) {
        if (partitions.isEmpty()) {
            return topic.partitions().keySet();
        }
        Set<Integer> wanted = RecordQuery.numbers(partitions);
        wanted.retainAll(topic.partitions().keySet());
        if (!wanted.isEmpty()) {
            return wanted;
        }
        throw new FreshetException(
                ErrorKind.INVALID,
                "partitions=" + partitions + " does not match any partition of topic " + topic.name()
                        + ", which has partitions 0 to " + (topic.partitions().size() - 1));
    }

    private static int leader(PartitionRegistration partition) {
        return partition.leader;
    }

    private CompletableFuture<RecordRows.Page> ask(
            int leader, String topic, Set<Integer> partitions, Map<String, String> parameters) {
        Map<String, String> passed = new HashMap<>(parameters);
        passed.put("topic", topic);
        passed.put("partitions", partitions.stream().map(String::valueOf).collect(Collectors.joining(",")));
        return peers.ask(leader, new Question(NodeAnswers.RECORDS, passed), RecordRows.Page.class);
    }

    /**
     * What does not fit on the page is found again by the next one: each partition goes on at its last row here. A live view that leaves
     * out what has no room takes the newest rows instead.
     */
    static Page merge(RecordQuery query, List<Found> found, Map<Integer, String> silent) {
        boolean isBackwards = query.isBackwards() || query.isLatest();
        Map<Integer, Deque<Row>> open = new TreeMap<>();
        found.forEach(part -> open.put(part.partition(), new ArrayDeque<>(part.rows())));
        List<Row> rows = new ArrayList<>();
        while (rows.size() < query.limit()) {
            Deque<Row> best = null;
            for (Deque<Row> rest : open.values()) {
                if (!rest.isEmpty()
                        && (best == null || isBefore(head(rest, isBackwards), head(best, isBackwards), isBackwards))) {
                    best = rest;
                }
            }
            if (best == null) {
                break;
            }
            rows.add(isBackwards ? best.removeLast() : best.removeFirst());
        }
        if (query.isLatest()) {
            Collections.reverse(rows);
            return latest(query, rows, found, silent);
        }
        Map<Integer, Long> next = new HashMap<>(query.at());
        long lookedAt = 0;
        long bytes = 0;
        long left = 0;
        for (Found part : found) {
            Deque<Row> rest = open.getOrDefault(part.partition(), new ArrayDeque<>());
            long goOnAt = isBackwards
                    ? rest.isEmpty() ? part.fromOffset() : rest.getLast().offset() + 1
                    : rest.isEmpty() ? part.toOffset() : rest.getFirst().offset();
            next.put(part.partition(), goOnAt);
            lookedAt += isBackwards ? part.toOffset() - goOnAt : goOnAt - part.fromOffset();
            left += isBackwards ? goOnAt - part.startOffset() : part.endOffset() - goOnAt;
            bytes += part.bytes();
        }
        return new Page(rows, RecordQuery.write(next), left == 0, lookedAt, bytes, left, 0, new TreeMap<>(silent));
    }

    private static Page latest(RecordQuery query, List<Row> rows, List<Found> found, Map<Integer, String> silent) {
        Map<Integer, Long> next = new HashMap<>(query.at());
        found.forEach(part -> next.put(part.partition(), part.toOffset()));
        long left = sum(found, part -> part.endOffset() - part.toOffset());
        long dropped = sum(found, part -> part.rows().size()) - rows.size();
        return new Page(
                rows,
                RecordQuery.write(next),
                left == 0,
                sum(found, part -> part.toOffset() - part.fromOffset()),
                sum(found, Found::bytes),
                left,
                sum(found, Found::skipped) + dropped,
                new TreeMap<>(silent));
    }

    private static long sum(List<Found> found, ToLongFunction<Found> value) {
        return found.stream().mapToLong(value).sum();
    }

    private static Row head(Deque<Row> rows, boolean isBackwards) {
        return isBackwards ? rows.getLast() : rows.getFirst();
    }

    private static boolean isBefore(Row one, Row other, boolean isBackwards) {
        return isBackwards ? one.timestampMs() > other.timestampMs() : one.timestampMs() < other.timestampMs();
    }
}
