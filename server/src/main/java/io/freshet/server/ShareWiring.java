// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.api.ApiRouter;
import io.freshet.broker.api.Permissions;
import io.freshet.broker.authentication.PeerConnections;
import io.freshet.broker.config.PeerListener;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.coordinator.CoordinatorParts;
import io.freshet.broker.group.GroupCoordination;
import io.freshet.broker.partition.LedPartitions;
import io.freshet.broker.partition.PartitionQueries;
import io.freshet.broker.share.Lazy;
import io.freshet.broker.share.PartitionEnds;
import io.freshet.broker.share.ShareApis;
import io.freshet.broker.share.ShareCoordination;
import io.freshet.broker.share.ShareParts;
import io.freshet.broker.share.ShareStarts;
import io.freshet.broker.share.StatePersister;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.log.PeerSockets;
import io.freshet.server.lifecycle.NodeRuntime;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import kafka.server.share.ShareCoordinatorMetadataCacheHelperImpl;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager;
import org.apache.kafka.server.share.persister.DefaultStatePersister;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.NetworkPartitionMetadataClient;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.SystemTimerReaper;
import org.apache.kafka.server.util.timer.Timer;

/** Makes what share groups need. Connections to other brokers and most threads are made when the first share group is. */
final class ShareWiring {
    private static final int QUEUE = 1 << 14;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(30);

    /** As Kafka's own clients for this. */
    private static final int REQUESTS_IN_FLIGHT = 1;

    private final ServerConfig config;
    private final NodeRuntime runtime;
    private final CoordinatorParts parts;
    private final KRaftMetadataCache cache;
    private final OpenedParts opened;
    private final PeerListener listener;
    private final GroupConfigManager groupConfigs;
    private final ExecutorService executor;
    private final Lazy<Timer> timer;
    private final ShareCoordination coordination;
    private final StatePersister persister;

    ShareWiring(
            ServerConfig config,
            NodeRuntime runtime,
            CoordinatorParts parts,
            KRaftMetadataCache cache,
            OpenedParts opened) {
        this.config = config;
        this.runtime = runtime;
        this.parts = parts;
        this.cache = cache;
        this.opened = opened;
        this.listener = config.brokerPeers();
        this.groupConfigs = GroupCoordination.Sources.configs(parts.config());
        int threads = Math.max(2, java.lang.Runtime.getRuntime().availableProcessors());
        this.executor = Threads.pool("share-groups", threads, QUEUE);
        opened.add("share group threads", () -> Threads.stop(executor, STOP_TIMEOUT));
        this.timer = opened.add("share group timer", new Lazy<>(this::newTimer, ShareWiring::close));
        this.coordination = opened.add("share coordinator", ShareCoordination.start(parts));
        this.persister = opened.add(
                "share group state persister", new StatePersister(this::newPersister, coordination, executor));
    }

    void useStarts(ShareStarts starts) {
        persister.useStarts(starts);
    }

    private Persister newPersister() {
        return config.kafka().keepsShareState()
                ? DefaultStatePersister.instance(client("share-state"), coordinators(), parts.time(), timer.get())
                : new NoOpStatePersister();
    }

    private Timer newTimer() {
        return new SystemTimerReaper("share-group-reaper", new SystemTimer("share-group"));
    }

    private static void close(Timer timer) {
        Utils.closeQuietly(timer, "share group timer");
    }

    /** Serves share consumers from now on. */
    void start(ApiRouter router, LedPartitions<PartitionQueries> led, Permissions permissions) {
        ShareParts shares = new ShareParts(
                parts.nodeId(),
                parts.config(),
                led,
                cache,
                groupConfigs,
                persister,
                (metrics, reader) -> DefaultShareGroupDLQManager.instance(
                        client("share-dead-letters"), coordinators(), parts.time(), timer.get(), metrics, reader),
                executor,
                found -> Waiting.on("the timestamp lookup of a share group's start offset", SEARCH_TIMEOUT, found),
                permissions,
                parts.time());
        opened.add("share consumers", ShareApis.register(router, shares, coordination));
    }

    ShareCoordination coordination() {
        return coordination;
    }

    /** What the group coordinator asks. */
    GroupCoordination.Sources sources() {
        PartitionEnds ends = opened.add(
                "partition end offset client",
                new PartitionEnds(() -> new NetworkPartitionMetadataClient(
                        cache,
                        () -> client("partition-ends"),
                        parts.time(),
                        new ListenerName(listener.name()),
                        timer.get())));
        return new GroupCoordination.Sources(groupConfigs, persister, ends);
    }

    private ShareCoordinatorMetadataCacheHelperImpl coordinators() {
        return new ShareCoordinatorMetadataCacheHelperImpl(
                cache,
                coordination::partitionFor,
                new ListenerName(listener.name()),
                groupConfigs,
                () -> parts.config().getInt(ServerConfigs.MESSAGE_MAX_BYTES_CONFIG));
    }

    private KafkaClient client(String name) {
        return PeerSockets.client(
                PeerConnections.to(listener, runtime.security()),
                name + "-" + config.nodeId(),
                REQUESTS_IN_FLIGHT,
                config.kafka().requestTimeoutMs(),
                runtime.clock());
    }
}
