// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import com.yammer.metrics.core.MetricsRegistry;
import io.freshet.broker.admin.BrokerConfigs;
import io.freshet.broker.admin.ControlApis;
import io.freshet.broker.admin.ControlParts;
import io.freshet.broker.admin.TopicConfigs;
import io.freshet.broker.api.AdvertisedLeaders;
import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AuthorizationChecks;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.api.TopicControllers;
import io.freshet.broker.authentication.DelegationTokens;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.config.WalSettings;
import io.freshet.broker.coordinator.CoordinatorParts;
import io.freshet.broker.coordinator.LeaseGate;
import io.freshet.broker.coordinator.ReadinessGate;
import io.freshet.broker.fetch.FetchHandler;
import io.freshet.broker.fetch.FetchRouter;
import io.freshet.broker.fetch.FetchSessions;
import io.freshet.broker.group.GroupCoordination;
import io.freshet.broker.jmx.BeanPublisher;
import io.freshet.broker.membership.Lease;
import io.freshet.broker.membership.LeasedPartitions;
import io.freshet.broker.offsets.DeleteRecordsHandler;
import io.freshet.broker.offsets.DescribeProducersHandler;
import io.freshet.broker.offsets.ListOffsetsHandler;
import io.freshet.broker.offsets.OffsetForLeaderEpochHandler;
import io.freshet.broker.outcome.RequestOutcomes;
import io.freshet.broker.partition.KafkaTime;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.MovingPartitions;
import io.freshet.broker.partition.Ownership;
import io.freshet.broker.partition.Partition;
import io.freshet.broker.partition.PartitionContext;
import io.freshet.broker.partition.PartitionLogs;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.broker.partition.Partitions;
import io.freshet.broker.partition.RecordPolicies;
import io.freshet.broker.partition.RejectionCounters;
import io.freshet.broker.partition.TransactionVerifier;
import io.freshet.broker.partition.UndoAccess;
import io.freshet.broker.partition.WriteMode;
import io.freshet.broker.produce.AppendTargets;
import io.freshet.broker.produce.ProduceHandler;
import io.freshet.broker.produce.WriteRouter;
import io.freshet.broker.quota.ClientQuotas;
import io.freshet.broker.quota.QuotaGate;
import io.freshet.broker.retention.Retention;
import io.freshet.broker.retention.RetentionGuard;
import io.freshet.broker.retention.RetentionGuards;
import io.freshet.broker.share.ShareStarts;
import io.freshet.broker.telemetry.ClientPushes;
import io.freshet.broker.telemetry.TelemetryApis;
import io.freshet.broker.traffic.TrafficByTopic;
import io.freshet.broker.transaction.TransactionParts;
import io.freshet.broker.transaction.TransactionSettings;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.Failover;
import io.freshet.metadata.MetadataNode;
import io.freshet.objectstore.ObjectStore;
import io.freshet.protocol.RequestHandler;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.lifecycle.OpenPartitionsWatch;
import io.freshet.server.quorum.QuorumMetadata;
import io.freshet.storage.StreamStorage;
import io.freshet.wal.s3.SealedWals;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.metrics.MetricConfigs;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes everything that speaks Kafka: partitions, coordinators, handlers, retention. */
final class KafkaWiring {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaWiring.class);
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(120);

    private final ServerConfig config;
    private final NodeRuntime runtime;
    private final JmxWiring jmx;
    private final Lease lease;
    private final RequestWaits waits;
    private final BrokerConfigs brokerConfigs;
    private final AbstractConfig liveValues;
    private final TopicConfigs topicConfigs;
    private final MovingPartitions moving = new MovingPartitions();
    private final Permissions permissions;
    private final DelegationTokens tokens;
    private final ApiRouter router;
    private final TrafficByTopic traffic;
    private final ClientPushes pushes;
    private final RetentionGuards retentionGuards = new RetentionGuards();

    /** Log compaction starts before the features have added their guards. */
    private volatile boolean hasAllGuards;

    private final RecordPolicies recordPolicies = new RecordPolicies();
    private volatile @Nullable WriteRouter writeRouter;
    private @Nullable ProduceHandler produce;
    private @Nullable FetchHandler fetches;
    private @Nullable ShareWiring shares;
    private @Nullable GroupCoordinator groupCoordinator;
    private @Nullable TopicControllers topicControllers;
    private @Nullable ClientQuotas clientQuotas;
    private @Nullable PartitionLogs leased;
    private @Nullable RequestOutcomes outcomes;

    KafkaWiring(
            ServerConfig config,
            NodeRuntime runtime,
            JmxWiring jmx,
            BrokerConfigs brokerConfigs,
            Lease lease,
            Permissions permissions,
            DelegationTokens tokens) {
        this.config = config;
        this.runtime = runtime;
        this.jmx = jmx;
        this.brokerConfigs = brokerConfigs;
        this.lease = lease;
        this.waits = new RequestWaits(runtime.scheduler());
        lease.addListener(waits::wake);
        this.permissions = permissions;
        this.tokens = tokens;
        this.traffic = new TrafficByTopic(config.kafka().rack().orElse(""));
        this.pushes = new ClientPushes(runtime.clock());
        this.router = new ApiRouter(permissions, AuthorizationChecks::ofBroker);
        this.liveValues = brokerConfigs.liveValues();
        this.topicConfigs = new TopicConfigs(brokerConfigs);
    }

    /** Guards must be added before {@link #startHousekeeping}. */
    RetentionGuards retentionGuards() {
        return retentionGuards;
    }

    /** Relayed batches reach their leader without passing {@link #check}. */
    void installProduceStage(ProduceHandler.FeatureStage stage, UnaryOperator<RequestHandler> factory) {
        Objects.requireNonNull(produce).install(stage, next -> {
            RequestHandler relayed =
                    stage == ProduceHandler.FeatureStage.RELAY ? outcomes().watching(next) : next;
            return factory.apply(request -> (request.isRelayed() ? relayed : next).handle(request));
        });
    }

    RequestOutcomes outcomes() {
        return Objects.requireNonNull(outcomes, "the partitions are not open");
    }

    void routeWrites(WriteRouter installed) {
        installed.whenChanged(waits::wake);
        writeRouter = installed;
    }

    void useShareStarts(ShareStarts installed) {
        Objects.requireNonNull(shares).useStarts(installed);
    }

    void routeFetches(FetchRouter installed) {
        Objects.requireNonNull(fetches).route(installed);
    }

    TopicControllers topicControllers() {
        return Objects.requireNonNull(topicControllers);
    }

    /** Policies must be added before clients are accepted. */
    RecordPolicies recordPolicies() {
        return recordPolicies;
    }

    /** The router of all APIs; complete once {@link #start} has returned. */
    ApiRouter router() {
        return router;
    }

    /** What is written to and read from each topic here. */
    TrafficByTopic traffic() {
        return traffic;
    }

    BeanPublisher beans() {
        return jmx.beans();
    }

    /** What clients push of their own metrics. */
    ClientPushes clientPushes() {
        return pushes;
    }

    /** The coordinator of groups, once {@link #start} has returned. */
    GroupCoordinator groupCoordinator() {
        return Objects.requireNonNull(groupCoordinator, "the coordinator is not started");
    }

    /** The topic's configuration. */
    LogConfig configOf(String topic) {
        return topicConfigs.apply(topic);
    }

    /** What requests come to first: the router, behind the quotas of clients and the coordinators' lease check. */
    RequestHandler check() {
        PartitionLogs partitions = Objects.requireNonNull(leased, "the partitions are not open");
        return new QuotaGate(
                clientQuotas(),
                config.brokerPeers().name(),
                runtime.meters(),
                outcomes()
                        .watching(new ReadinessGate(
                                partitions, lease::isLate, waits, new LeaseGate(partitions, waits, router))));
    }

    /** The quotas of clients, once {@link #start} has returned. */
    ClientQuotas clientQuotas() {
        return Objects.requireNonNull(clientQuotas, "the partitions are not open");
    }

    /** Opens every partition that this broker owns, then the coordinators over them, and waits until all can serve. Returns the partitions. */
    Partitions start(
            QuorumMetadata manifests,
            StreamStorage streams,
            long brokerEpoch,
            ObjectStore store,
            BooleanSupplier lacksStore,
            Optional<ClientQuotaCallback> quotaCallback,
            OpenedParts opened) {
        MetadataNode metadata = manifests.node();
        ClientQuotas quotas =
                opened.add("quotas", new ClientQuotas(config.kafka(), jmx.metrics(), new KafkaTime(runtime.clock())));
        quotaCallback.ifPresent(plugin -> quotas.use(plugin, metadata, runtime.scheduler(), runtime.meters()));
        quotas.follow(metadata);
        clientQuotas = quotas;
        PartitionContext context = new PartitionContext(
                runtime.clock(),
                topicConfigs,
                producerSettings(metadata),
                new RejectionCounters(runtime.meters()),
                recordPolicies,
                traffic,
                true);
        // Markers can be written before the features start, and only the link feature knows which topics must not get
        // any.
        context.rules()
                .useModes(topic ->
                        metadata.links().size() == 0 || Topic.isInternal(topic) ? WriteMode.OPEN : WriteMode.HELD);
        context.rules().useUndo(UndoAccess.of(metadata, topicConfigs));
        Partitions partitions = opened.add(
                "partitions",
                new Partitions(
                        new Ownership(config.nodeId(), brokerEpoch),
                        metadata.manifests(),
                        (streamId, leaderEpoch, source) -> CompletableFuture.allOf(
                                        metadata.manifestKept(streamId), mirroredFor(streamId, metadata))
                                .thenCompose(kept -> streams.open(streamId, leaderEpoch, source)),
                        context,
                        this::laneOf,
                        runtime.scheduler(),
                        moving));
        metadata.addListener(partitions);
        metadata.addListener(traffic);
        outcomes = new RequestOutcomes(
                config.nodeId(), metadata::image, partitions::lastFailure, runtime.clock(), runtime.meters());
        var checking = runtime.scheduler().scheduleRepeatedly(RequestOutcomes.PERIOD_MS, outcomes::check);
        opened.add("request outcomes", checking::cancel);
        Counter slotsRead = runtime.meters().counter(SealedWals.SLOTS_READ);
        Waiting.whileProgressing(
                "Opening partitions",
                OPEN_TIMEOUT,
                () -> partitions.open().size() + (long) slotsRead.count(),
                new OpenPartitionsWatch(config.nodeId(), metadata, partitions, lacksStore, runtime).future());
        Metrics kafkaMetrics = opened.add("kafka metrics", new Metrics());
        jmx.reporters().add(kafkaMetrics);
        MetricsRegistry yammer = new MetricsRegistry();
        jmx.beans().add(round -> round.include(yammer));
        opened.add("coordinator metrics", yammer::shutdown);
        LeasedPartitions served = new LeasedPartitions(partitions, lease);
        leased = served;
        CoordinatorParts coordinators = new CoordinatorParts(
                config.nodeId(),
                liveValues,
                metadata,
                leased,
                topicConfigs,
                runtime.scheduler(),
                waits,
                org.apache.kafka.common.utils.Time.SYSTEM,
                kafkaMetrics,
                yammer);
        TransactionWiring wiring = new TransactionWiring(config, runtime, coordinators, brokerEpoch, opened);
        KRaftMetadataCache cache = ControlApis.cacheOf(config.nodeId(), metadata);
        shares = new ShareWiring(config, runtime, coordinators, cache, opened);
        GroupCoordination groups = opened.add(
                "groups", GroupCoordination.start(coordinators, wiring.verifier(), permissions, shares.sources()));
        groupCoordinator = groups.coordinator();
        TransactionParts transactions = wiring.start(partitions, groups, opened);
        topicControllers = ControlApis.register(
                router,
                new ControlParts(
                        metadata,
                        cache,
                        advertisedLeaders(metadata),
                        brokerConfigs,
                        topicConfigs,
                        groups,
                        transactions,
                        shares.coordination(),
                        partitions,
                        log -> ((Partition) log).sizeBytes(),
                        permissions,
                        tokens,
                        store.describe()));
        LedPartitions<PartitionQueries> led = new LedPartitions<>(
                partitions::log, metadata::image, lease::isHeld, leased::mayServe, served::mayReadPrefix);
        registerRecordApis(
                metadata,
                led,
                partitions,
                streams,
                wiring.verifier(),
                transactions.coordination().settings());
        startTelemetry(metadata, opened);
        shares.start(router, led, permissions);
        new HandOverWiring(config, runtime).start(metadata, partitions, streams, brokerEpoch, moving, opened);
        RetentionGuard guard = partition -> hasAllGuards ? retentionGuards.neededFrom(partition) : 0;
        new CompactionWiring(
                        config, runtime, new CompactionWiring.Around(store, manifests, streams, guard, brokerEpoch))
                .start(partitions, topicConfigs, liveValues, opened);
        return partitions;
    }

    private AdvertisedLeaders advertisedLeaders(MetadataNode metadata) {
        AdvertisedLeaders leaders = new AdvertisedLeaders(
                config.nodeId(),
                (image, brokerId) -> config.walPathOf(brokerId).isPresent()
                        ? topic -> true
                        : Failover.automaticTopics(image, metadata.manifests(), brokerId),
                // After a freeze, this broker rejects writes before it learns of their new leaders, or that its session
                // has ended.
                id -> id == metadata.lostControllerId()
                        || (id == config.nodeId() && (lease.hasEnded() || (!lease.isExtended() && lease.isLate()))),
                runtime.scheduler(),
                waits);
        metadata.addListener(leaders); // also wakes the requests that a link holds
        return leaders;
    }

    /** How long idle producers are remembered, and whether their transactions are verified, as it was set last. */
    private ProducerStateManagerConfig producerSettings(MetadataNode metadata) {
        String name = TransactionLogConfig.PRODUCER_ID_EXPIRATION_MS_CONFIG;
        String verification = TransactionLogConfig.TRANSACTION_PARTITION_VERIFICATION_ENABLE_CONFIG;
        ProducerStateManagerConfig settings =
                new ProducerStateManagerConfig(liveValues.getInt(name), liveValues.getBoolean(verification));
        metadata.addListener((delta, image) -> {
            settings.setProducerIdExpirationMs(liveValues.getInt(name));
            settings.setTransactionVerificationEnabled(liveValues.getBoolean(verification));
        });
        return settings;
    }

    /** The topic's WAL lane; the default if this broker does not run the one that the topic names. */
    private CompletableFuture<Void> mirroredFor(long streamId, MetadataNode metadata) {
        WalSettings wal = config.wal();
        boolean isReplicated = wal.isReplicated()
                && metadata.manifests()
                        .partition(streamId)
                        .map(partition -> topicConfigs.lane(partition.topic()))
                        .map(lane -> wal.runs(lane) ? lane : wal.defaultLane())
                        .filter(WalKeys.EXPRESS::equals)
                        .isPresent();
        return isReplicated ? metadata.mirroredBriefly() : metadata.mirrored();
    }

    private String laneOf(String topic) {
        String lane = topicConfigs.lane(topic);
        if (config.wal().runs(lane)) {
            return lane;
        }
        LOG.warn(
                "Topic {} is configured with WAL lane {}, which is not enabled on this broker; using {}",
                topic,
                config.wal().setting(lane),
                config.wal().setting(config.wal().defaultLane()));
        return config.wal().defaultLane();
    }

    private void registerRecordApis(
            MetadataNode metadata,
            LedPartitions<PartitionQueries> led,
            Partitions partitions,
            StreamStorage streams,
            TransactionVerifier verifier,
            TransactionSettings transactions) {
        produce = new ProduceHandler(
                new AppendTargets(
                        new LedPartitions<>(partitions::log, led.image(), led.mayServe(), led.mayServeWithoutLease()),
                        partitions::isArriving,
                        lease::isLate,
                        () -> writeRouter),
                verifier,
                transactions::verifiesPartitions,
                runtime.clock(),
                runtime.scheduler(),
                waits,
                runtime.meters(),
                permissions);
        streams.addOverloadListener(produce::overloaded);
        moving.addListener(produce::moving);
        router.register(ApiKeys.PRODUCE, produce);
        fetches = new FetchHandler(
                led,
                FetchSessions.create(
                        runtime.clock(),
                        config.kafka().getInt(ServerConfigs.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS_CONFIG)),
                runtime.scheduler(),
                config.kafka().getInt(ServerConfigs.FETCH_MAX_BYTES_CONFIG),
                runtime.meters(),
                permissions);
        router.register(ApiKeys.FETCH, fetches);
        router.register(ApiKeys.LIST_OFFSETS, new ListOffsetsHandler(led, permissions));
        router.register(ApiKeys.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(led, permissions));
        router.register(
                ApiKeys.DELETE_RECORDS,
                new DeleteRecordsHandler(led, topicConfigs, metadata::mirrored, runtime.scheduler(), permissions));
        router.register(ApiKeys.DESCRIBE_PRODUCERS, new DescribeProducersHandler(led, permissions));
    }

    private void startTelemetry(MetadataNode metadata, OpenedParts opened) {
        TelemetryApis telemetry = opened.add(
                "telemetry of clients",
                new TelemetryApis(
                        (client, push) -> {
                            jmx.reporters().exportMetrics(client, push);
                            pushes.exportMetrics(client, push);
                        },
                        config.kafka().getInt(MetricConfigs.CLIENT_TELEMETRY_MAX_BYTES_CONFIG),
                        org.apache.kafka.common.utils.Time.SYSTEM));
        metadata.addListener(telemetry);
        telemetry.register(router);
    }

    /** Starts retention and the expiry of idle producers. */
    void startHousekeeping(Partitions partitions, OpenedParts opened) {
        hasAllGuards = true;
        long periodMs = config.kafka().logCleanupIntervalMs();
        Threads.SchedulerThread retentionThread = Threads.scheduler("freshet-retention");
        opened.add("retention thread", retentionThread);
        Retention retention = new Retention(
                partitions::open, topicConfigs, retentionGuards, runtime.clock(), retentionThread, runtime.meters());
        retention.start(Math.min(periodMs, config.kafka().logInitialTaskDelayMs()), periodMs);
        opened.add("retention", retention);
        int expiryPeriodMs =
                config.kafka().getInt(TransactionLogConfig.PRODUCER_ID_EXPIRATION_CHECK_INTERVAL_MS_CONFIG);
        var expiry = runtime.scheduler().scheduleRepeatedly(expiryPeriodMs, partitions::expireProducers);
        opened.add("producer expiry", expiry::cancel);
    }
}
