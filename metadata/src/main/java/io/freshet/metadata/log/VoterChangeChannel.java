// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.log;

import java.util.Iterator;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import org.apache.kafka.common.message.BeginQuorumEpochResponseData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.UpdateRaftVoterResponseData;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;

/**
 * A channel that lets the Raft client survive voter set changes. Without it, Kafka's client (4.4.0) stops in two cases.
 *
 * <ul>
 *   <li>A leader that was removed from the voter set announces its resignation without its address. A node that knows the new voter set but
 *       not yet the leader's epoch cannot resolve the address. This channel fills in the request's address field.
 *   <li>A node acknowledges the new leader just after it was removed from the voter set. This channel treats the response as if the node
 *       were unavailable.
 * </ul>
 */
@SuppressWarnings("try") // close() may throw what the interface lets it
final class VoterChangeChannel extends ForwardingChannel {
    private final Endpoints ownPlace;
    private final IntPredicate isVoter;

    /** @param isVoter whether the last voters in the log have a node; asked on Raft's thread */
    VoterChangeChannel(NetworkChannel owned, Endpoints ownPlace, IntPredicate isVoter) {
        super(owned);
        this.ownPlace = ownPlace;
        this.isVoter = isVoter;
    }

    @Override
    public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        if (request.data() instanceof EndQuorumEpochRequestData end
                && end.leaderEndpoints().isEmpty()) {
            end.setLeaderEndpoints(place());
        }
        return owned.send(request).thenApply(this::received);
    }

    private EndQuorumEpochRequestData.LeaderEndpointCollection place() {
        EndQuorumEpochRequestData.LeaderEndpointCollection place =
                new EndQuorumEpochRequestData.LeaderEndpointCollection();
        for (Iterator<VotersRecord.Endpoint> all = ownPlace.votersRecordEndpoints(); all.hasNext(); ) {
            VotersRecord.Endpoint one = all.next();
            place.add(new EndQuorumEpochRequestData.LeaderEndpoint()
                    .setName(one.name())
                    .setHost(one.host())
                    .setPort(one.port()));
        }
        return place;
    }

    private RaftResponse.Inbound received(RaftResponse.Inbound response) {
        ApiMessage data = response.data();
        // The leader changes one voter at a time. The client retries either way, but would log this as an error.
        if (data instanceof UpdateRaftVoterResponseData update
                && update.errorCode() == Errors.REQUEST_TIMED_OUT.code()) {
            update.setErrorCode(Errors.BROKER_NOT_AVAILABLE.code());
        }
        return data instanceof BeginQuorumEpochResponseData heard
                ? new RaftResponse.Inbound(
                        response.correlationId(),
                        new Acknowledgement(heard, response.source().id()),
                        response.source())
                : response;
    }

    /** Its error is read on Raft's thread, just before the voter would be looked up. */
    private final class Acknowledgement extends BeginQuorumEpochResponseData {
        private final int voterId;

        Acknowledgement(BeginQuorumEpochResponseData data, int voterId) {
            this.voterId = voterId;
            setErrorCode(data.errorCode());
            setTopics(data.topics());
            setNodeEndpoints(data.nodeEndpoints());
        }

        @Override
        public short errorCode() {
            return isVoter.test(voterId) ? super.errorCode() : Errors.BROKER_NOT_AVAILABLE.code();
        }
    }
}
