// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;
import org.jspecify.annotations.Nullable;

/**
 * A channel that responds to Raft fetches locally, as any voter would, once another node has reported a leader with a later epoch than the
 * fetch. An observer's fetch may be in flight to a former leader that is frozen or partitioned. The client would otherwise wait for the
 * request timeout and then try a random configured address, which may be the same node again. Thread-safe.
 */
@SuppressWarnings("try") // close() may throw what the interface lets it
final class LeaderHintChannel extends ForwardingChannel {
    private final Set<Fetch> waiting = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Named newest;

    LeaderHintChannel(NetworkChannel owned) {
        super(owned);
    }

    private record Named(Node leader, int epoch) {}

    /** A fetch that is awaiting its response. */
    private static final class Fetch {
        private final RaftRequest.Outbound request;
        private final FetchRequestData.FetchTopic topic;
        private final CompletableFuture<RaftResponse.Inbound> response = new CompletableFuture<>();

        Fetch(RaftRequest.Outbound request, FetchRequestData data) {
            this.request = request;
            this.topic = data.topics().get(0); // the metadata, which have one partition
        }

        FetchRequestData.FetchPartition partition() {
            return topic.partitions().get(0);
        }
    }

    /** Called when a voter reports that {@code leader} was elected in {@code epoch}. */
    void named(Node leader, int epoch) {
        synchronized (this) {
            Named before = newest;
            if (before == null || epoch > before.epoch) {
                newest = new Named(leader, epoch);
            }
        }
        waiting.forEach(this::respondByName);
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        if (!(request.data() instanceof FetchRequestData data)) {
            return owned.send(request);
        }
        Fetch fetch = new Fetch(request, data);
        waiting.add(fetch);
        fetch.response.whenComplete((response, error) -> waiting.remove(fetch));
        respondByName(fetch);
        if (!fetch.response.isDone()) {
            owned.send(request).whenComplete((response, error) -> {
                if (error == null) {
                    fetch.response.complete(response);
                } else {
                    fetch.response.completeExceptionally(error);
                }
            });
        }
        return fetch.response;
    }

    private void respondByName(Fetch fetch) {
        Named named = newest;
        Node requested = fetch.request.destination();
        if (named != null
                && fetch.partition().currentLeaderEpoch() < named.epoch
                && requested.id() != named.leader.id()) {
            fetch.response.complete(
                    new RaftResponse.Inbound(fetch.request.correlationId(), response(fetch, named), requested));
        }
    }

    private static FetchResponseData response(Fetch fetch, Named named) {
        FetchResponseData response = new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setTopic(fetch.topic.topic())
                        .setTopicId(fetch.topic.topicId())
                        .setPartitions(List.of(new FetchResponseData.PartitionData()
                                .setPartitionIndex(fetch.partition().partition())
                                .setErrorCode(Errors.FENCED_LEADER_EPOCH.code())
                                .setCurrentLeader(new FetchResponseData.LeaderIdAndEpoch()
                                        .setLeaderId(named.leader.id())
                                        .setLeaderEpoch(named.epoch))))));
        response.nodeEndpoints()
                .add(new FetchResponseData.NodeEndpoint()
                        .setNodeId(named.leader.id())
                        .setHost(named.leader.host())
                        .setPort(named.leader.port()));
        return response;
    }
}
