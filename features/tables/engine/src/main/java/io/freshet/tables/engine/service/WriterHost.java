// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.service;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryService;
import io.freshet.tables.api.CatalogStore;
import io.freshet.tables.api.TableHost;
import io.freshet.tables.api.TopicTable;
import io.freshet.tables.engine.CommitListener;
import io.freshet.tables.engine.CommitReport;
import io.freshet.tables.engine.Stage;
import io.freshet.tables.engine.index.IndexProgress;
import io.freshet.tables.engine.process.CounterRelay;
import io.freshet.tables.engine.split.WriteResult;
import io.freshet.tables.engine.split.WriteTask;
import io.freshet.tables.engine.split.Writers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** Handles the calls that the table writer process makes to the server. Thread-safe. */
final class WriterHost implements WriterCalls.OfServer {
    /** One that the server does not wait for any longer. */
    private static final Round ABANDONED =
            new Round(Writers.NONE, () -> true, commit -> {}, new CopyOnWriteArrayList<>());

    private final TableHost host;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, Round> rounds = new ConcurrentHashMap<>();

    private volatile long heartbeatNanos;

    private record Round(
            Writers writers, BooleanSupplier isStopped, CommitListener listener, List<Writers.Writer> assigned) {}

    WriterHost(TableHost host) {
        this.host = host;
    }

    /** Runs {@code round} with the number by which the process reaches the other arguments. */
    <T> T during(Writers writers, BooleanSupplier isStopped, CommitListener listener, LongFunction<T> round) {
        long number = numbers.incrementAndGet();
        rounds.put(number, new Round(writers, isStopped, listener, new CopyOnWriteArrayList<>()));
        try {
            return round.apply(number);
        } finally {
            rounds.remove(number);
        }
    }

    private Round find(long round) {
        return rounds.getOrDefault(round, ABANDONED);
    }

    @Override
    public Map<String, String> entries(String prefix) {
        return host.catalog().entries(prefix);
    }

    @Override
    public boolean swap(List<CatalogStore.Change> changes) {
        return host.catalog().swap(changes);
    }

    @Override
    public boolean isWanted(TopicTable topic) {
        return host.isWanted().test(topic);
    }

    @Override
    public Map<String, Object> clients() {
        Map<String, Object> settings = new HashMap<>(host.clients().get());
        settings.replaceAll((name, value) -> plain(value));
        return settings;
    }

    @Override
    public RegistryService.Response readRegistry(String topic, String target, long timeoutMs) {
        return host.registry().apply(topic).get(target, timeoutMs);
    }

    /** As Kafka's clients take it after its way through JSON. */
    private static Object plain(Object value) {
        if (value instanceof Password secret) {
            return secret.value();
        }
        if (value instanceof Class<?> type) {
            return type.getName();
        }
        return value instanceof List<?> ? value : value.toString();
    }

    @Override
    public boolean isStopped(long round) {
        return find(round).isStopped.getAsBoolean();
    }

    @Override
    public void committed(long round, CommitReport commit) {
        find(round).listener.committed(commit);
    }

    @Override
    public void added(long round, int files, @Nullable Long oldestTimestampMs) {
        find(round)
                .listener
                .added(files, oldestTimestampMs == null ? OptionalLong.empty() : OptionalLong.of(oldestTimestampMs));
    }

    @Override
    public void indexing(long round, IndexProgress progress) {
        find(round).listener.indexing(progress);
    }

    @Override
    public void deadLetters(long round, long count) {
        find(round).listener.deadLetters(count);
    }

    @Override
    public void erasureBlocked(long round, boolean isBlocked) {
        find(round).listener.erasureBlocked(isBlocked);
    }

    @Override
    public void conflicted(long round) {
        find(round).listener.conflicted();
    }

    @Override
    public void entered(long round, Stage stage) {
        find(round).listener.entered(stage);
    }

    @Override
    public List<WriterCalls.Share> assignWriters(long round, Map<Integer, Long> backlog) {
        Round found = find(round);
        found.assigned.clear();
        found.assigned.addAll(found.writers.assign(backlog));
        return found.assigned.stream()
                .map(writer -> new WriterCalls.Share(writer.partitions(), writer.idSuffix()))
                .toList();
    }

    private Writers.Writer writer(long round, int index) {
        List<Writers.Writer> assigned = find(round).assigned;
        if (index >= assigned.size()) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, "The broker has ended this round");
        }
        return assigned.get(index);
    }

    @Override
    public void startWriter(long round, int index, WriteTask task) {
        writer(round, index).start(task);
    }

    @Override
    public Set<Integer> endedWriters(long round) {
        List<Writers.Writer> assigned = find(round).assigned;
        return IntStream.range(0, assigned.size())
                .filter(index -> hasEnded(assigned.get(index)))
                .boxed()
                .collect(Collectors.toSet());
    }

    private static boolean hasEnded(Writers.Writer writer) {
        try {
            return writer.poll().isPresent();
        } catch (FreshetException thrownAgainByWriterResult) {
            return true;
        }
    }

    @Override
    public @Nullable WriteResult writerResult(long round, int index) {
        return writer(round, index).poll().orElse(null);
    }

    @Override
    public void finishWriter(long round, int index) {
        writer(round, index).finish();
    }

    @Override
    public void cancelWriter(long round, int index) {
        writer(round, index).cancel();
    }

    @Override
    public void droppedWriter(long round, int index, String reason) {
        find(round).writers.dropped(writer(round, index), reason);
    }

    @Override
    public void deferSolo(long round) {
        find(round).writers.deferSolo();
    }

    @Override
    public void worked(long round, long offsets, int writers, long writingNanos, long committingNanos) {
        Duration writing = Duration.ofNanos(writingNanos);
        find(round).writers.committed(new Writers.Work(offsets, writers, writing, Duration.ofNanos(committingNanos)));
    }

    @Override
    public void heartbeat() {
        heartbeatNanos = host.clock().nanoTime();
    }

    Duration sinceHeartbeat() {
        return Duration.ofNanos(host.clock().nanoTime() - heartbeatNanos);
    }

    @Override
    public void count(List<CounterRelay.Increase> increases) {
        increases.forEach(increase -> increase.addTo(host.meters()));
    }
}
