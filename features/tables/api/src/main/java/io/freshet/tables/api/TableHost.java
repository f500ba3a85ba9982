// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.freshet.schemas.api.RegistryTransport;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What a server gives to the part that makes tables.
 *
 * @param warehouse URI of the object store that tables lie in, below {@code tables/}
 * @param storage URI of the cluster's own object store, whose objects tables must not access
 * @param walStores the URIs of its WAL stores, to which the same applies
 * @param scratch a local directory for caches, which may not exist yet. No other process uses it, and deleting it is always safe
 * @param writerSlots the maximum number of threads that convert records to rows at the same time
 * @param writerCpuPercent the share of a busy machine's CPU for writers whose tables are behind
 * @param catalog where the newest metadata of each table are remembered
 * @param external the catalog that tables are in, if it is another one; {@code catalog} then only has why tables are paused or stalled
 * @param lineage empty if this process sends no lineage events
 * @param isWanted whether a topic is still there, and still to be this table, as of the call; may block
 * @param clients settings with which Kafka's clients reach this cluster now; they may read every topic
 * @param registry reaches the built-in schema registry for the topic of a given name
 */
public record TableHost(
        String warehouse,
        String storage,
        List<String> walStores,
        Path scratch,
        int writerSlots,
        int writerCpuPercent,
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
