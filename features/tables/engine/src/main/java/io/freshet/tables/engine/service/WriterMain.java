// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import static java.util.Objects.requireNonNull;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.tables.api.ExternalCatalog;
import io.freshet.tables.api.IndexAction;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.api.TableHost;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.CommitListener;
import io.freshet.tables.engine.CommitReport;
import io.freshet.tables.engine.Stage;
import io.freshet.tables.engine.index.IndexProgress;
import io.freshet.tables.engine.process.CounterRelay;
import io.freshet.tables.engine.process.PipeCalls;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The process that writes a server's tables. It ends with its standard input, so it does not outlive the server. */
public final class WriterMain implements WriterCalls.OfWriter {
    /** A publisher asks after each batch of records whether it is to stop; the server is asked only this often. */
    private static final long ASK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long HEARTBEAT_MS = 5_000;

    private final WriterCalls.OfServer server;
    private final Clock clock = Clock.system();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final CounterRelay counters = new CounterRelay(meters);
    private volatile @Nullable TableWriter writer;

    private WriterMain(WriterCalls.OfServer server) {
        this.server = server;
    }

    public static void main(String[] arguments) {
        // What libraries print must not get between the calls.
        System.setOut(new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8));
        PipeCalls calls = new PipeCalls(
                "The broker", System.in, new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));
        try {
            calls.serve(WriterCalls.OfWriter.class, new WriterMain(calls.remote(WriterCalls.OfServer.class)));
        } catch (RuntimeException | Error e) {
            LoggerFactory.getLogger(WriterMain.class).error("Failed to serve calls from the broker", e);
            System.exit(1);
        }
        System.exit(0);
    }

    @Override
    public void open(
            Map<String, String> systemProperties,
            String warehouse,
            String storage,
            List<String> walStores,
            String scratch,
            int writerSlots,
            int writerCpuPercent,
            long erasureDeadlineMs,
            @Nullable ExternalCatalog catalog) {
        Threads.scheduler("freshet-table-heartbeat").scheduleRepeatedly(HEARTBEAT_MS, server::heartbeat);
        systemProperties.forEach(System.getProperties()::putIfAbsent);
        TableHost host = new TableHost(
                warehouse,
                storage,
                walStores,
                Path.of(scratch),
                writerSlots,
                writerCpuPercent,
                Duration.ofMillis(erasureDeadlineMs),
                server,
                Optional.ofNullable(catalog),
                Optional.empty(),
                server::isWanted,
                server::clients,
                topic -> (target, timeoutMs) -> server.readRegistry(topic, target, timeoutMs),
                clock,
                Threads.scheduler("freshet-scheduler"),
                Randomness.secure(),
                meters);
        writer = new LocalWriter(host, HostWarehouse.open(host));
    }

    @Override
    public void publish(TopicTable topic, long number) {
        Round round = new Round(number);
        try {
            requireNonNull(writer).publish(topic, new PipedWriters(server, number, clock), round::isStopped, round);
        } finally {
            server.count(counters.increases());
        }
    }

    @Override
    public WriteResult write(TopicTable topic, WriteTask task, long number) {
        try {
            return requireNonNull(writer).write(topic, task, new Round(number)::isStopped);
        } finally {
            server.count(counters.increases());
        }
    }

    @Override
    public IndexStatus index(TopicTable topic, IndexAction action) {
        return requireNonNull(writer).index(topic, action);
    }

    @Override
    public void maintain(TopicTable topic) {
        try {
            requireNonNull(writer).maintain(topic);
        } finally {
            server.count(counters.increases());
        }
    }

    @Override
    public boolean isErasureDue(TopicTable topic) {
        return requireNonNull(writer).isErasureDue(topic);
    }

    /** Used by the thread that publishes. */
    private final class Round implements CommitListener {
        private final long number;
        private long requestedNanos = clock.nanoTime() - ASK_NANOS;
        private boolean isStopped;

        Round(long number) {
            this.number = number;
        }

        boolean isStopped() {
            if (clock.nanoTime() - requestedNanos >= ASK_NANOS) {
                requestedNanos = clock.nanoTime();
                isStopped = server.isStopped(number);
            }
            return isStopped;
        }

        @Override
        public void committed(CommitReport commit) {
            server.count(counters.increases());
            server.committed(number, commit);
        }

        @Override
        public void added(int files, OptionalLong oldestTimestampMs) {
            server.added(number, files, oldestTimestampMs.isPresent() ? oldestTimestampMs.getAsLong() : null);
        }

        @Override
        public void indexing(IndexProgress progress) {
            server.indexing(number, progress);
        }

        @Override
        public void deadLetters(long count) {
            server.deadLetters(number, count);
        }

        @Override
        public void erasureBlocked(boolean isBlocked) {
            server.erasureBlocked(number, isBlocked);
        }

        @Override
        public void conflicted() {
            server.conflicted(number);
        }

        @Override
        public void entered(Stage stage) {
            server.entered(number, stage);
        }

        @Override
        public boolean handlesFailures() {
            return true;
        }
    }
}
