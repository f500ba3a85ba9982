// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.tables.api.IndexAction;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.api.TableHost;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.CommitListener;
import io.freshet.tables.engine.PublishSettings;
import io.freshet.tables.engine.PublisherParts;
import io.freshet.tables.engine.Tables;
import io.freshet.tables.engine.catalog.TopicBinding;
import io.freshet.tables.engine.catalog.Warehouse;
import io.freshet.tables.engine.cpu.CpuGovernor;
import io.freshet.tables.engine.cpu.RoundPacing;
import io.freshet.tables.engine.index.IndexSummary;
import io.freshet.tables.engine.index.KeyIndexes;
import io.freshet.tables.engine.maintenance.TableMaintenance;
import io.freshet.tables.engine.repair.RowExpiry;
import io.freshet.tables.engine.rows.WriterMemory;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.split.Writers;
import io.freshet.tables.engine.topic.ConsumerLog;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.iceberg.Table;

/** Writes tables in this process, on the caller's thread. */
final class LocalWriter implements TableWriter {
    private static final long FILE_BYTES = 128L << 20;

    private final TableHost host;
    private final Warehouse warehouse;
    private final Warehouse forRounds;
    private final LogPool logs;
    private final TableMaintenance maintenance;
    private final KeyIndexes indexes;
    private final CpuGovernor governor;
    private final RoundPacing pacing;
    private final UnknownFieldLog unknownFields = new UnknownFieldLog();

    LocalWriter(TableHost host, HostWarehouse tables) {
        this.host = host;
        this.warehouse = tables.warehouse();
        this.forRounds = tables.forRounds();
        this.logs = new LogPool(host.clients(), 2 * host.writerSlots());
        this.governor = new CpuGovernor(host.writerCpuPercent(), host.clock());
        this.pacing = new RoundPacing(governor, host.clock());
        this.maintenance = new TableMaintenance(
                host.clock(),
                host.randomness(),
                new TableMaintenance.Limits(
                        FILE_BYTES, TableMaintenance.Limits.DEFAULT_ORPHAN_AGE, host.erasureDeadline()));
        this.indexes = KeyIndexes.in(host.scratch().resolve("keys"), host.clock());
    }

    @Override
    public void publish(TopicTable topic, Writers writers, BooleanSupplier isStopped, CommitListener listener) {
        Duration lag = TopicSettings.of(topic).rows().lag();
        Runnable round = () ->
                pacing.run(topic.topic(), lag, isStopped, mustEnd -> publishRound(topic, writers, mustEnd, listener));
        try {
            round.run();
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID || !reclaimTable(topic)) {
                throw e;
            }
            round.run();
        }
    }

    /** An undeleted topic takes its table back from a re-created topic that has published nothing. */
    private boolean reclaimTable(TopicTable topic) {
        return !topic.currentId().equals(topic.topicId())
                && host.isWanted().test(topic)
                && warehouse
                        .find(TopicSettings.of(topic).table())
                        .filter(new TopicBinding(topic.topic(), topic.topicId())::clearIfUnused)
                        .isPresent();
    }

    private void publishRound(TopicTable topic, Writers writers, BooleanSupplier isStopped, CommitListener listener) {
        Warehouse creating = forRounds
                .forTopic(topic)
                .creatingTablesWhile(
                        () -> !isStopped.getAsBoolean() && host.isWanted().test(topic));
        withLog(topic, log -> {
            PublishSettings settings = settings(topic);
            Table table =
                    Tables.publish(creating, log, settings, new PublisherParts(writers, indexes), isStopped, listener);
            unknownFields.log(topic, table, settings.rows());
            return true;
        });
    }

    @Override
    public WriteResult write(TopicTable topic, WriteTask task, BooleanSupplier mustFinish) {
        return governor.runBehind(() ->
                withLog(topic, log -> Tables.write(warehouse.forTopic(topic), log, settings(topic), task, mustFinish)));
    }

    private PublishSettings settings(TopicTable topic) {
        PublishSettings settings = TopicSettings.of(topic);
        return settings.rows().usesBuiltInRegistry() ? settings.withBuiltIn(host.registry()) : settings;
    }

    private <T> T withLog(TopicTable topic, Function<ConsumerLog, T> work) {
        WriterMemory.divideAmong(host.writerSlots());
        ConsumerLog log = logs.take(topic.topic()).pinnedTo(topic);
        boolean isIntact = false;
        try {
            T result = work.apply(log);
            isIntact = true;
            return result;
        } finally {
            if (isIntact) {
                logs.giveBack(log);
            } else {
                log.close();
            }
        }
    }

    @Override
    public void maintain(TopicTable topic) {
        indexes.cleanUp();
        WriterMemory.divideAmong(host.writerSlots());
        PublishSettings settings = TopicSettings.of(topic);
        warehouse
                .forTopic(topic)
                .find(settings.table())
                .ifPresent(table -> RowExpiry.configure(table, settings.rows()));
        governor.runMaintenance(() -> Tables.maintain(
                warehouse.forTopic(topic), TopicSettings.of(topic).table(), maintenance));
    }

    @Override
    public boolean isErasureDue(TopicTable topic) {
        return Tables.isErasureDue(
                forRounds.forTopic(topic), TopicSettings.of(topic).table(), maintenance);
    }

    @Override
    public IndexStatus index(TopicTable topic, IndexAction action) {
        Table table =
                warehouse.findOwned(TopicSettings.of(topic).table(), topic).orElse(null);
        if (table == null) {
            return IndexStatus.unavailable("the table has not been created yet");
        } else if (action == IndexAction.SCAN) {
            return governor.runBehind(() -> IndexSummary.ofIndex(indexes, table));
        }
        indexes.discard(table);
        return IndexStatus.DISCARDED;
    }

    @Override
    public void close() {
        logs.close();
        indexes.close();
    }
}
