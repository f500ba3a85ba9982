// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.service;

import io.freshet.common.registry.RegistryService;
import io.freshet.common.table.CatalogStore;
import io.freshet.common.table.TableHost;
import io.freshet.common.table.TopicTable;
import io.freshet.table.CommitListener;
import io.freshet.table.CommitReport;
import io.freshet.table.Stage;
import io.freshet.table.process.CounterRelay;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** The server's answers to the process that writes its tables. Safe for use by many threads. */
final class WriterHost implements WriterCalls.OfServer {
    /** One that the server does not wait for any longer. */
    private static final Round ABANDONED = new Round(() -> true, commit -> {});

    private final TableHost host;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, Round> rounds = new ConcurrentHashMap<>();

    private volatile long heartbeatNanos;

    private record Round(BooleanSupplier isStopped, CommitListener listener) {}

    WriterHost(TableHost host) {
        this.host = host;
    }

    /** Runs {@code round} with the number by which the process reaches the other two arguments. */
    void during(BooleanSupplier isStopped, CommitListener listener, LongConsumer round) {
        long number = numbers.incrementAndGet();
        rounds.put(number, new Round(isStopped, listener));
        try {
            round.accept(number);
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
    public void conflicted(long round) {
        find(round).listener.conflicted();
    }

    @Override
    public void entered(long round, Stage stage) {
        find(round).listener.entered(stage);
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
