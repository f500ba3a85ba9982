// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.freshet.schemas.api.RegistryTransport;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The resources that a server provides to the table engine.
 *
 * @param warehouse the URI of the object store in which tables are stored, under {@code tables/}
 * @param storage the URI of the cluster's own object store, whose objects tables must not access
 * @param walStores the URIs of its WAL stores, to which the same applies
 * @param scratch a local directory for caches, which may not exist yet. No other process uses it, and deleting it is always safe
 * @param writerSlots the maximum number of threads that convert records to rows at the same time
 * @param writerCpuPercent the share of a busy machine's CPU for writers whose tables are behind
 * @param erasureDeadline the time within which deleted rows leave all files
 * @param catalog tracks the latest metadata of each table
 * @param external the external catalog of the tables, if any; {@code catalog} then stores only why tables are paused or stalled
 * @param lineage empty if this process sends no lineage events
 * @param isWanted whether a topic still exists and is still configured for this table, as of the call; may block
 * @param clients the current Kafka client settings for this cluster, with permission to read every topic
 * @param registry provides the built-in schema registry for a given topic name
 */
public record TableHost(
        String warehouse,
        String storage,
        List<String> walStores,
        Path scratch,
        int writerSlots,
        int writerCpuPercent,
        Duration erasureDeadline,
        CatalogStore catalog,
        Optional<ExternalCatalog> external,
        Optional<LineageSettings> lineage,
        Predicate<TopicTable> isWanted,
        Supplier<Map<String, Object>> clients,
        Function<String, RegistryTransport> registry,
        Clock clock,
        Scheduler scheduler,
        Randomness randomness,
        MeterRegistry meters) {}
