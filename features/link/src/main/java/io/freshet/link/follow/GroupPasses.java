// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.follow;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.link.context.LinkContext;
import io.freshet.link.state.Link;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link GroupPass}es of a group on its coordinator, one at a time for each link, so that a slow pass cannot undo a newer one. The
 * groups that wait meanwhile share the next pass. Thread-safe.
 */
final class GroupPasses implements AutoCloseable {
    private static final String SUBJECT = "link.groups";
    private static final String REQUEST = "request";
    private static final int GROUPS_PER_PASS = 100;
    private static final int MAX_WAITING = 10_000;

    /** After the source did not respond, callers still trigger a pass, but for this long they do not wait for it. */
    private static final long OUTAGE_NS = TimeUnit.SECONDS.toNanos(15);

    private final LinkContext context;
    private final FeatureContext broker;
    private final Clusters clusters;
    private final ExecutorService pool = Threads.pool("link-groups", 4, 1_000);

    /** By link, while a thread runs its passes. Guarded by this, as is the next field. */
    private final Map<String, Map<Group, Waiter>> waiting = new HashMap<>();

    private final Map<String, Outage> outages = new HashMap<>();

    record Request(String link, List<Group> groups, Set<String> returnedTopics) {}

    record Response(List<GroupOutcome> outcomes) {}

    private record Waiter(Set<String> returnedTopics, CompletableFuture<GroupOutcome> outcome) {}

    private record Outage(long atNs, RuntimeException error) {}

    GroupPasses(LinkContext context, Clusters clusters) {
        this.context = context;
        this.broker = context.broker();
        this.clusters = clusters;
        broker.endpoints().peerRequests().add(SUBJECT, peerRequest -> {
            Request request = PeerRequest.decode(
                    StandardCharsets.UTF_8.encode(peerRequest.parameters().getOrDefault(REQUEST, "")), Request.class);
            return Calls.all(enqueue(request)).thenApply(Response::new);
        });
    }

    /** The outcome of a pass that begins after this call. It completes within seconds, and never fails. */
    CompletableFuture<GroupOutcome> compare(Link link, Group group) {
        return query(coordinator(group), new Request(link.name(), List.of(group), Set.of()))
                .thenApply(outcomes -> outcomes.get(0));
    }

    /** As {@link #compare(Link, Group)}, but OUTDATED while a transaction at the source may still commit offsets for the partitions. */
    CompletableFuture<GroupOutcome> compareStable(Link link, Group group, Set<TopicPartition> partitions) {
        CompletableFuture<Boolean> stability = outage(link.name()) != null
                ? CompletableFuture.completedFuture(false)
                : context.sources()
                        .adminAsync(link)
                        .thenCompose(source ->
                                new Groups(source, GroupPass.SOURCE_TIMEOUT_MS).areStable(group.name(), partitions))
                        // The pass reports the errors that a retry does not fix.
                        .exceptionally(error -> !(FreshetException.unwrap(error) instanceof RetriableException));
        return stability.thenCompose(isStable -> compare(link, group)
                .thenApply(outcome -> isStable || outcome.status() != GroupOutcome.Status.COMPARED
                        ? outcome
                        : outcome.outdated("A transaction at the source may still commit offsets of the group."
                                + " The group continues when that transaction ends or times out.")));
    }

    /** Blocks. Each coordinator has one request in flight. */
    List<GroupOutcome> compare(Link link, Collection<Group> groups, Set<String> returnedTopics) {
        List<GroupOutcome> outcomes = new ArrayList<>();
        Map<Integer, List<Group>> byBroker = groups.stream()
                .collect(Collectors.groupingBy(this::coordinator, Collectors.toCollection(ArrayList::new)));
        while (outcomes.size() < groups.size()) {
            List<CompletableFuture<List<GroupOutcome>>> requested = new ArrayList<>();
            byBroker.forEach((brokerId, own) -> {
                List<Group> next = own.subList(0, Math.min(own.size(), GROUPS_PER_PASS));
                requested.add(query(brokerId, new Request(link.name(), List.copyOf(next), returnedTopics)));
                next.clear();
            });
            byBroker.values().removeIf(List::isEmpty);
            Calls.await(Calls.all(requested)).forEach(outcomes::addAll);
        }
        return outcomes;
    }

    private CompletableFuture<List<GroupOutcome>> query(int brokerId, Request request) {
        PeerRequest peerRequest = new PeerRequest(
                SUBJECT, Map.of(REQUEST, new String(PeerRequest.encode(request), StandardCharsets.UTF_8)));
        return broker.cluster()
                .peers()
                .query(brokerId, peerRequest, Response.class)
                .thenApply(Response::outcomes)
                .exceptionally(error -> request.groups.stream()
                        .map(group -> GroupOutcome.failed(group, error))
                        .toList());
    }

    private int coordinator(Group group) {
        TopicImage offsets = broker.metadata().image().topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME);
        PartitionRegistration partition = offsets == null
                ? null
                : offsets.partitions()
                        .get(Utils.abs(group.name().hashCode())
                                % offsets.partitions().size());
        return partition == null ? broker.config().nodeId() : partition.leader;
    }

    private synchronized List<CompletableFuture<GroupOutcome>> enqueue(Request request) {
        if (!waiting.containsKey(request.link)) {
            pool.execute(() -> run(request.link));
        }
        Map<Group, Waiter> queue = waiting.computeIfAbsent(request.link, link -> new LinkedHashMap<>());
        if (queue.size() >= MAX_WAITING) {
            return List.of(CompletableFuture.failedFuture(
                    new FreshetException(ErrorKind.THROTTLED, "Too many groups are waiting for the source; retry")));
        }
        Outage outage = outage(request.link);
        List<CompletableFuture<GroupOutcome>> outcomes = new ArrayList<>();
        for (Group group : request.groups) {
            Waiter waiter = queue.computeIfAbsent(group, key -> new Waiter(new HashSet<>(), new CompletableFuture<>()));
            waiter.returnedTopics.addAll(request.returnedTopics);
            outcomes.add(
                    outage == null
                            ? waiter.outcome
                            : CompletableFuture.completedFuture(GroupOutcome.failed(group, outage.error)));
        }
        return outcomes;
    }

    private synchronized @Nullable Outage outage(String link) {
        outages.values().removeIf(past -> broker.services().clock().nanoTime() - past.atNs > OUTAGE_NS);
        return outages.get(link);
    }

    private synchronized Map<Group, Waiter> next(String link) {
        Map<Group, Waiter> queue = Objects.requireNonNull(waiting.get(link));
        Map<Group, Waiter> batch = queue.entrySet().stream()
                .limit(pool.isShutdown() ? 0 : GROUPS_PER_PASS)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        batch.keySet().forEach(queue::remove);
        if (batch.isEmpty()) {
            waiting.remove(link);
        }
        return batch;
    }

    private void run(String link) {
        for (Map<Group, Waiter> batch = next(link); !batch.isEmpty(); batch = next(link)) {
            try {
                Map<Group, Set<String>> groups = new HashMap<>();
                batch.forEach((group, waiter) -> groups.put(group, waiter.returnedTopics));
                Map<Group, GroupOutcome> outcomes =
                        begin(context.store().current().require(link)).run(groups);
                batch.forEach((group, waiter) -> waiter.outcome.complete(Objects.requireNonNull(outcomes.get(group))));
            } catch (RuntimeException e) {
                batch.forEach((group, waiter) -> waiter.outcome.complete(GroupOutcome.failed(group, e)));
            }
        }
    }

    private GroupPass begin(Link link) {
        try {
            GroupPass pass = new GroupPass(context, clusters, link);
            synchronized (this) {
                outages.remove(link.name());
            }
            return pass;
        } catch (RuntimeException e) {
            synchronized (this) {
                outages.put(link.name(), new Outage(broker.services().clock().nanoTime(), e));
            }
            throw e;
        }
    }

    @Override
    public void close() {
        pool.shutdownNow();
        Threads.stop(pool, Duration.ofSeconds(5));
    }
}
