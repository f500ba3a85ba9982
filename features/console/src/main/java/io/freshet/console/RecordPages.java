// SPDX-License-Identifier: Apache-2.0
package io.freshet.console;

import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Question;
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

/** Pages of a topic's records: asks the partitions' leaders and puts what they found in order of time. */
record RecordPages(MetadataNode metadata, Peers peers, SearchSlots slots) {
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
        return slots.run(() -> askLeaders(query, byLeader, parameters));
    }

    private CompletableFuture<Page> askLeaders(
            RecordQuery query, Map<Integer, Set<Integer>> byLeader, Map<String, String> parameters) {
        PageRows found = new PageRows(query);
        Map<Integer, String> silent = Collections.synchronizedMap(new TreeMap<>());
        CompletableFuture<?>[] asked = byLeader.entrySet().stream()
                .map(entry -> ask(entry.getKey(), query.topic(), entry.getValue(), parameters)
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
