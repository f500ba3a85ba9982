// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.runtime.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;
import org.junit.jupiter.api.Test;

/** What can be known of other nodes from Raft's own requests. */
@SuppressWarnings("try") // close() may throw what the interface lets it
class LeaderContactChannelTest {
    private final LeaderLoss loss = new LeaderLoss(1, 2_000, Set::of, resignation -> {});

    @Test
    void remembersWhereRaftHasFoundANode() throws Exception {
        try (LeaderContactChannel channel = new LeaderContactChannel(
                new SingleVoterChannel(RaftLogSettings.CONTROLLER_LISTENER), Clock.system(), loss)) {
            assertThat(channel.place(3)).isEmpty();
            send(channel, new Node(-2, "first", 9000));
            assertThat(channel.place(-2)).isEmpty();
            Node leader = new Node(3, "leader", 9003);
            send(channel, leader);
            assertThat(channel.place(3)).contains(leader);
            Node moved = new Node(3, "leader", 9004);
            send(channel, moved);
            assertThat(channel.place(3)).contains(moved);
            assertThat(channel.place(4)).isEmpty();
        }
    }

    @Test
    void aLeaderIsHeardAtAnAddressWhoseNodeIsNotKnown() throws Exception {
        AtomicLong nowNs = new AtomicLong(7);
        Responding network = new Responding();
        try (LeaderContactChannel channel = new LeaderContactChannel(network, new NanoClock(nowNs), loss)) {
            network.response = fetched(Errors.NONE, 3);
            send(channel, new Node(-2, "first", 9000));
            assertThat(channel.leaderContactNs()).hasValue(7);
            assertThat(channel.snapshotChunksFetched()).isZero();
            nowNs.set(8);
            network.response = new FetchSnapshotResponseData()
                    .setTopics(List.of(new FetchSnapshotResponseData.TopicSnapshot()
                            .setPartitions(List.of(new FetchSnapshotResponseData.PartitionSnapshot()
                                    .setCurrentLeader(
                                            new FetchSnapshotResponseData.LeaderIdAndEpoch().setLeaderId(3))))));
            send(channel, new Node(3, "leader", 9003));
            assertThat(channel.leaderContactNs()).hasValue(8);
            assertThat(channel.snapshotChunksFetched()).isOne();
        }
    }

    @Test
    void whoKnowsTheLeaderIsNotHeardForIt() throws Exception {
        Responding network = new Responding();
        try (LeaderContactChannel channel = new LeaderContactChannel(network, new NanoClock(new AtomicLong(7)), loss)) {
            network.response = fetched(Errors.NOT_LEADER_OR_FOLLOWER, 3);
            send(channel, new Node(2, "follower", 9002));
            network.response = new FetchResponseData().setErrorCode(Errors.BROKER_NOT_AVAILABLE.code());
            send(channel, new Node(3, "leader", 9003));
            assertThat(channel.leaderContactNs()).isEmpty();
        }
    }

    private static FetchResponseData fetched(Errors error, int leaderId) {
        return new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setPartitions(List.of(new FetchResponseData.PartitionData()
                                .setErrorCode(error.code())
                                .setCurrentLeader(new FetchResponseData.LeaderIdAndEpoch().setLeaderId(leaderId))))));
    }

    private static void send(LeaderContactChannel channel, Node to) {
        channel.send(new RaftRequest.Outbound(1, new FetchRequestData(), to, 0));
    }

    private record NanoClock(AtomicLong nowNs) implements Clock {
        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return nowNs.get();
        }
    }

    /** Immediately returns the same response to every request. */
    private static final class Responding implements NetworkChannel {
        private ApiMessage response = new FetchResponseData();

        @Override
        public int newCorrelationId() {
            return 0;
        }

        @Override
        public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
            return CompletableFuture.completedFuture(new RaftResponse.Inbound(0, response, request.destination()));
        }

        @Override
        public ListenerName listenerName() {
            return new ListenerName(RaftLogSettings.CONTROLLER_LISTENER);
        }

        @Override
        public void close() {}
    }
}
