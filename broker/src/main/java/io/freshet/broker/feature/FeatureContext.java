// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.api.TopicControllers;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.fetch.FetchRouter;
import io.freshet.broker.http.HttpRoutes;
import io.freshet.broker.http.RegistryRoutes;
import io.freshet.broker.lag.GroupLags;
import io.freshet.broker.partition.Partitions;
import io.freshet.broker.partition.RecordPolicies;
import io.freshet.broker.peers.PeerRequestRouter;
import io.freshet.broker.peers.Peers;
import io.freshet.broker.produce.ProduceHandler.FeatureStage;
import io.freshet.broker.produce.WriteRouter;
import io.freshet.broker.quota.ClientQuotas;
import io.freshet.broker.retention.RetentionGuards;
import io.freshet.broker.share.ShareStarts;
import io.freshet.broker.traffic.TrafficByTopic;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.log.PeerRequests;
import io.freshet.objectstore.ObjectStore;
import io.freshet.protocol.RequestHandler;
import io.freshet.storage.StreamStorage;
import io.freshet.wal.s3.WalStores;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.storage.internals.log.LogConfig;

/** What a broker offers to a {@link Feature}. The server owns all of it and closes it after the features. */
public record FeatureContext(
        ServerConfig config,
        Services services,
        MetadataNode metadata,
        Storage storage,
        Topics topics,
        Endpoints endpoints,
        Cluster cluster,
        SharedServices shared) {

    /** Time, randomness and metrics of this process. */
    public record Services(Clock clock, Scheduler scheduler, Randomness randomness, MeterRegistry meters) {}

    /**
     * Where this broker stores records.
     *
     * @param storeObstacle why {@code store} may not be used yet; a feature that opens the same store with its own client must check it
     * @param walStores opens the stores in the placement of any broker's WAL
     * @param brokerEpoch identifies this registration of the broker, and its S3 WAL
     */
    public record Storage(
            ObjectStore store,
            Supplier<Optional<FreshetException>> storeObstacle,
            WalStores walStores,
            StreamStorage streams,
            long brokerEpoch) {}

    /**
     * The partitions that this broker leads.
     *
     * @param mayServe whether this broker may serve all of its partitions, under its lease or the extension of it
     * @param holdsLease whether the lease itself is held
     * @param configs the current configuration of a topic, by name
     * @param groups coordinates the groups whose offsets these partitions hold; it authorizes nothing
     * @param retentionGuards where a feature holds back retention of records that it still needs
     * @param recordPolicies where a feature validates produced records
     * @param controllers where one feature restricts how clients create, change and delete topics
     * @param produceStages installs a stage of the produce path
     * @param writeRouter installs the broker's one router of produce requests
     * @param fetchRouter installs the broker's one router of fetch requests
     * @param shareStarts installs the broker's one lookup of the start offsets of share groups
     */
    public record Topics(
            Partitions partitions,
            BooleanSupplier mayServe,
            BooleanSupplier holdsLease,
            Function<String, LogConfig> configs,
            TrafficByTopic traffic,
            GroupLags lags,
            GroupCoordinator groups,
            RetentionGuards retentionGuards,
            RecordPolicies recordPolicies,
            TopicControllers controllers,
            BiConsumer<FeatureStage, UnaryOperator<RequestHandler>> produceStages,
            Consumer<WriteRouter> writeRouter,
            Consumer<FetchRouter> fetchRouter,
            Consumer<ShareStarts> shareStarts) {}

    /**
     * Where a feature serves requests.
     *
     * @param permissions the authorizer, for handlers of Kafka APIs
     * @param registry the routes of the schema registry, on all listeners that have them
     * @param peerRequests requests from other brokers
     */
    public record Endpoints(
            ApiRouter kafka,
            Permissions permissions,
            HttpRoutes http,
            RegistryRoutes registry,
            PeerRequestRouter peerRequests,
            ClientQuotas quotas) {}

    /**
     * How a feature reaches the other brokers.
     *
     * @param clientSettings current settings for a Kafka client that authenticates as this broker
     * @param connections opens connections of a feature's own to other brokers, given their purpose; the feature closes them
     */
    public record Cluster(
            Peers peers, Supplier<Map<String, Object>> clientSettings, Function<String, PeerRequests> connections) {}
}
