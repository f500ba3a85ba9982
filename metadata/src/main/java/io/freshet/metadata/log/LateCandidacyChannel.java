// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import io.freshet.common.runtime.Clock;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;

/**
 * A channel that lets other voters win an election while this node is unfit to lead: it turns the pre-votes that this node is granted into
 * rejections. That ends after a few seconds in each epoch, because this node may be the only one whose log is long enough. Thread-safe.
 */
@SuppressWarnings("try") // close() may throw what the interface lets it
final class LateCandidacyChannel extends ForwardingChannel {
    /** Enough for the other voters' fetch timeouts and a split vote. */
    private static final long DELAY_NS = TimeUnit.SECONDS.toNanos(3);

    private final Clock clock;
    private final BooleanSupplier isUnfit;
    private int delayedEpoch = -1;
    private long delayedSinceNs;

    /** @param isUnfit called on Raft's thread */
    LateCandidacyChannel(NetworkChannel owned, Clock clock, BooleanSupplier isUnfit) {
        super(owned);
        this.clock = clock;
        this.isUnfit = isUnfit;
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        if (request.data() instanceof VoteRequestData vote && isUnfit.getAsBoolean()) {
            VoteRequestData.PartitionData candidacy =
                    vote.topics().get(0).partitions().get(0);
            if (candidacy.preVote()) {
                return owned.send(request).thenApply(response -> delay(response, candidacy.replicaEpoch()));
            }
        }
        return owned.send(request);
    }

    private RaftResponse.Inbound delay(RaftResponse.Inbound response, int epoch) {
        if (response.data() instanceof VoteResponseData votes) {
            votes.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .forEach(vote -> vote.setVoteGranted(vote.voteGranted() && isDue(epoch)));
        }
        return response;
    }

    private synchronized boolean isDue(int epoch) {
        if (epoch != delayedEpoch) {
            delayedEpoch = epoch;
            delayedSinceNs = clock.nanoTime();
        }
        return clock.nanoTime() - delayedSinceNs >= DELAY_NS;
    }
}
