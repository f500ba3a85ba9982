// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.KafkaSettings;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.config.WalSettings;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.http.HttpCall;
import io.freshet.broker.http.HttpRoutes;
import io.freshet.broker.http.Permission;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.undo.UndoReport;
import io.freshet.common.runtime.Threads;
import io.freshet.common.stream.WalPlacement;
import io.freshet.http.WebResponse;
import io.freshet.metadata.MetadataNode;
import io.freshet.wal.replica.Replicas;
import io.freshet.wal.slot.S3WalConfig.Batching;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** Measures this broker's use of the object store, reports it to other brokers, and serves the {@link CostReport} of the cluster. */
public final class CostFeature implements Feature {
    public static final String PATH = "/api/cost";

    /** The subject of the request between brokers; the response is a {@link BrokerUsage}. */
    private static final String REQUEST = "use";

    private static final int MAX_QUEUED_REQUESTS = 16;

    private final MetadataNode metadata;
    private final Peers peers;
    private final CostPrices prices;
    private final ExpressEstimate express;
    private final Replicas replicas;
    private final Supplier<List<WalOption>> walOptions;
    private final UsageMeter meter;
    private final ExecutorService thread = Threads.pool("freshet-cost", 1, MAX_QUEUED_REQUESTS);

    private CostFeature(FeatureContext context) {
        this.metadata = context.metadata();
        this.peers = context.cluster().peers();
        KafkaSettings kafka = context.config().kafka();
        WalSettings wal = context.config().wal();
        LaneMeter expressLane = LaneMeter.express(
                wal.pacing(kafka, WalKeys.EXPRESS).batching(), wal.uris().express());
        LaneMeter s3Lane = LaneMeter.s3(wal.pacing(kafka, WalKeys.S3).batching(), wal.urisOf(WalKeys.S3), expressLane);
        this.prices = CostPrices.of(
                kafka,
                context.config().storageUri(),
                wal.urisOf(WalKeys.S3),
                wal.uris().express());
        long uploadIntervalMs = kafka.getLong(FreshetKeys.STORAGE_UPLOAD_INTERVAL_MS);
        this.express = ExpressEstimate.of(
                prices, wal.isReplicated() ? Batching.FAST : expressLane.batching(), uploadIntervalMs);
        this.replicas = context.storage().walStores().replicas();
        boolean isReplicatedDefault = wal.isReplicated() && wal.defaultLane().equals(WalKeys.EXPRESS);
        this.walOptions = () -> WalOption.all(
                prices,
                wal.defaultLane(),
                s3Lane,
                express,
                ReplicatedWalCost.option(prices, isReplicatedDefault, replicas.sendsThreeCopies(), uploadIntervalMs));
        this.meter = new UsageMeter(
                new UsageMeter.Sources(
                        context.config().nodeId(),
                        context.services().meters(),
                        context.topics().traffic(),
                        context.topics().partitions()::open,
                        context.topics().configs(),
                        s3Lane,
                        expressLane,
                        () -> replicasInZone(context.config().nodeId()),
                        context.services().clock()),
                context.services().scheduler());
    }

    public static Feature start(FeatureContext context) {
        CostFeature cost = new CostFeature(context);
        context.endpoints()
                .peerRequests()
                .add(REQUEST, request -> CompletableFuture.supplyAsync(cost.meter::read, cost.thread));
        context.endpoints().http().get(PATH, Permission.DESCRIBE_CLUSTER, cost::report);
        return cost;
    }

    private int replicasInZone(int brokerId) {
        return metadata.manifests().wals(brokerId).stream()
                .filter(wal -> !wal.isSealed() && wal.placement().isReplicated())
                .map(wal -> ReplicatedWalCost.replicasInZone(brokerId, wal.placement(), replicas.nodes()))
                .findAny()
                .orElse(WalPlacement.EXPRESS_STORES);
    }

    /** Covers the brokers that respond in time, and lists the others. */
    private CompletableFuture<WebResponse> report(HttpCall call) {
        return peers.queryAll(PeerRequest.about(REQUEST), BrokerUsage.class)
                .thenApplyAsync(
                        responses -> {
                            CostReport report = Costs.of(
                                    responses.byBroker().values(),
                                    prices,
                                    List.copyOf(responses.silent().keySet()),
                                    express,
                                    walOptions.get(),
                                    UndoReport.of(metadata, topic -> true));
                            return HttpRoutes.json(200, report.showing(call.permissions()::seesTopic));
                        },
                        thread);
    }

    @Override
    public void close() {
        Threads.stop(thread, Duration.ofSeconds(5));
        meter.close();
    }
}
