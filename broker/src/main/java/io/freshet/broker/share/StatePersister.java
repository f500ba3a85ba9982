// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;

/**
 * The way to the share coordinators: Kafka's persister, made when there is something to keep. Answers are handed on by threads that may
 * wait, not by the one that talks to the network: a share partition looks into its log when it hears of its state.
 */
public final class StatePersister implements Persister, AutoCloseable {
    private final OnDemand<Persister> kafkas;
    private final LocalStateWrites local;
    private final Executor answers;

    public StatePersister(Supplier<Persister> maker, ShareCoordination coordination, Executor answers) {
        this.local = new LocalStateWrites(coordination);
        this.kafkas = new OnDemand<>(maker, Persister::stop);
        this.answers = answers;
    }

    private <T> CompletableFuture<T> ask(Function<Persister, CompletableFuture<T>> question) {
        try {
            return question.apply(kafkas.get()).thenApplyAsync(Function.identity(), answers);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<InitializeShareGroupStateResult> initializeState(
            InitializeShareGroupStateParameters request) {
        return ask(persister -> persister.initializeState(request));
    }

    @Override
    public CompletableFuture<ReadShareGroupStateResult> readState(ReadShareGroupStateParameters request) {
        return ask(persister -> persister.readState(request));
    }

    @Override
    public CompletableFuture<WriteShareGroupStateResult> writeState(WriteShareGroupStateParameters request) {
        // Kafka's persister knows which errors pass, and finds a coordinator that has moved.
        return ask(persister -> local.write(request.groupTopicPartitionData())
                .thenCompose(written -> written.map(CompletableFuture::completedFuture)
                        .orElseGet(() -> persister.writeState(request))));
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResult> deleteState(DeleteShareGroupStateParameters request) {
        return ask(persister -> persister.deleteState(request));
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
            ReadShareGroupStateSummaryParameters request) {
        return ask(persister -> persister.readSummary(request));
    }

    @Override
    public void stop() {
        kafkas.close();
    }

    @Override
    public void close() {
        stop();
    }
}
