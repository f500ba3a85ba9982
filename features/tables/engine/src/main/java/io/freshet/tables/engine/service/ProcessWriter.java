// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.common.runtime.Threads;
import io.freshet.tables.api.IndexAction;
import io.freshet.tables.api.IndexStatus;
import io.freshet.tables.api.TableHost;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.CommitListener;
import io.freshet.tables.engine.process.BackgroundJvm;
import io.freshet.tables.engine.process.PipeCalls;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.split.Writers;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes tables in a child process, whose garbage collections, compilations and lack of memory do not touch the server's clients. The
 * process starts when there is work, also after it has died, and ends some time after the server's last table has gone.
 */
final class ProcessWriter implements TableWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessWriter.class);
    private static final String NAME = "The table writer process";
    private static final long IDLE_CHECK_MS = TimeUnit.MINUTES.toMillis(15);
    private static final long EXIT_MS = 2_000;
    private static final int OUT_OF_MEMORY_EXIT = 3;

    /** Without a heartbeat, the writer's tables are stalled after the first time, and the process is replaced after the second. */
    private static final Duration SILENCE_TO_STALL = Duration.ofSeconds(30);

    private static final Duration SILENCE_TO_KILL = Duration.ofMinutes(2);
    private static final long SILENCE_CHECK_MS = 10_000;

    /** It was asked to end: by this server, by Ctrl-C or by SIGTERM. */
    private static final Set<Integer> ORDERLY_EXITS = Set.of(0, 130, 143);

    private final TableHost host;
    private final WriterHost writerHost;
    private final BooleanSupplier hasTables;
    private final boolean isIsolated;
    private final Cancellable idleCheck;
    private final Cancellable silenceCheck;
    private volatile @Nullable Child child;
    private volatile boolean isClosed;

    private record Child(Process process, PipeCalls calls, WriterCalls.OfWriter writer) {}

    /**
     * @param isIsolated whether it runs one round at a time, each in a new process. That process survives an OutOfMemoryError, which no
     *     other table can have caused, so that the publisher can find the record
     */
    ProcessWriter(TableHost host, BooleanSupplier hasTables, boolean isIsolated) {
        this.isIsolated = isIsolated;
        this.hasTables = hasTables;
        this.host = host;
        this.writerHost = new WriterHost(host);
        this.idleCheck = host.scheduler().scheduleRepeatedly(IDLE_CHECK_MS, this::endIfIdle);
        this.silenceCheck = host.scheduler().scheduleRepeatedly(SILENCE_CHECK_MS, this::killIfSilent);
    }

    @Override
    public void publish(TopicTable topic, Writers writers, BooleanSupplier isStopped, CommitListener listener) {
        Child used = running();
        try {
            writerHost.during(writers, isStopped, listener, round -> {
                used.writer.publish(topic, round);
                return true;
            });
        } catch (FreshetException e) {
            throw used.calls.hasEnded() ? exited(used.process, e) : e;
        } finally {
            if (isIsolated) {
                child = null;
                end(used.process);
            }
        }
    }

    @Override
    public WriteResult write(TopicTable topic, WriteTask task, BooleanSupplier mustFinish) {
        Child used = running();
        try {
            return writerHost.during(
                    Writers.NONE, mustFinish, commit -> {}, round -> used.writer.write(topic, task, round));
        } catch (FreshetException e) {
            throw used.calls.hasEnded() ? exited(used.process, e) : e;
        }
    }

    /** The cause is an OutOfMemoryError if the process had one. */
    private static FreshetException exited(Process process, FreshetException error) {
        end(process);
        if (process.isAlive()) {
            return error;
        }
        if (process.exitValue() == OUT_OF_MEMORY_EXIT) {
            return new FreshetException(
                    ErrorKind.INDETERMINATE,
                    NAME + " ran out of memory; if this recurs, increase the heap (KAFKA_HEAP_OPTS)",
                    new OutOfMemoryError());
        }
        return new FreshetException(
                ErrorKind.INDETERMINATE,
                NAME + " exited with code " + process.exitValue() + "; check the broker's log",
                error);
    }

    @Override
    public Optional<String> problem() {
        return silentFor(SILENCE_TO_STALL)
                .map(silent -> NAME + " (PID " + silent.pid() + ") does not respond: it is suspended, hangs or gets no"
                        + " CPU. If the machine is overloaded, move the table with table.brokers");
    }

    private Optional<Process> silentFor(Duration time) {
        return Optional.ofNullable(child)
                .filter(known ->
                        !known.calls.hasEnded() && writerHost.sinceHeartbeat().compareTo(time) >= 0)
                .map(Child::process);
    }

    private void killIfSilent() {
        silentFor(SILENCE_TO_KILL).ifPresent(silent -> {
            LOG.warn("{} has not responded for {} s and is being replaced", NAME, SILENCE_TO_KILL.toSeconds());
            silent.toHandle().destroyForcibly();
        });
    }

    @Override
    public void maintain(TopicTable topic) {
        running().writer.maintain(topic);
    }

    @Override
    public boolean isErasureDue(TopicTable topic) {
        return running().writer.isErasureDue(topic);
    }

    @Override
    public IndexStatus index(TopicTable topic, IndexAction action) {
        return running().writer.index(topic, action);
    }

    private synchronized Child running() {
        Child known = child;
        return known == null || known.calls.hasEnded() ? start() : known;
    }

    private Child start() {
        Process process = BackgroundJvm.start(WriterMain.class, !isIsolated);
        writerHost.heartbeat();
        PipeCalls calls = new PipeCalls(NAME, process.getInputStream(), process.getOutputStream());
        Child started = new Child(process, calls, calls.remote(WriterCalls.OfWriter.class));
        child = started;
        Threads.newThread("freshet-table-pipe", () -> serve(started)).start();
        try {
            if (isClosed) {
                throw new FreshetException(ErrorKind.UNAVAILABLE, "The broker is shutting down");
            }
            started.writer.open(
                    BackgroundJvm.systemProperties(),
                    host.warehouse(),
                    host.storage(),
                    host.walStores(),
                    (isIsolated ? host.scratch().resolve("isolated") : host.scratch()).toString(),
                    host.writerSlots(),
                    host.writerCpuPercent(),
                    host.erasureDeadline().toMillis(),
                    host.external().orElse(null));
        } catch (RuntimeException e) {
            child = null;
            end(process);
            throw e;
        }
        LOG.info("{} started with PID {}", NAME, process.pid());
        return started;
    }

    private void serve(Child served) {
        try {
            served.calls.serve(WriterCalls.OfServer.class, writerHost);
        } finally {
            end(served.process);
        }
        int code = served.process.onExit().join().exitValue();
        if (!isClosed && !ORDERLY_EXITS.contains(code)) {
            LOG.warn(
                    "{} exited with code {}; a new process will resume from the last commits. Code 3 "
                            + "means that it needs more heap (KAFKA_HEAP_OPTS), and code 137 can mean that the "
                            + "machine is out of memory",
                    NAME,
                    code);
        }
    }

    /** A round that begins just now fails, and is made again. */
    private void endIfIdle() {
        Child known = child;
        if (known != null && !hasTables.getAsBoolean()) {
            known.process.toHandle().destroy();
        }
    }

    /** By its handle, which leaves the pipes open for its last lines. */
    private static void end(Process process) {
        process.toHandle().destroy();
        try {
            process.waitFor(EXIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process.toHandle().destroyForcibly();
    }

    @Override
    public void close() {
        isClosed = true;
        idleCheck.cancel();
        silenceCheck.cancel();
        Child known = child;
        if (known != null) {
            end(known.process);
        }
    }
}
