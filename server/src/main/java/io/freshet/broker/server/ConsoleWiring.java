// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.server;

import io.freshet.broker.api.Rights;
import io.freshet.broker.config.AllowedRegistries;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.RegistryAccess;
import io.freshet.broker.config.TableKeys;
import io.freshet.broker.console.ClusterPages;
import io.freshet.broker.console.NodeAnswers;
import io.freshet.broker.console.Payloads;
import io.freshet.broker.console.RecordSender;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.feature.TopicRegistry;
import io.freshet.broker.membership.Lease;
import io.freshet.broker.quota.ClientQuotas;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.common.table.RecordTexts;
import io.freshet.common.table.SchemaSource;
import io.freshet.common.table.TableEngines;
import io.freshet.protocol.ConnectedClient;
import io.freshet.wal.s3.StoreStatus;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.raft.KRaftConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;

/**
 * Connects the console's endpoints to their data, on this broker and on others. No thread runs before the first request.
 *
 * @param problems why this broker is not ready
 * @param bootstrap where Kafka clients reach this broker
 */
record ConsoleWiring(
        FeatureContext context,
        MetadataWiring quorum,
        Supplier<List<String>> problems,
        Supplier<List<StoreStatus>> expressStores,
        Supplier<List<ConnectedClient>> clients,
        String bootstrap,
        Lease lease,
        ClientQuotas quotas) {
    /** Of each pool: one builds responses, the other looks up their data for this broker and for others. */
    private static final int THREADS = 2;

    private static final int QUEUE = 256;

    void start(OpenedParts opened) {
        ExecutorService responses = pool("freshet-console-pages", opened);
        NodeAnswers answers = opened.add("console answers", nodeAnswers(pool("freshet-console-answers", opened)));
        answers.addTo(context.endpoints().questions());
        new ClusterPages(
                        new ClusterPages.Sources(
                                context.metadata(),
                                answers,
                                context.cluster().peers(),
                                opened.add(
                                        "console sender",
                                        new RecordSender(
                                                context.cluster().clientSettings(),
                                                context.metadata(),
                                                context.config()
                                                        .kafka()
                                                        .getInt(ServerLogConfigs.NUM_PARTITIONS_CONFIG))),
                                quotas,
                                quorum::describeQuorum,
                                context.config().nodeId(),
                                bootstrap,
                                quorum.rights() != Rights.ALL,
                                isCatalogOpen(),
                                RegistryAccess.of(context.config()).allows(false),
                                this::isZoneRouting,
                                new FailoverWarning(context.config(), context.metadata())::text,
                                context.config().kafka().getInt(KRaftConfigs.BROKER_SESSION_TIMEOUT_MS_CONFIG),
                                context.services().clock(),
                                context.services().scheduler()),
                        responses)
                .addTo(context.endpoints().http());
    }

    private boolean isZoneRouting() {
        Gauge routing =
                context.services().meters().find("freshet.zone.routing.enabled").gauge();
        return routing != null && routing.value() > 0;
    }

    private boolean isCatalogOpen() {
        String access = context.config().kafka().getString(FreshetKeys.TABLE_CATALOG_ACCESS);
        return access.equals("write")
                || (access.equals("auto") && context.config().isHttpForThisMachine());
    }

    private static ExecutorService pool(String name, OpenedParts opened) {
        ExecutorService pool = Threads.pool(name, THREADS, QUEUE);
        opened.add(name, () -> Threads.stop(pool, Duration.ofSeconds(5)));
        return pool;
    }

    private NodeAnswers nodeAnswers(ExecutorService executor) {
        FeatureContext.Topics topics = context.topics();
        return NodeAnswers.start(
                new NodeAnswers.Sources(
                        context.config().nodeId(),
                        context.metadata(),
                        topics.partitions()::open,
                        topics.partitions()::log,
                        topics.traffic()::all,
                        topics.lags()::ask,
                        clients,
                        problems,
                        expressStores,
                        this::payloads,
                        lease::isHeld,
                        context.services().meters(),
                        executor,
                        context.services().clock()),
                context.services().scheduler());
    }

    /** The console decodes a topic's records with the schema registry of its table or policy, else with the console's, else with the built-in one. */
    private Payloads payloads(String topic) {
        String fallback = context.config()
                .kafka()
                .getPassword(FreshetKeys.CONSOLE_SCHEMA_REGISTRY)
                .value();
        Map<String, String> configs = context.metadata()
                .image()
                .configs()
                .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic));
        Map<String, String> settings = TableKeys.settings(configs);
        String registry = TableKeys.usesBuiltInRegistry(settings)
                ? ""
                : settings.getOrDefault(TableKeys.SCHEMA_REGISTRY, fallback);
        Optional<String> rejection = registry.equals(fallback)
                ? Optional.empty()
                : AllowedRegistries.of(context.config().kafka()).rejection(registry);
        SchemaSource source = SchemaSource.of(registry, TopicRegistry.of(context, topic));
        if (rejection.isPresent()) {
            RecordTexts rejected = (url, subject, bytes) -> {
                throw new FreshetException(ErrorKind.DENIED, rejection.get());
            };
            return new Payloads(topic, source, () -> rejected, false);
        }
        return new Payloads(topic, source, TableEngines::texts, false);
    }
}
