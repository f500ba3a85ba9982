// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.console.RecordRows.Found;
import io.freshet.console.RecordRows.Row;
import io.freshet.metadata.MetadataNode;
import java.util.ArrayList;
import java.util.Collections;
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

/** Serves pages of a topic's records by querying the partition leaders and merging their results by timestamp. */
record RecordEndpoints(MetadataNode metadata, Peers peers, SearchSlots slots) {
    /**
     * One page of records.
     *
     * @param records ordered by timestamp, newest first in a backward search; records of one partition keep their order
     * @param next the position to continue from, to be sent as {@code at}
     * @param isDone whether the search has reached the end; a forward search may find more records later
     * @param lookedAt the number of offsets scanned for this page
     * @param left the number of offsets that remain to be scanned
     * @param skipped the number of offsets that a live view skipped because they did not fit
     * @param silent the partitions whose leader did not respond, with the reason
     * @param partlySearched records that did not match, but were too large to be searched completely
     * @param isFull whether the page ends early because of the size of its records
     */
    record Page(
            List<Row> records,
            String next,
            boolean isDone,
            long lookedAt,
            long lookedAtBytes,
            long left,
            long skipped,
            Map<Integer, String> silent,
            long partlySearched,
            boolean isFull) {}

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
        return slots.run(() -> queryLeaders(query, byLeader, parameters));
    }

    private CompletableFuture<Page> queryLeaders(
            RecordQuery query, Map<Integer, Set<Integer>> byLeader, Map<String, String> parameters) {
        PageRows found = new PageRows(query);
        Map<Integer, String> silent = Collections.synchronizedMap(new TreeMap<>());
        CompletableFuture<?>[] requested = byLeader.entrySet().stream()
                .map(entry -> query(entry.getKey(), query.topic(), entry.getValue(), parameters)
                        .handle((page, error) -> {
                            if (error == null) {
                                page.partitions().forEach(found::add);
                            } else {
                                FreshetException known = FreshetException.of(error);
                                entry.getValue()
                                        .forEach(number -> silent.put(number, String.valueOf(known.getMessage())));
                            }
                            return entry;
                        }))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(requested).thenApply(done -> merge(query, found, silent));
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

    private CompletableFuture<RecordRows.Page> query(
            int leader, String topic, Set<Integer> partitions, Map<String, String> parameters) {
        Map<String, String> passed = new HashMap<>(parameters);
        passed.put("topic", topic);
        passed.put("partitions", partitions.stream().map(String::valueOf).collect(Collectors.joining(",")));
        return peers.query(leader, new PeerRequest(NodeRequestHandler.RECORDS, passed), RecordRows.Page.class);
    }

    /** Each partition continues after its last row on this page. */
    static Page merge(RecordQuery query, PageRows page, Map<Integer, String> silent) {
        List<Found> found = page.partitions();
        List<Row> rows = new ArrayList<>(page.rows());
        if (query.isLatest()) {
            Collections.reverse(rows);
        }
        Map<Integer, Long> next = new HashMap<>(query.at());
        found.forEach(part -> next.put(part.partition(), query.isBackwards() ? part.fromOffset() : part.toOffset()));
        long left = sum(
                found,
                part -> query.isBackwards()
                        ? part.fromOffset() - part.startOffset()
                        : part.endOffset() - part.toOffset());
        return new Page(
                rows,
                RecordQuery.write(next),
                left == 0,
                sum(found, part -> part.toOffset() - part.fromOffset()),
                sum(found, Found::bytes),
                left,
                sum(found, Found::skipped),
                new TreeMap<>(silent),
                sum(found, Found::partlySearched),
                left > 0 && found.stream().anyMatch(Found::isFull));
    }

    private static long sum(List<Found> found, ToLongFunction<Found> value) {
        return found.stream().mapToLong(value).sum();
    }
}
