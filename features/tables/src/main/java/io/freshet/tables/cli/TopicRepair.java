// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli;

import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.deadletters.DeadLetterFilter;
import io.freshet.tables.engine.deadletters.DeadLetterTable;
import io.freshet.tables.engine.repair.Backfill;
import io.freshet.tables.engine.repair.LogPoint;
import io.freshet.tables.engine.repair.Replay;
import io.freshet.tables.engine.repair.Seek;
import io.freshet.tables.engine.repair.TableRepair;
import io.freshet.tables.engine.service.TopicSettings;
import io.freshet.tables.engine.topic.ConsumerLog;
import io.freshet.tables.engine.topic.TopicLog;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Repairs the table that a cluster makes of one topic, from outside of the cluster. Files are read and written with this process's own
 * credentials. Used by one thread; errors are FreshetExceptions.
 */
public final class TopicRepair implements AutoCloseable {
    private final Map<String, ?> client;
    private final PublishSettings settings;
    private final Warehouse warehouse;
    private final TableRepair repair;

    /**
     * @param client settings of Kafka's clients: servers and how to log in
     * @param catalog of the brokers
     * @param registry settings of an external schema registry, which the cluster does not disclose; empty if the table has none
     */
    TopicRepair(
            Map<String, ?> client,
            CatalogAddress catalog,
            String topic,
            Map<String, String> registry,
            ClusterRegistry builtIn) {
        this.client = client;
        TopicTable wanted;
        try (TopicTables topics = new TopicTables(client)) {
            wanted = topics.get(topic);
        }
        settings = builtIn.addTo(settings(withRegistry(wanted, registry)), client);
        warehouse = Warehouse.of(catalog).forTopic(wanted);
        boolean isOpen = false;
        try {
            repair = new TableRepair(warehouse, settings, Randomness.secure());
            isOpen = true;
        } finally {
            if (!isOpen) {
                warehouse.close();
            }
        }
    }

    static TopicTable withRegistry(TopicTable topic, Map<String, String> registry) {
        Map<String, String> all = new HashMap<>(topic.settings());
        all.putAll(registry);
        return new TopicTable(topic.topic(), topic.topicId(), all);
    }

    static PublishSettings settings(TopicTable topic) {
        try {
            return TopicSettings.of(topic);
        } catch (FreshetException e) {
            throw new FreshetException(
                    e.kind(), String.valueOf(e.getMessage()).replace("table.schema.registry", "--schema-registry"), e);
        }
    }

    /** What the table is called. */
    public String name() {
        return settings.table().toString();
    }

    DeadLetterTable letters() {
        return repair.letters();
    }

    long discard(DeadLetterFilter filter) {
        return Warehouse.changing(() -> repair.replay().discard(filter));
    }

    /** Makes rows of the dead letters that fit now. */
    public Replay.Done replay(DeadLetterFilter filter) {
        return Warehouse.changing(() -> repair.replay().run(filter, () -> ConsumerLog.open(settings.topic(), client)));
    }

    /**
     * Writes a range of the topic into the table again; see {@link Backfill#run}.
     *
     * @param acceptsDeadLetters whether records may become dead letters that are rows now
     * @param restoresErased whether erased and expired records are published again
     */
    public Optional<Backfill.Done> backfill(
            LogPoint from,
            LogPoint to,
            boolean acceptsDeadLetters,
            boolean restoresErased,
            BooleanSupplier isStopped,
            Consumer<Backfill.Progress> listener) {
        try (TopicLog log = ConsumerLog.open(settings.topic(), client)) {
            Backfill backfill =
                    repair.backfill().acceptingDeadLetters(acceptsDeadLetters).restoringErased(restoresErased);
            return Warehouse.changing(() -> backfill.run(log, from, to, isStopped, listener));
        }
    }

    /** Ends a backfill, wherever it runs; returns how many files are gone, empty if there is none. */
    public Optional<Integer> abortBackfill() {
        return Warehouse.changing(repair::abortBackfill);
    }

    /** Moves the table's position to {@code point}. With {@code isDryRun}, it only reports the effect. */
    public Map<Integer, Seek.Step> seek(LogPoint point, boolean isDryRun) {
        try (TopicLog log = ConsumerLog.open(settings.topic(), client)) {
            Seek seek = repair.seek();
            return isDryRun ? seek.plan(log, point) : Warehouse.changing(() -> seek.run(log, point));
        }
    }

    /** See {@link Seek#startOver}. */
    Map<Integer, Seek.Step> startOver(LogPoint point, boolean isDryRun) {
        try (TopicLog log = ConsumerLog.open(settings.topic(), client)) {
            return Warehouse.changing(() -> repair.seek().startOver(log, point, isDryRun));
        }
    }

    @Override
    public void close() {
        warehouse.close();
    }
}
