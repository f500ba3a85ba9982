// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.membership.Membership;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.QuorumNode;
import io.freshet.server.health.MetadataStall;
import io.freshet.server.health.QuorumWatch;
import io.freshet.server.health.StoreIsolation;
import io.freshet.server.health.StoreReachability;
import io.freshet.server.health.WriteProbe;
import io.freshet.server.lifecycle.EndOfService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects {@link StoreIsolation} and {@link MetadataStall} to a running broker. A handover needs an upload, so the broker instead lets its
 * session expire, and the others seal its S3 WAL as after a crash. The rest of the node keeps running meanwhile, because it may be a voter.
 */
record IsolationWiring(
        FeatureContext context,
        StoreReachability reach,
        Membership membership,
        BrokerListeners listeners,
        EndOfService endOfService)
        implements StoreIsolation.Broker {
    private static final String IS_STALLED =
            "released its partitions because its metadata log is stalled; check its disk and its connections to the voters. It rejoins automatically";

    private static final long STALL_TIMEOUT_MS = 10_000;
    private static final Logger LOG = LoggerFactory.getLogger(IsolationWiring.class);
    private static final String REQUEST = "reaches-store";
    private static final String WAL_REQUEST = "reaches-wal-stores";

    /** The WAL stores that a broker can write to, provided that it can write to the object store too. */
    record WalStoresReached(List<String> locations) {}

    /** Returns a check of whether the broker has released its partitions. */
    BooleanSupplier start(OpenedParts opened) {
        context.endpoints().peerRequests().add(REQUEST, request -> reach.probe().thenApply(Object.class::cast));
        context.endpoints()
                .peerRequests()
                .add(
                        WAL_REQUEST,
                        request -> reach.probe()
                                .thenApply(isReached -> new WalStoresReached(isReached ? walLocations() : List.of())));
        long timeoutMs = context.config().kafka().getLong(FreshetKeys.STORAGE_ISOLATION_TIMEOUT_MS);
        if (timeoutMs < 0) {
            return () -> false;
        }
        StoreIsolation isolation = new StoreIsolation(
                this, timeoutMs, context.services().clock(), context.services().scheduler());
        return opened.add("object store watch", isolation)::hasLeft;
    }

    /** A quorum of several voters commits a record before it renews a lease, so the log of a broker with a lease must grow. */
    void watchMetadata(QuorumNode node, OpenedParts opened) {
        MetadataStall stall = new MetadataStall(
                new MetadataStall.Broker(
                        () -> node.logEndOffset() + node.progress(),
                        () -> membership.lease().isHeld() && node.voterIds().size() > 1 && canFailOver(),
                        () -> {
                            endSession(() -> IS_STALLED);
                            LOG.error("Broker {} {}", context.config().nodeId(), IS_STALLED);
                        },
                        // Only current metadata shows whether another process has taken this broker's ID.
                        () -> node.controller()
                                .barrier()
                                .thenRun(() -> endOfService.resume(
                                        "The metadata log advances again; the broker will re-register"))),
                STALL_TIMEOUT_MS
                        + membership.sessionTimeoutMs().getNow(0L)
                        + QuorumWatch.electionTime(context.config()).toMillis());
        opened.add(
                "metadata log watch",
                context.services().scheduler().scheduleRepeatedly(MetadataStall.PERIOD_MS, stall)::cancel);
    }

    @Override
    public StoreIsolation.Traffic traffic() {
        return reach.traffic();
    }

    @Override
    public boolean canFailOver() {
        return !membership.isClosed()
                && !others().isEmpty()
                && !context.config().wal().runs(WalKeys.BLOCK)
                && context.metadata()
                        .manifests()
                        .member(context.config().nodeId())
                        .filter(member -> !member.lanes().mayHoldBlock())
                        .isPresent();
    }

    private List<Integer> others() {
        return context.metadata().image().cluster().brokers().values().stream()
                .filter(broker -> !broker.fenced() && !broker.inControlledShutdown())
                .map(BrokerRegistration::id)
                .filter(id -> id != context.config().nodeId())
                .toList();
    }

    @Override
    public CompletableFuture<Boolean> reachesStore() {
        return reach.probe();
    }

    /** A broker that does not respond, or whose version does not support the request, counts as not reaching the store. */
    @Override
    public CompletableFuture<Boolean> anotherReachesStore() {
        return WriteProbe.atLeast(1, others().stream().map(this::query).toList());
    }

    @Override
    public CompletableFuture<Boolean> sharesOutage() {
        return reach.canServeWithoutStore()
                .thenCompose(canServe -> canServe
                        ? anotherReachesStore().thenApply(isReached -> !isReached)
                        : CompletableFuture.completedFuture(false));
    }

    /** Only a broker that can write to the same WAL stores could take over. */
    private CompletableFuture<Boolean> query(int brokerId) {
        List<String> own = walLocations();
        Peers peers = context.cluster().peers();
        return own.isEmpty()
                ? peers.query(brokerId, PeerRequest.about(REQUEST), Boolean.class)
                : peers.query(brokerId, PeerRequest.about(WAL_REQUEST), WalStoresReached.class)
                        .thenApply(reached -> reached.locations().containsAll(own));
    }

    private List<String> walLocations() {
        return StoreReachability.walLocations(context.config().wal());
    }

    @Override
    public void leave() {
        LOG.error(
                "Broker {} cannot reach {}, but other brokers can. Ending its session so that they take over its"
                        + " partitions; it rejoins automatically. Check this node's network and credentials",
                context.config().nodeId(),
                reach.lastUnreachable());
        endSession(() -> "released its partitions because it cannot reach " + reach.lastUnreachable()
                + "; check its network and credentials. It rejoins automatically, "
                + FreshetKeys.STORAGE_ISOLATION_TIMEOUT_MS + " after the repair");
    }

    private void endSession(Supplier<String> why) {
        endOfService.suspend(why);
        membership.close();
        // Clients whose requests wait for the store look up the new leaders as soon as their connections close.
        Threads.newThread("freshet-close-listeners", listeners::closeToClients).start();
    }

    @Override
    public void rejoin() {
        endOfService.resume("The broker reaches " + reach.lastUnreachable() + " again, and will re-register");
    }
}
