// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Threads;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.MetadataNode;
import io.freshet.objectstore.ObjectStores;
import io.freshet.schemas.access.TopicRegistry;
import io.freshet.tables.api.LineageSettings;
import io.freshet.tables.api.TableBrokerKeys;
import io.freshet.tables.api.TableEngine;
import io.freshet.tables.api.TableHost;
import io.freshet.tables.api.TableProblem;
import io.freshet.tables.api.TableProblems;
import io.freshet.tables.api.TableService;
import io.freshet.tables.api.TableStores;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.config.CatalogKeys;
import io.freshet.tables.config.LineageKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the {@link TableService} on first use, on its own thread, so that a broker without tables loads none of Iceberg. Thread-safe. */
final class LazyTableService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LazyTableService.class);
    private static final int MAX_QUEUED_CALLS = 1_000;
    private static final long HEAP_BYTES_PER_SLOT = 256L << 20;
    private static final int MAX_DEFAULT_SLOTS = 16;
    private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private final FeatureContext context;
    private final Optional<LineageSettings> lineage;
    private final ExecutorService starter = Threads.pool("freshet-table-start", 1, MAX_QUEUED_CALLS);

    /** Confined to the starter's thread. */
    private @Nullable TableService service;

    private volatile @Nullable TableProblem startProblem;
    private long startFailedAtMs;

    LazyTableService(FeatureContext context) {
        this.context = context;
        this.lineage = LineageKeys.of(context.config().kafka());
    }

    /** Calls the service, after starting it if necessary. Does not block. */
    <T> CompletableFuture<T> query(Function<TableService, CompletableFuture<T>> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            starter.execute(() -> {
                try {
                    call.apply(running()).whenComplete((value, error) -> {
                        if (error == null) {
                            result.complete(value);
                        } else {
                            result.completeExceptionally(FreshetException.of(error));
                        }
                    });
                } catch (RuntimeException e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(new FreshetException(
                    ErrorKind.UNAVAILABLE, "The table service is overloaded or shutting down; retry", e));
        }
        return result;
    }

    /** Why the service has failed to start; empty if it is running or was never needed. */
    Optional<TableProblem> startProblem() {
        return Optional.ofNullable(startProblem);
    }

    /** Shows the {@link #startProblem} as the status of these tables on all brokers, until their publisher clears it. Does not block. */
    void reportStartProblem(List<TopicTable> tables) {
        try {
            starter.execute(() -> startProblem().ifPresent(problem -> store(tables, problem)));
        } catch (RejectedExecutionException e) {
            LOG.debug("The status of tables is not reported because the table service is overloaded or stopping");
        }
    }

    private void store(List<TopicTable> tables, TableProblem problem) {
        try {
            TableProblems problems = new TableProblems(new QuorumCatalogStore(context.metadata()));
            tables.forEach(table -> problems.set(table, problem));
        } catch (FreshetException e) {
            LOG.debug("Failed to store the status of tables; the next attempt to start retries it", e);
        }
    }

    private TableService running() {
        try {
            TableService started = startOnce();
            startProblem = null;
            return started;
        } catch (RuntimeException | LinkageError | ServiceConfigurationError e) {
            FreshetException error = FreshetException.of(e);
            if (startProblem == null) {
                startFailedAtMs = context.services().clock().wallMs();
            }
            startProblem = TableProblem.stalled(
                    "Broker " + context.config().nodeId() + " cannot start its table service: " + error.getMessage(),
                    startFailedAtMs);
            throw error;
        }
    }

    private TableService startOnce() {
        if (service == null) {
            context.storage().storeObstacle().get().ifPresent(error -> {
                throw error; // the service opens the store with its own clients
            });
            ServerConfig config = context.config();
            TableHost host = host();
            recordStores(host);
            service = TableEngine.load()
                    .start(
                            host,
                            new WriterPeers(context),
                            config.kafka().getBoolean(TableBrokerKeys.TABLE_WRITER_PROCESS)
                                    ? TableEngine.Writing.IN_OWN_PROCESS
                                    : TableEngine.Writing.IN_THIS_PROCESS,
                            config.kafka().getLong(TableBrokerKeys.TABLE_MAINTENANCE_INTERVAL_MS));
        }
        return service;
    }

    /** A backup point must know the configured stores before the first table exists, so that a restored cluster rejects them. */
    void recordConfiguredStores() {
        starter.execute(() -> {
            try {
                TableHost host = host();
                if (host.external().isPresent() || !host.warehouse().equals(host.storage())) {
                    recordStores(host);
                }
            } catch (FreshetException e) {
                LOG.warn("Cannot record the stores of tables: {}", e.getMessage());
            }
        });
    }

    private void recordStores(TableHost host) {
        if (FreshetVersion.of(context.metadata().image()) < FreshetVersion.TABLES) {
            return;
        }
        TableStores stores = new TableStores(host.catalog());
        String warehouse = ObjectStores.address(host.warehouse()).name();
        boolean isOwn = warehouse.equals(ObjectStores.address(host.storage()).name());
        host.external()
                .ifPresent(catalog -> stores.use(
                        CatalogKeys.TYPE, (catalog.uri() + " " + catalog.warehouse()).replaceAll("/+( |$)", "$1")));
        stores.use(isOwn ? TableStores.OWN : TableBrokerKeys.TABLE_WAREHOUSE_URI, warehouse);
    }

    private TableHost host() {
        ServerConfig config = context.config();
        String warehouse = config.kafka().getString(TableBrokerKeys.TABLE_WAREHOUSE_URI);
        FeatureContext.Services services = context.services();
        return new TableHost(
                warehouse.isEmpty() ? config.storageUri() : warehouse,
                config.storageUri(),
                config.wal().uris().all(),
                config.dataDirectory().resolve("table-cache").toAbsolutePath(),
                writerSlots(config),
                config.kafka().getInt(TableBrokerKeys.TABLE_WRITER_CPU_PERCENT),
                Duration.ofMillis(config.kafka().getLong(FreshetKeys.STORAGE_ERASURE_DEADLINE_MS)),
                new QuorumCatalogStore(context.metadata()),
                CatalogKeys.of(config.kafka()).map(catalog -> catalog.forCluster(uniqueClusterId())),
                lineage,
                this::isWanted,
                context.cluster().clientSettings(),
                topic -> TopicRegistry.of(context, topic),
                services.clock(),
                services.scheduler(),
                services.randomness(),
                services.meters());
    }

    /** Operators can give two clusters the same ID, but the ID of a store is random. */
    private String uniqueClusterId() {
        return context.metadata().clusterId()
                + MemberState.store(context.metadata().manifests().members())
                        .map(mark -> "/" + mark.storeId())
                        .orElse("");
    }

    private static int writerSlots(ServerConfig config) {
        int configured = config.kafka().getInt(TableBrokerKeys.TABLE_WRITER_SLOTS);
        if (configured > 0) {
            return configured;
        }
        Runtime machine = Runtime.getRuntime();
        long affordable = Math.min(machine.availableProcessors(), machine.maxMemory() / HEAP_BYTES_PER_SLOT);
        return (int) Math.max(2, Math.min(MAX_DEFAULT_SLOTS, affordable));
    }

    /** Catches up with the quorum first: a user who has deleted a topic may drop its table, which must not be created again. */
    private boolean isWanted(TopicTable table) {
        MetadataNode metadata = context.metadata();
        Waiting.on(
                "Reading topics from the metadata quorum",
                QUORUM_TIMEOUT,
                metadata.controller().barrier());
        return TableTopics.in(metadata.image(), table.topic(), UnaryOperator.identity())
                .filter(now -> now.topicId().equals(table.currentId())
                        && now.tableName().equals(table.tableName()))
                .isPresent();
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
