// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fake;

import com.yammer.metrics.core.MetricsRegistry;
import io.freshet.broker.admin.BrokerConfigs;
import io.freshet.broker.admin.ConfigChangeValidation;
import io.freshet.broker.admin.ControlApis;
import io.freshet.broker.admin.ControlParts;
import io.freshet.broker.admin.TopicConfigs;
import io.freshet.broker.api.AdvertisedLeaders;
import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.AuthorizationChecks;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.RequestWaits;
import io.freshet.broker.authentication.DelegationTokens;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.coordinator.BrokerRequests;
import io.freshet.broker.coordinator.CoordinatorParts;
import io.freshet.broker.group.GroupCoordination;
import io.freshet.broker.producerid.ProducerIds;
import io.freshet.broker.share.ShareCoordination;
import io.freshet.broker.transaction.CoordinatorCalls;
import io.freshet.broker.transaction.MarkerDelivery;
import io.freshet.broker.transaction.MarkerWriter;
import io.freshet.broker.transaction.TransactionCoordination;
import io.freshet.broker.transaction.TransactionParts;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.coordinator.transaction.TransactionStateManagerConfig;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.apache.kafka.storage.internals.log.CleanerConfig;
import org.apache.kafka.storage.internals.log.LogConfig;

/** All control APIs of one broker, over a cluster and partitions in memory. */
public final class ControlFixture implements AutoCloseable {
    public static final int NODE_ID = 1;

    /** The only topic that does not fail over. */
    public static final String BLOCK_TOPIC = "on-block-wal";

    public static final ConfigDef DEFINITION = Utils.mergeConfigs(List.of(
            ServerConfigs.CONFIG_DEF,
            ReplicationConfigs.CONFIG_DEF,
            GroupCoordinatorConfig.CONFIG_DEF,
            ShareGroupConfig.CONFIG_DEF,
            ShareCoordinatorConfig.CONFIG_DEF,
            CleanerConfig.CONFIG_DEF,
            LogConfig.SERVER_CONFIG_DEF,
            SocketServerConfigs.CONFIG_DEF,
            TransactionLogConfig.CONFIG_DEF,
            TransactionStateManagerConfig.CONFIG_DEF,
            DelegationTokenManagerConfigs.CONFIG_DEF,
            FreshetKeys.CONFIG_DEF));

    public final MemoryPartitionLogs partitions;
    public final MemoryCluster cluster;
    public final BrokerConfigs configs;
    public final TopicConfigs topicConfigs;
    public final KRaftMetadataCache cache;
    public final ApiRouter router;
    public final GroupCoordination groups;
    public final TransactionCoordination transactions;
    public final ShareCoordination shares;
    public final ManualScheduler scheduler = new ManualScheduler();
    public final RequestWaits waits = new RequestWaits(scheduler);
    public volatile int lostControllerId = -1;
    /** Receives the requests to other brokers. */
    public volatile BrokerRequests peers =
            (to, request) -> CompletableFuture.failedFuture(new AssertionError("there is no broker " + to));

    /** The group coordinator loads on its own threads, so the requests that wait for it need real time. */
    private final Threads.SchedulerThread groupScheduler = Threads.scheduler("group-retries");

    private final Metrics metrics = new Metrics();
    private final MetricsRegistry registry = new MetricsRegistry();

    public ControlFixture() {
        this(Map.of());
    }

    public ControlFixture(Map<String, String> overrides) {
        this(overrides, new MemoryPartitionLogs(), null);
    }

    /** A new broker process over {@code cluster}, or a new cluster if that is null. */
    public ControlFixture(Map<String, String> overrides, MemoryPartitionLogs partitions, MemoryCluster cluster) {
        this(overrides, partitions, cluster, Permissions.ALL);
    }

    /** The same with callers who may not do everything. */
    public ControlFixture(
            Map<String, String> overrides,
            MemoryPartitionLogs partitions,
            MemoryCluster cluster,
            Permissions permissions) {
        this.router = new ApiRouter(permissions, AuthorizationChecks::ofBroker);
        Map<String, String> file = new HashMap<>(Map.of(
                "group.initial.rebalance.delay.ms", "0",
                "offsets.topic.num.partitions", "3",
                "group.coordinator.threads", "2",
                "transaction.state.log.num.partitions", "2"));
        file.putAll(overrides);
        this.partitions = partitions;
        this.cluster = cluster == null ? new MemoryCluster(NODE_ID, partitions) : cluster;
        this.configs = new BrokerConfigs(
                NODE_ID,
                DEFINITION,
                new AbstractConfig(DEFINITION, file, false),
                () -> this.cluster.image().configs());
        this.cluster.validator = ConfigChangeValidation.of(configs.values());
        this.topicConfigs = new TopicConfigs(configs);
        this.cache = ControlApis.cacheOf(NODE_ID, this.cluster);
        CoordinatorParts parts = parts(scheduler);
        BrokerRequests others = (to, request) -> peers.send(to, request);
        ProducerIds producerIds = new ProducerIds(() -> this.cluster.allocateProducerIds(NODE_ID, 1));
        this.transactions = new TransactionCoordination(parts, producerIds);
        this.groups = GroupCoordination.start(
                parts(groupScheduler),
                new CoordinatorCalls(NODE_ID, "PLAINTEXT", this.cluster, transactions, others),
                permissions,
                new GroupCoordination.Sources(
                        GroupCoordination.Sources.configs(configs.values()),
                        new NoOpStatePersister(),
                        new PartitionMetadataClient() {
                            @Override
                            public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
                                    Set<TopicPartition> wanted) {
                                return wanted.stream()
                                        .collect(Collectors.toMap(
                                                id -> id,
                                                id -> CompletableFuture.completedFuture(
                                                        new OffsetResponse(0, Errors.NONE))));
                            }

                            @Override
                            public void close() {}
                        }));
        this.shares = ShareCoordination.start(parts);
        MarkerWriter markers = new MarkerWriter(partitions, groups.coordinator(), Time.SYSTEM);
        transactions.start(new MarkerDelivery(NODE_ID, "PLAINTEXT", this.cluster, markers, others, parts.scheduler()));
        DelegationTokens tokens = new DelegationTokens(configs.values(), Clock.system());
        this.cluster.addListener(tokens);
        AdvertisedLeaders leaders = new AdvertisedLeaders(
                NODE_ID,
                (image, brokerId) -> topic -> !topic.name().equals(BLOCK_TOPIC),
                id -> id == lostControllerId,
                scheduler,
                waits);
        this.cluster.addListener(leaders);
        ControlApis.register(
                router,
                new ControlParts(
                        this.cluster,
                        cache,
                        leaders,
                        configs,
                        topicConfigs,
                        groups,
                        new TransactionParts(transactions, producerIds, markers),
                        shares,
                        partitions,
                        log -> ((MemoryPartitionLogs.MemoryLog) log).sizeBytes(),
                        permissions,
                        tokens,
                        "memory:"));
    }

    private CoordinatorParts parts(Scheduler timers) {
        return new CoordinatorParts(
                NODE_ID,
                configs.values(),
                cluster,
                partitions,
                topicConfigs,
                timers,
                new RequestWaits(timers),
                Time.SYSTEM,
                metrics,
                registry);
    }

    /** Sends {@code request} and returns its response, which must arrive within a few seconds. */
    @SuppressWarnings("unchecked")
    public <T extends AbstractResponse> T call(AbstractRequest request) {
        try {
            return (T) send(request).response().get(20, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError("No answer to " + request, e);
        }
    }

    public FakeRequest send(AbstractRequest request) {
        FakeRequest sent = new FakeRequest(request);
        router.handle(sent);
        return sent;
    }

    /** Ends the broker process; the partitions live on. */
    public void stop() {
        groups.close();
        groupScheduler.close();
        shares.close();
        transactions.close();
        metrics.close();
        registry.shutdown();
    }

    @Override
    public void close() {
        stop();
        partitions.close();
    }
}
