// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import io.freshet.common.runtime.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;

/**
 * A channel that records when a leader last responded to a fetch, and the last address that Raft used for each node. A follower fetches
 * continuously, so this shows how long the previous leader has been silent when a new one is elected. Thread-safe.
 */
@SuppressWarnings("try") // close() may throw what the interface lets it
final class LeaderContactChannel extends ForwardingChannel {
    private final Clock clock;
    private final LeaderLoss loss;
    private final Map<Integer, Node> places = new ConcurrentHashMap<>();
    private final AtomicLong snapshotChunks = new AtomicLong();
    private volatile OptionalLong leaderContactNs = OptionalLong.empty();

    private volatile long leaderHighWatermark = Long.MAX_VALUE;

    LeaderContactChannel(NetworkChannel owned, Clock clock, LeaderLoss loss) {
        super(owned);
        this.clock = clock;
        this.loss = loss;
    }

    /** The monotonic time of the last response from a leader; empty if there was none. */
    OptionalLong leaderContactNs() {
        return leaderContactNs;
    }

    /** The high watermark in a leader's last response; {@link Long#MAX_VALUE} if it is unknown, or a snapshot is being fetched. */
    long leaderHighWatermark() {
        return leaderHighWatermark;
    }

    int lostLeaderId() {
        return loss.lostLeaderId(clock.nanoTime());
    }

    /** The number of successful FetchSnapshot responses. */
    long snapshotChunksFetched() {
        return snapshotChunks.get();
    }

    /** Where Raft has last sent something for this node; empty if it never did, or did not know yet whose address that is. */
    Optional<Node> place(int nodeId) {
        return Optional.ofNullable(places.get(nodeId));
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        Node to = request.destination();
        if (to.id() >= 0 && !to.equals(places.get(to.id()))) { // those to ask first have negative numbers
            places.put(to.id(), to);
        }
        return owned.send(request).whenComplete((response, error) -> {
            if (error == null && isLeaders(response.data())) {
                leaderHighWatermark = highWatermark(response.data());
                leaderContactNs = OptionalLong.of(clock.nanoTime());
                if (response.data() instanceof FetchSnapshotResponseData) {
                    snapshotChunks.incrementAndGet();
                }
            }
            if (error == null
                    && request.data() instanceof FetchRequestData fetch
                    && response.data() instanceof FetchResponseData fetched) {
                onFetchResponse(to, fetch, fetched);
            }
        });
    }

    private void onFetchResponse(Node from, FetchRequestData request, FetchResponseData response) {
        if (isLeaders(response)) {
            loss.onFetched(
                    from.id(), request.topics().get(0).partitions().get(0).currentLeaderEpoch(), clock.nanoTime());
        } else if (response.errorCode() == Errors.BROKER_NOT_AVAILABLE.code()) {
            loss.onDisconnected(from.id(), clock.nanoTime());
        }
    }

    private static long highWatermark(ApiMessage response) {
        if (response instanceof FetchResponseData fetched) {
            for (FetchResponseData.FetchableTopicResponse topic : fetched.responses()) {
                for (FetchResponseData.PartitionData partition : topic.partitions()) {
                    if (partition.highWatermark() >= 0) {
                        return partition.highWatermark();
                    }
                }
            }
        }
        return Long.MAX_VALUE;
    }

    /** Only a leader responds without an error. If there is no connection, the channel generates an error response. */
    private static boolean isLeaders(ApiMessage response) {
        if (response instanceof FetchResponseData fetched && fetched.errorCode() == Errors.NONE.code()) {
            return fetched.responses().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(partition -> partition.errorCode() == Errors.NONE.code());
        }
        if (response instanceof FetchSnapshotResponseData fetched && fetched.errorCode() == Errors.NONE.code()) {
            return fetched.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .anyMatch(partition -> partition.errorCode() == Errors.NONE.code());
        }
        return false;
    }
}
