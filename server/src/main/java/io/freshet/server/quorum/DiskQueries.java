// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.quorum;

import io.freshet.broker.health.NodeReport;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.peers.Recipient;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.log.PeerRequests;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.metadata.BrokerRegistration;

/**
 * Both sides of the query for a voter's problems.
 *
 * @param peers empty on a node that is the only voter and has no controller listener
 */
public record DiskQueries(
        int nodeId, QuorumNode node, Supplier<NodeReport> own, Optional<PeerRequests> peers, Scheduler scheduler) {
    private static final String SUBJECT = "disks";
    private static final long TIMEOUT_MS = 2_000;

    /** The reports of the other voters that are not active brokers. */
    public CompletableFuture<Map<Integer, NodeReport>> ofVoters() {
        Map<Integer, NodeReport> reports = new ConcurrentHashMap<>();
        // The response of an earlier release is not JSON. Another check reports unreachable voters.
        CompletableFuture<Boolean> done = CompletableFuture.allOf(node.voterIds().stream()
                        .filter(id -> id != nodeId
                                && Optional.ofNullable(node.image().cluster().broker(id))
                                        .map(BrokerRegistration::fenced)
                                        .orElse(true))
                        .flatMap(id -> node.voter(id).stream())
                        .flatMap(voter -> peers.stream()
                                .map(requests -> query(requests, voter)
                                        .thenAccept(report -> reports.put(voter.id(), compared(voter.id(), report)))))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((all, error) -> true);
        Scheduler.Cancellable timeout = scheduler.schedule(TIMEOUT_MS, () -> done.complete(false));
        return done.thenApply(isInTime -> {
            timeout.cancel();
            return new TreeMap<>(reports);
        });
    }

    /** Whether that voter of this cluster responds at that address, which needs no leader. Never fails. */
    public CompletableFuture<Boolean> responds(Node voter) {
        return peers.map(requests -> query(requests, voter).handle((report, error) -> error == null))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<NodeReport> query(PeerRequests requests, Node voter) {
        return requests.send(voter, new Recipient(node.clusterId(), voter.id()).envelope(PeerRequest.about(SUBJECT)))
                .thenApply(response -> Peers.read((EnvelopeResponse) response, voter.id(), NodeReport.class));
    }

    private NodeReport compared(int voterId, NodeReport report) {
        return node.image().cluster().broker(voterId) == null
                ? report.comparedWithBroker(voterId, own.get().hasQuotaCallback())
                : report;
    }

    ByteBuffer respond(ByteBuffer query) {
        if (!SUBJECT.equals(PeerRequest.decode(query, PeerRequest.class).about())) {
            throw new FreshetException(
                    ErrorKind.INVALID, "A controller does not serve this query; send it to a broker");
        }
        return ByteBuffer.wrap(PeerRequest.encode(own.get()));
    }
}
