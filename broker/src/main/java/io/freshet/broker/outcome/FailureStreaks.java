// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.outcome;

import io.freshet.broker.config.Secrets;
import io.freshet.broker.partition.LastFailure;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/** The operations that have failed on the server's side and not succeeded since. Thread-safe. */
final class FailureStreaks {
    /** Longer than a move, a failover or an election takes. */
    private static final long LASTING_NS = TimeUnit.SECONDS.toNanos(30);
    /** Longer than clients wait between retries. */
    private static final long RETENTION_NS = TimeUnit.SECONDS.toNanos(40);

    private static final int MIN_FAILURES = 3;
    private static final int MAX_STREAKS = 10_000;
    private static final int MAX_CAUSE_CHARS = 500;

    /** The retriable errors that a client causes itself. */
    private static final Set<Errors> OF_CLIENTS = EnumSet.of(
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.INCONSISTENT_TOPIC_ID,
            Errors.FENCED_LEADER_EPOCH,
            Errors.UNKNOWN_LEADER_EPOCH,
            Errors.FETCH_SESSION_ID_NOT_FOUND,
            Errors.INVALID_FETCH_SESSION_EPOCH,
            Errors.FETCH_SESSION_TOPIC_ID_ERROR,
            Errors.SHARE_SESSION_NOT_FOUND,
            Errors.INVALID_SHARE_SESSION_EPOCH,
            Errors.SHARE_SESSION_LIMIT_REACHED,
            Errors.THROTTLING_QUOTA_EXCEEDED,
            Errors.UNSTABLE_OFFSET_COMMIT);

    private final int nodeId;
    private final Supplier<MetadataImage> image;
    private final Function<TopicPartition, Optional<LastFailure>> lastFailures;
    private final Clock clock;
    private final Map<Operation, Streak> streaks = new ConcurrentHashMap<>();

    private record Streak(
            long firstNs,
            long lastNs,
            long failures,
            int leaderEpoch,
            Errors code,
            @Nullable Throwable cause) {
        boolean isLasting() {
            return failures >= MIN_FAILURES && lastNs - firstNs >= LASTING_NS;
        }

        /** The brief failures of several moves do not add up. */
        Streak then(Streak next) {
            return next.leaderEpoch != leaderEpoch && !isLasting()
                    ? next
                    : new Streak(firstNs, next.lastNs, failures + 1, next.leaderEpoch, next.code, next.cause);
        }
    }

    FailureStreaks(
            int nodeId,
            Supplier<MetadataImage> image,
            Function<TopicPartition, Optional<LastFailure>> lastFailures,
            Clock clock) {
        this.nodeId = nodeId;
        this.image = image;
        this.lastFailures = lastFailures;
        this.clock = clock;
    }

    MetadataImage image() {
        return image.get();
    }

    /** Whether there is any reason to {@link #record} this outcome. */
    boolean wants(Errors code) {
        return code != Errors.NONE || !streaks.isEmpty();
    }

    /** A client's own mistake neither extends nor ends a streak. */
    void record(Operation operation, Errors code, @Nullable Throwable failure) {
        Throwable cause = failure == null ? null : FreshetException.unwrap(failure);
        if (code == Errors.NONE) {
            streaks.remove(operation);
            streaks.remove(operation.ofAnyClient());
        } else if (isOfServer(operation, code, cause)) {
            extend(operation, clock.nanoTime(), code, cause);
        }
    }

    void hangs(Operation operation, long dueNs) {
        extend(operation, dueNs, Errors.NONE, null);
    }

    private boolean isOfServer(Operation operation, Errors code, @Nullable Throwable cause) {
        if (cause instanceof FreshetException known) {
            return known.kind() != ErrorKind.INVALID || operation.offset() != Operation.NO_OFFSET;
        }
        return switch (code) {
            case NOT_LEADER_OR_FOLLOWER, NOT_COORDINATOR -> {
                PartitionRegistration partition = registration(operation.partition());
                yield partition != null && partition.leader == nodeId;
            }
            case CORRUPT_MESSAGE -> operation.api() != ApiKeys.PRODUCE;
            case UNKNOWN_SERVER_ERROR -> true;
            default -> code.exception() instanceof RetriableException && !OF_CLIENTS.contains(code);
        };
    }

    private void extend(Operation operation, long sinceNs, Errors code, @Nullable Throwable cause) {
        if (!exists(operation)) {
            return;
        }
        PartitionRegistration partition = registration(operation.partition());
        Streak failure =
                new Streak(sinceNs, clock.nanoTime(), 1, partition == null ? -1 : partition.leaderEpoch, code, cause);
        extend(operation.ofAnyClient(), failure);
        if (operation.scope() != 0) {
            extend(operation, failure);
        }
    }

    private void extend(Operation operation, Streak failure) {
        if (streaks.size() < MAX_STREAKS || streaks.containsKey(operation)) {
            streaks.merge(operation, failure, Streak::then);
        }
    }

    private boolean exists(Operation operation) {
        return operation.isOfCoordinator()
                || operation.partition().equals(Operation.UNATTRIBUTED)
                || registration(operation.partition()) != null;
    }

    private @Nullable PartitionRegistration registration(TopicPartition id) {
        TopicImage topic = image().topics().getTopic(id.topic());
        return topic == null ? null : topic.partitions().get(id.partition());
    }

    /** Removes the streaks that nobody has extended, and describes the most recent lasting one of each partition. */
    List<FailingPartition> sweep() {
        long nowNs = clock.nanoTime();
        streaks.entrySet().removeIf(entry -> nowNs - entry.getValue().lastNs > RETENTION_NS || !exists(entry.getKey()));
        Map<TopicPartition, FailingPartition> failing =
                new TreeMap<>(Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition));
        streaks.entrySet().stream()
                .filter(entry -> entry.getValue().isLasting())
                .sorted(Comparator.comparingLong(entry -> nowNs - entry.getValue().lastNs))
                .forEach(entry -> failing.computeIfAbsent(
                        entry.getKey().partition(),
                        id -> new FailingPartition(
                                id.topic(), id.partition(), describe(entry.getKey(), entry.getValue()))));
        return List.copyOf(failing.values());
    }

    private String describe(Operation operation, Streak streak) {
        String text = operation.describe() + " have failed on broker " + nodeId + " for "
                + TimeUnit.NANOSECONDS.toSeconds(streak.lastNs - streak.firstNs) + " s: ";
        if (streak.cause == null) {
            text += streak.code == Errors.NONE ? "they do not complete" : streak.code.name();
        } else if (streak.cause instanceof ApiException) {
            text += describe(streak.cause);
        } else {
            return text + describe(streak.cause);
        }
        return text
                + lastFailures
                        .apply(operation.partition())
                        .map(last -> ". The partition's last error was "
                                + TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - last.atNs()) + " s ago: "
                                + describe(FreshetException.unwrap(last.cause())))
                        .orElse("");
    }

    private static String describe(Throwable cause) {
        boolean isExpected = cause instanceof FreshetException || cause instanceof ApiException;
        String text = Secrets.redact(isExpected ? String.valueOf(cause.getMessage()) : cause.toString());
        return text.substring(0, Math.min(text.length() - (text.endsWith(".") ? 1 : 0), MAX_CAUSE_CHARS));
    }
}
