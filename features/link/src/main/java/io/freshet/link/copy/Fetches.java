// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.link.copy.ReadReplica.Route;
import io.freshet.link.source.SourceChannel;
import io.freshet.link.source.SourceChannel.Leader;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/** Keeps one fetch in flight on each {@link Route} to a source broker, within the limits on rate and memory. Only the link's thread uses it. */
final class Fetches {
    /** Of all responses in flight, unless there are more than 32 brokers, larger batches, or two busy routes to a broker; likewise of appends that wait for the WAL. */
    private static final int MEMORY_BYTES = 32 << 20;

    private static final int MIN_RESPONSE_BYTES = 1 << 20;
    private static final int MAX_RESPONSE_BYTES = 8 << 20;
    private static final int PARTITION_BYTES = 4 << 20;
    private static final int WAIT_MS = 250;

    /** A partition that is left out of a fetch waits for its end. */
    private static final int SHORT_WAIT_MS = 20;

    private final String link;
    private final String rack;
    private final SourceChannel channel;
    private final PartitionCopy.Parts parts;
    private final RateLimit limit = new RateLimit();
    private final Map<Route, FetchSession> sessions = new HashMap<>();
    private final Set<Route> busyRoutes = new HashSet<>();
    private final Set<PartitionCopy> inFlight = new HashSet<>();

    /** Those that received records last come last, so that none starves if the source grants no session. */
    private final Set<PartitionCopy> copies = new LinkedHashSet<>();

    /** @param rack of this broker; empty if it has none */
    Fetches(String link, String rack, SourceChannel channel, PartitionCopy.Parts parts) {
        this.link = link;
        this.rack = rack;
        this.channel = channel;
        this.parts = parts;
    }

    void use(Collection<PartitionCopy> current) {
        copies.retainAll(new HashSet<>(current));
        copies.addAll(current);
    }

    /** @param isUrgent by topic: whether writes are waiting for the copy, so that the rate limit does not apply */
    void send(long bytesPerSecond, Predicate<String> isUrgent) {
        long nowNs = parts.clock().nanoTime();
        limit.update(bytesPerSecond, nowNs);
        Map<Route, Map<PartitionCopy, Leader>> due = new HashMap<>();
        boolean isAnyLeftOut = false;
        for (PartitionCopy copy : copies) {
            if (inFlight.contains(copy)) {
                continue;
            }
            Leader leader = copy.step(nowNs);
            if (leader == null
                    || (limit.isExceeded() && !isUrgent.test(copy.id().topic()))) {
                isAnyLeftOut |= copy.progress().problem().isEmpty();
                continue;
            }
            // A switch needs the exact end without delay, which only the leader knows.
            Route route = copy.route(leader, isUrgent.test(copy.id().topic()) ? "" : rack, nowNs);
            if (!busyRoutes.contains(route)) {
                due.computeIfAbsent(route, key -> new LinkedHashMap<>()).put(copy, leader);
            }
        }
        if (parts.undurableBytes().get() < MEMORY_BYTES) {
            int waitMs = isAnyLeftOut ? SHORT_WAIT_MS : WAIT_MS;
            due.keySet().forEach(route -> sessions.computeIfAbsent(route, key -> new FetchSession(link, key)));
            due.forEach((route, leaders) -> send(route, leaders, waitMs, isUrgent));
        }
    }

    private void send(Route route, Map<PartitionCopy, Leader> leaders, int waitMs, Predicate<String> isUrgent) {
        int brokers =
                (int) sessions.keySet().stream().map(Route::node).distinct().count();
        int maxBytes = Math.max(MIN_RESPONSE_BYTES, Math.min(MAX_RESPONSE_BYTES, MEMORY_BYTES / brokers));
        Map<TopicPartition, FetchRequest.PartitionData> partitions = new LinkedHashMap<>();
        leaders.forEach((copy, leader) -> partitions.put(copy.id(), copy.request(leader, PARTITION_BYTES)));
        if (partitions.keySet().stream().noneMatch(partition -> isUrgent.test(partition.topic()))) {
            maxBytes = limit.requestBytes(maxBytes);
        }
        FetchSession session = Objects.requireNonNull(sessions.get(route));
        List<PartitionCopy> requested = List.copyOf(leaders.keySet());
        session.send(channel, partitions, maxBytes, waitMs)
                .whenCompleteAsync(
                        (response, error) -> {
                            busyRoutes.remove(route);
                            requested.forEach(inFlight::remove);
                            complete(
                                    session,
                                    requested.stream().filter(copies::contains).toList(),
                                    response,
                                    error);
                        },
                        parts.thread());
        busyRoutes.add(route);
        inFlight.addAll(requested);
    }

    private void complete(
            FetchSession session, List<PartitionCopy> requested, ClientResponse response, @Nullable Throwable error) {
        if (error != null) {
            session.onFailure(error);
            requested.forEach(copy -> copy.onFailure(error));
            return;
        }
        if (session.skipIfEmpty(response)) {
            return;
        }
        Map<TopicPartition, FetchResponseData.PartitionData> changed;
        try {
            changed = session.read(response);
        } catch (RuntimeException e) {
            requested.forEach(copy -> copy.onFailure(e));
            return;
        }
        for (PartitionCopy copy : requested) {
            FetchResponseData.PartitionData data = changed.get(copy.id());
            if (data == null && copy.progress().state() == CopyStatus.State.STARTING) {
                // The session knows the partition from an earlier copy, and omits it for as long as it is idle.
                session.restart();
            }
            copy.onResponse(data, response.requestHeader().apiVersion());
            if (data != null && FetchResponse.recordsSize(data) > 0) {
                limit.charge(FetchResponse.recordsSize(data));
                copies.remove(copy);
                copies.add(copy);
            }
        }
    }
}
