// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.damage;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler;
import io.freshet.common.runtime.Threads;
import io.freshet.common.stream.StoreMark;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.MetadataNode;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.quorum.QuorumReads;
import io.micrometer.core.instrument.Gauge;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.metadata.BrokerRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies the objects that readers have failed on at once, and all other live objects slowly, on its own threads. Thread-safe. */
public final class ObjectAudit implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectAudit.class);
    private static final double METADATA_SHARE = 0.25;
    /** A large snapshot takes few requests, but much time. */
    private static final int METADATA_IDLE_FACTOR = 100;

    private static final long METADATA_RETRY_MS = Duration.ofMinutes(5).toMillis();

    private final MetadataNode metadata;
    private final Clock clock;
    private final MetadataAudit metadataAudit;
    private final int nodeId;
    private final double requestsPerSecond;
    private final DamagedObjects damaged;
    private final List<AuditPass> passes;
    private final ExecutorService thread = Threads.pool("freshet-audit", 1, 1);
    private final ExecutorService metadataThread = Threads.pool("freshet-metadata-audit", 1, 4);
    private final Scheduler.Cancellable timer;
    private volatile long metadataDueMs;

    public ObjectAudit(
            ServerConfig config, NodeRuntime runtime, ObjectStore store, StoreMark mark, MetadataNode metadata) {
        QuorumReads state = new QuorumReads(metadata);
        this.metadata = metadata;
        this.clock = runtime.clock();
        this.metadataAudit =
                new MetadataAudit(store, metadata, MetadataFormat.clusterId(config.metadataDirectory()), mark);
        this.metadataDueMs = clock.wallMs() + METADATA_RETRY_MS;
        this.nodeId = config.nodeId();
        this.requestsPerSecond = config.kafka().getDouble(FreshetKeys.STORAGE_AUDIT_REQUESTS_PER_SECOND);
        this.damaged = new DamagedObjects(store, state);
        // By default, each pass gets one request in two seconds.
        this.passes = List.of(
                new AuditPass(
                        state::objects,
                        object -> damaged.verify(object, false),
                        Duration.ofHours(1).toSeconds() / 2,
                        runtime.randomness()),
                new AuditPass(
                        state::objects,
                        object -> damaged.verify(object, true),
                        Duration.ofDays(7).toSeconds() / 2,
                        runtime.randomness()));
        Gauge.builder("freshet.storage.damaged.objects", () -> damaged.ids().size() + metadataAudit.unrepaired())
                .register(runtime.meters());
        this.timer = runtime.scheduler().scheduleRepeatedly(1_000, () -> {
            try {
                thread.execute(this::round);
            } catch (RejectedExecutionException e) {
                LOG.debug("Skipping a round of the object audit, which is busy or stopped");
            }
        });
    }

    /** Has an object verified soon. */
    public void suspect(long objectId) {
        damaged.suspect(objectId);
    }

    List<Long> damagedIds() {
        return damaged.ids();
    }

    /** Completes with the result of {@link MetadataAudit#run}. */
    CompletableFuture<MetadataAudit.Result> auditMetadata(boolean isRequested) {
        try {
            return CompletableFuture.supplyAsync(() -> runMetadataAudit(isRequested), metadataThread);
        } catch (RejectedExecutionException e) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "Too many audits are in progress; retry later", e);
        }
    }

    private MetadataAudit.Result runMetadataAudit(boolean isRequested) {
        long startMs = clock.wallMs();
        double pauseMs = METADATA_RETRY_MS;
        metadataDueMs = Long.MAX_VALUE;
        try {
            MetadataAudit.Result result = metadataAudit.run(isRequested);
            pauseMs =
                    Math.max(1000.0 * (double) metadataAudit.requests() / (METADATA_SHARE * requestsPerSecond), (double)
                            (METADATA_IDLE_FACTOR * (clock.wallMs() - startMs)));
            return result;
        } finally {
            metadataDueMs = (long) ((double) clock.wallMs() + pauseMs);
        }
    }

    private void round() {
        try {
            damaged.round();
            List<Integer> brokers = metadata.image().cluster().brokers().values().stream()
                    .filter(broker -> !broker.fenced())
                    .map(BrokerRegistration::id)
                    .sorted()
                    .toList();
            int rank = brokers.indexOf(nodeId);
            if (((rank == 0 && requestsPerSecond > 0) || metadataAudit.unrepaired() > 0)
                    && clock.wallMs() >= metadataDueMs) {
                auditMetadata(false).exceptionally(error -> {
                    LOG.warn(
                            "Failed to audit the metadata in the object store: {}",
                            FreshetException.of(error).getMessage());
                    return new MetadataAudit.Result(Map.of(), null);
                });
            }
            if (rank >= 0) {
                passes.forEach(
                        pass -> pass.advance(requestsPerSecond / passes.size(), id -> id % brokers.size() == rank));
            }
        } catch (FreshetException e) {
            LOG.debug("Failed to audit an object; the health checks report outages of the store and the quorum", e);
        }
    }

    @Override
    public void close() {
        timer.cancel();
        thread.shutdownNow();
        metadataThread.shutdownNow();
        Threads.stop(metadataThread, Duration.ofSeconds(5));
        Threads.stop(thread, Duration.ofSeconds(5));
    }
}
