// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.server;

import io.freshet.broker.authentication.PeerClientSettings;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.PeerListener;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.http.HttpGate;
import io.freshet.broker.lag.GroupLags;
import io.freshet.broker.retention.RetentionGuard;
import io.freshet.broker.table.CatalogPages;
import io.freshet.broker.table.TableEngines;
import io.freshet.broker.table.TableTopics;
import io.freshet.broker.table.UnpublishedRecords;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.common.table.TableEngine;
import io.freshet.common.table.TableHost;
import io.freshet.common.table.TableService;
import io.freshet.common.table.TopicTable;
import io.freshet.console.ConsoleServer;
import io.freshet.metadata.MetadataNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Topics as tables. Nothing of it runs, or is loaded, before a topic asks for a table or somebody for the catalog; then it starts on a
 * thread of its own.
 */
final class TableWiring implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TableWiring.class);
    private static final long RETRY_MS = 5_000;

    /** When somebody may have mended what does not pass by itself. */
    private static final long LATER_MS = 60_000;

    private static final int MAX_WAITING = 1_000;
    private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private final ServerConfig config;
    private final Runtime runtime;
    private final MetadataNode metadata;
    private final TableTopics topics;
    private final ExecutorService starter = Threads.pool("freshet-table-start", 1, MAX_WAITING);
    /** The starter's. */
    private @Nullable TableService service;

    /** The topics that are this broker's. */
    private volatile List<TopicTable> wanted = List.of();

    TableWiring(ServerConfig config, Runtime runtime, MetadataNode metadata) {
        this.config = config;
        this.runtime = runtime;
        this.metadata = metadata;
        this.topics = new TableTopics(config.nodeId(), this::publish);
    }

    /** Once clients are served: tables are made by one. */
    void start(Optional<ConsoleServer> console, HttpGate gate, GroupLags lags) {
        metadata.addListener(topics);
        console.ifPresent(server -> new CatalogPages(
                        topics,
                        this::ask,
                        gate::viewer,
                        (table, published) -> lags.behind(table.topic(), offsets(table, published)),
                        mayWrite(gate))
                .addTo(server.routes()));
    }

    /** Where publishing goes on; at the beginning of partitions that have nothing in the table. */
    private Map<TopicPartition, Long> offsets(TopicTable table, Map<Integer, Long> published) {
        TopicImage topic = metadata.image().topics().getTopic(table.topic());
        Map<TopicPartition, Long> offsets = new HashMap<>();
        if (topic != null) {
            topic.partitions()
                    .keySet()
                    .forEach(number ->
                            offsets.put(new TopicPartition(table.topic(), number), published.getOrDefault(number, 0L)));
        }
        return offsets;
    }

    private boolean mayWrite(HttpGate gate) {
        String access = config.kafka().getString(FreshetKeys.TABLE_CATALOG_ACCESS);
        return access.equals("write")
                || (access.equals("auto") && (config.isHttpForThisMachine() || gate.asksForLogin()));
    }

    RetentionGuard retentionGuard() {
        return new UnpublishedRecords(topics, table -> ask(running -> running.publishedOffsets(table)));
    }

    private void publish(List<TopicTable> mine) {
        wanted = mine;
        begin(mine);
    }

    /** Tries again if the catalog does not answer while it starts, unless the topics are others by then. */
    private void begin(List<TopicTable> mine) {
        ask(running -> {
                    running.publish(mine);
                    return CompletableFuture.completedFuture(true);
                })
                .whenComplete((done, error) -> {
                    if (error != null) {
                        LOG.error(
                                "The tables of {} are not published here: {}",
                                mine.stream().map(TopicTable::topic).toList(),
                                error.getMessage());
                        boolean isPassing = FreshetException.of(error).kind().isRetriable();
                        runtime.scheduler().schedule(isPassing ? RETRY_MS : LATER_MS, () -> {
                            if (wanted == mine) {
                                begin(mine);
                            }
                        });
                    }
                });
    }

    /** Starts the service if it does not run yet. */
    private <T> CompletableFuture<T> ask(Function<TableService, CompletableFuture<T>> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        try {
            starter.execute(() -> {
                try {
                    question.apply(running()).whenComplete((value, error) -> {
                        if (error == null) {
                            answer.complete(value);
                        } else {
                            answer.completeExceptionally(FreshetException.of(error));
                        }
                    });
                } catch (RuntimeException e) {
                    answer.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(
                    new FreshetException(ErrorKind.UNAVAILABLE, "This server stops, or is too busy with tables", e));
        }
        return answer;
    }

    private TableService running() {
        TableService known = service;
        if (known == null) {
            known = TableEngines.get()
                    .start(
                            new TableHost(
                                    warehouse(),
                                    new QuorumCatalogStore(metadata),
                                    config.tableCatalog(),
                                    this::isWanted,
                                    this::clients,
                                    runtime.clock(),
                                    runtime.scheduler(),
                                    runtime.randomness(),
                                    runtime.meters()),
                            writing(),
                            config.kafka().getLong(FreshetKeys.TABLE_MAINTENANCE_INTERVAL_MS));
            service = known;
        }
        return known;
    }

    /** Asks the quorum first: whoever has heard that a topic is deleted may drop its table, and that must not come again. */
    private boolean isWanted(TopicTable table) {
        Waiting.on(
                "The quorum's answer about topics",
                QUORUM_TIMEOUT,
                metadata.controller().barrier());
        return TableTopics.in(metadata.image(), table.topic())
                .filter(now ->
                        now.topicId().equals(table.topicId()) && now.tableName().equals(table.tableName()))
                .isPresent();
    }

    private TableEngine.Writing writing() {
        return config.kafka().getBoolean(FreshetKeys.TABLE_WRITER_PROCESS)
                ? TableEngine.Writing.IN_OWN_PROCESS
                : TableEngine.Writing.IN_THIS_PROCESS;
    }

    private String warehouse() {
        String given = config.kafka().getString(FreshetKeys.TABLE_WAREHOUSE_URI);
        return given.isEmpty() ? config.storageUri() : given;
    }

    /** Settings with which a Kafka client of this broker reaches the cluster now. */
    Map<String, Object> clients() {
        PeerListener peers = config.brokerPeers();
        Map<String, Object> settings = PeerClientSettings.of(peers, config.kafka());
        settings.put(
                "bootstrap.servers",
                metadata.image().cluster().brokers().values().stream()
                        .filter(broker -> !broker.fenced())
                        .flatMap(broker -> address(broker, peers.name()))
                        .collect(Collectors.joining(",")));
        return settings;
    }

    private static Stream<String> address(BrokerRegistration broker, String listener) {
        return broker.listeners().values().stream()
                .filter(endpoint -> endpoint.listener().equals(listener))
                .map(endpoint -> endpoint.host() + ":" + endpoint.port());
    }

    @Override
    public void close() {
        starter.execute(() -> {
            if (service != null) {
                service.close();
            }
        });
        Threads.stop(starter, STOP_TIMEOUT);
    }
}
