// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.service;

import io.freshet.common.table.IndexAction;
import io.freshet.common.table.IndexStatus;
import io.freshet.common.table.TableHost;
import io.freshet.common.table.TopicTable;
import io.freshet.table.CommitListener;
import io.freshet.table.PublishSettings;
import io.freshet.table.PublisherParts;
import io.freshet.table.Tables;
import io.freshet.table.catalog.Warehouse;
import io.freshet.table.cpu.CpuGovernor;
import io.freshet.table.cpu.RoundPacing;
import io.freshet.table.index.IndexSummary;
import io.freshet.table.index.KeyIndexes;
import io.freshet.table.rows.WriterMemory;
import io.freshet.table.split.WriteResult;
import io.freshet.table.split.WriteTask;
import io.freshet.table.split.Writers;
import io.freshet.table.topic.ConsumerLog;
import io.freshet.table.upkeep.Upkeep;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.iceberg.Table;

/** Writes tables in this process, on the caller's thread. */
final class LocalWriter implements TableWriter {
    private static final Upkeep.Limits UPKEEP = new Upkeep.Limits(128L << 20, Duration.ofDays(3));

    private final TableHost host;
    private final Warehouse warehouse;
    private final LogPool logs;
    private final Upkeep upkeep;
    private final KeyIndexes indexes;
    private final CpuGovernor governor;
    private final RoundPacing pacing;

    LocalWriter(TableHost host, Warehouse warehouse) {
        this.host = host;
        this.warehouse = warehouse;
        this.logs = new LogPool(host.clients(), 2 * host.writerSlots());
        this.governor = new CpuGovernor(host.writerCpuPercent(), host.clock());
        this.pacing = new RoundPacing(governor, host.clock());
        this.upkeep = new Upkeep(host.clock(), host.randomness(), UPKEEP);
        this.indexes = KeyIndexes.in(host.scratch().resolve("keys"), host.clock());
    }

    @Override
    public void publish(TopicTable topic, Writers writers, BooleanSupplier isStopped, CommitListener listener) {
        Duration lag = TopicSettings.of(topic).rows().lag();
        pacing.run(topic.topic(), lag, isStopped, mustEnd -> publishRound(topic, writers, mustEnd, listener));
    }

    private void publishRound(TopicTable topic, Writers writers, BooleanSupplier isStopped, CommitListener listener) {
        Warehouse making = warehouse
                .forTopic(topic)
                .makingTablesWhile(
                        () -> !isStopped.getAsBoolean() && host.isWanted().test(topic));
        withLog(topic, log -> {
            Tables.publish(making, log, settings(topic), new PublisherParts(writers, indexes), isStopped, listener);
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
        ConsumerLog log = logs.take(topic.topic());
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
        governor.runMaintenance(() -> Tables.maintain(
                warehouse.forTopic(topic), TopicSettings.of(topic).table(), upkeep));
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
