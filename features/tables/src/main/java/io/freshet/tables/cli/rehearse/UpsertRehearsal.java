// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.cli.rehearse;

import io.freshet.command.rehearsal.ClusterAdmin;
import io.freshet.command.rehearsal.Outcome;
import io.freshet.command.rehearsal.StepResult;
import io.freshet.command.rehearsal.Waiter;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.schemas.api.RegistryTransport;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.cli.ClusterIndexes;
import io.freshet.tables.engine.catalog.CatalogAddress;
import io.freshet.tables.engine.rehearsal.OtherEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Runs the faults of a rehearsal on an upsert table with generated keys, on its own thread. The rows are compared with the acknowledged
 * records after each fault, because a rollback or a backfill would hide earlier damage.
 */
final class UpsertRehearsal implements AutoCloseable {
    private static final String PREFIX = "upserts: ";

    private final RehearsalCopy copy;
    private final OtherEngine engine;
    private final ClusterIndexes indexes;
    private final KeyedWorkload workload;
    private final CopyWriter writer;
    private final Rehearsal steps;
    private CompletableFuture<List<StepResult>> faults = CompletableFuture.completedFuture(List.of());
    private volatile boolean isClosed;

    /** Starts to produce to the topic of {@code copy}, which exists. */
    UpsertRehearsal(
            RehearsalCopy copy,
            ClusterAdmin admin,
            OtherEngine engine,
            Map<String, ?> client,
            ClusterIndexes indexes,
            BooleanSupplier isStopped) {
        this.copy = copy;
        this.engine = engine;
        this.indexes = indexes;
        workload = new KeyedWorkload(copy.topic(), copy.partitions(), Randomness.secure());
        writer = new CopyWriter(client, workload);
        steps = new Rehearsal(copy, admin, engine, writer, new Waiter(() -> isClosed || isStopped.getAsBoolean()));
    }

    void startFaults(TableCommands commands) {
        faults = CompletableFuture.supplyAsync(
                () -> runFaults(commands),
                task -> Threads.newThread("rehearsal-upserts", task).start());
    }

    private List<StepResult> runFaults(TableCommands commands) {
        List<StepResult> scores = new ArrayList<>();
        scores.add(compared("publish", steps::publish));
        scores.add(compared("move", steps::move));
        scores.add(compared("rebuild index", this::rebuildIndex));
        scores.add(compared("compaction", steps::compact));
        scores.add(compared("roll back", steps::rollBack));
        scores.add(compared("backfill", () -> steps.backfill(commands)));
        return scores;
    }

    /** Waits for the end of the faults. */
    List<StepResult> faultScores() {
        try {
            return faults.join();
        } catch (RuntimeException e) {
            throw FreshetException.of(e);
        }
    }

    /** Makes a broker the table's publisher. */
    void moveTo(int broker) {
        steps.moveTo(broker);
        steps.awaitNow();
    }

    StepResult verify(CatalogAddress catalog, Map<String, ?> client, RegistryTransport builtIn) {
        return compared("verify", () -> steps.verify(catalog, client, indexes, builtIn));
    }

    private String rebuildIndex() {
        if (!engine.usesKeyIndex()) {
            throw Outcome.leftOut("the table uses equality deletes, which need no index");
        }
        IndexStatus status = indexes.discard(copy.topic());
        if (status.state() != IndexStatus.State.discarded) {
            throw Outcome.leftOut(status.reason());
        }
        return "discarded the key index; the table caught up " + steps.awaitNow() + " later";
    }

    private StepResult compared(String step, Supplier<String> fault) {
        return StepResult.of(PREFIX + step, () -> {
            String evidence = fault.get();
            OtherEngine.Content content = engine.content();
            writer.flush(); // a published record may not be acknowledged yet
            return evidence + "; " + workload.compare(content);
        });
    }

    @Override
    public void close() {
        isClosed = true;
        faults.exceptionally(stopped -> List.of()).join();
        writer.close();
    }
}
