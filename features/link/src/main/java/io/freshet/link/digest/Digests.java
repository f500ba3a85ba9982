// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.digest;

import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.FreshetException;
import io.freshet.link.context.LinkContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.image.TopicImage;

/** Has the leaders of partitions compare their records with the source's, in steps of a few seconds. Stateless; never blocks. */
public final class Digests {
    static final String SUBJECT = "link-digest";
    static final String REQUEST = "request";

    /** A leader holds one fetch of each in memory. */
    private static final int PARTITIONS_PER_STEP = 32;

    private final LinkContext context;

    public enum Scope {
        /** The oldest and the newest records that both clusters hold, and some from the middle. */
        SAMPLE,
        /** All records that both clusters hold when a partition's comparison begins. */
        FULL
    }

    /** The offsets from {@code start} to before {@code end}. */
    record Range(long start, long end) {}

    /** @param remaining what is still to be compared, if {@code isPlanned} */
    record Progress(Comparison result, boolean isPlanned, List<Range> remaining) {
        boolean isDone() {
            return !result.matches() || (isPlanned && remaining.isEmpty());
        }

        Progress failed(String problem) {
            return new Progress(
                    new Comparison(result.topic(), result.partition(), result.records(), -1, problem), true, List.of());
        }
    }

    /** Both the request and the response. */
    record Step(String link, Scope scope, List<Progress> partitions) {}

    public Digests(LinkContext context) {
        this.context = context;
    }

    /** One result for each partition, sorted. Never fails: what could not be compared has a problem. */
    public CompletableFuture<List<Comparison>> compare(String link, Collection<String> topics, Scope scope) {
        Map<Integer, List<Progress>> byLeader = new HashMap<>();
        List<CompletableFuture<List<Progress>>> results = new ArrayList<>();
        for (String name : topics) {
            TopicImage topic = context.broker().metadata().image().topics().getTopic(name);
            if (topic == null) {
                results.add(CompletableFuture.completedFuture(
                        List.of(begin(name, 0).failed("The topic does not exist in this cluster yet; retry"))));
                continue;
            }
            topic.partitions()
                    .forEach((index, partition) -> byLeader.computeIfAbsent(partition.leader, id -> new ArrayList<>())
                            .add(begin(name, index)));
        }
        byLeader.forEach((leader, partitions) -> results.add(run(leader, new Step(link, scope, partitions))));
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream()
                        .flatMap(result -> result.join().stream())
                        .map(Progress::result)
                        .sorted(Comparator.comparing(Comparison::topic).thenComparingInt(Comparison::partition))
                        .toList());
    }

    private static Progress begin(String topic, int partition) {
        return new Progress(new Comparison(topic, partition, 0, -1, ""), false, List.of());
    }

    private CompletableFuture<List<Progress>> run(int leader, Step all) {
        CompletableFuture<List<Progress>> result = new CompletableFuture<>();
        step(leader, all, result);
        return result;
    }

    private void step(int leader, Step all, CompletableFuture<List<Progress>> result) {
        Map<Boolean, List<Progress>> byDone =
                all.partitions().stream().collect(Collectors.partitioningBy(Progress::isDone));
        List<Progress> open = byDone.getOrDefault(false, List.of());
        List<Progress> next = new ArrayList<>(byDone.getOrDefault(true, List.of()));
        if (open.isEmpty()) {
            result.complete(next);
            return;
        }
        int count = Math.min(open.size(), PARTITIONS_PER_STEP);
        byte[] request = PeerRequest.encode(new Step(all.link(), all.scope(), open.subList(0, count)));
        PeerRequest peerRequest =
                new PeerRequest(SUBJECT, Map.of(REQUEST, new String(request, StandardCharsets.UTF_8)));
        context.broker()
                .cluster()
                .peers()
                .query(leader, peerRequest, Step.class)
                .whenComplete((response, error) -> {
                    if (error == null) {
                        next.addAll(response.partitions());
                        next.addAll(open.subList(count, open.size()));
                    } else {
                        String problem =
                                "Not compared: " + FreshetException.of(error).getMessage();
                        open.forEach(progress -> next.add(progress.failed(problem)));
                    }
                    step(leader, new Step(all.link(), all.scope(), next), result);
                });
    }
}
