// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.config.Secrets;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.feature.BrokerStatus;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.health.HealthChecks;
import io.freshet.broker.health.Problem;
import io.freshet.broker.outcome.FailingPartition;
import io.freshet.broker.ownership.StoreOwner;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.metadata.FreshetVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.TopicImage;

/** The problems that only this broker can see. Thread-safe. */
final class BrokerChecks {
    private static final long PROBE_TIMEOUT_MS = 5_000;
    private static final int MAX_LISTED_TOPICS = 5;

    private final FeatureContext context;
    private final HealthChecks registered;
    private final Supplier<List<FailingPartition>> failing;
    private final int id;
    private final MeterChecks meters;
    private final BusiestTopics busiest;
    private final StoreErrors storeErrors;
    private volatile Sample sample = new Sample(Set.of(), 0);

    /**
     * @param closed the partitions that this broker leads and has not opened
     * @param staysClosed how many of them were closed in the previous sample too
     */
    private record Sample(Set<TopicPartition> closed, long staysClosed) {}

    BrokerChecks(FeatureContext context, BrokerStatus status) {
        this.context = context;
        this.registered = status.health();
        this.failing = status.failingPartitions();
        this.id = context.config().nodeId();
        this.meters = new MeterChecks(context.services().meters(), id);
        this.busiest = new BusiestTopics(context.topics().traffic()::all);
        this.storeErrors = new StoreErrors(context.services().meters());
    }

    /** Must be called every {@link StoreErrors#SAMPLE_INTERVAL_MS}. */
    void sampleStore() {
        storeErrors.sample();
    }

    /** Must be called regularly, by one thread. */
    void sample() {
        meters.sample(context.services().clock().wallMs());
        busiest.sample();
        Set<TopicPartition> closed = new HashSet<>();
        for (TopicImage topic : context.metadata().image().topics().topicsById().values()) {
            topic.partitions().forEach((index, partition) -> {
                if (partition.leader == id && !isOpen(new TopicPartition(topic.name(), index))) {
                    closed.add(new TopicPartition(topic.name(), index));
                }
            });
        }
        sample = new Sample(
                closed, closed.stream().filter(sample.closed::contains).count());
    }

    private boolean isOpen(TopicPartition partition) {
        return context.topics().partitions().log(partition).isPresent();
    }

    private Set<String> topicsOnReplicatedWal() {
        return context.topics().partitions().open().stream()
                .filter(partition -> partition.stream().lane().equals(WalKeys.EXPRESS))
                .map(partition -> partition.id().topic())
                .collect(Collectors.toSet());
    }

    boolean hasComplaints() {
        return registered.problemsOfNode().stream()
                .anyMatch(problem -> problem.check().equals(Problem.NODE));
    }

    CompletableFuture<List<Problem>> problems() {
        List<Problem> problems = new ArrayList<>(meters.problems());
        if (meters.isLimitedByDisks()) {
            problems.addAll(busiest.problems(
                    topicsOnReplicatedWal(), context.config().wal().runs(WalKeys.S3)));
        }
        problems.addAll(registered.problemsOfNode());
        problems.addAll(requestProblems(id, failing.get()));
        MetricsExposure.problem(context.config(), context.endpoints().http().requiresAuthentication())
                .ifPresent(problems::add);
        Sample last = sample;
        if (last.staysClosed > 0) {
            problems.add(Problem.bad(
                    "partitions_closed",
                    id,
                    "Broker " + id + " leads " + last.staysClosed + " partitions that it has not opened",
                    "Search its log for \"Failed to open\", which gives the cause"));
        }
        return storeProblem().thenApply(found -> {
            found.ifPresent(problems::add);
            return problems;
        });
    }

    /** Each listed topic is a separate problem, because a user may be allowed to describe only some. */
    static List<Problem> requestProblems(int brokerId, List<FailingPartition> failing) {
        String advice = "Fix the cause, or look for it in the log of broker " + brokerId
                + ". See docs/operations/troubleshooting.md#requests-keep-failing";
        Map<String, List<FailingPartition>> byTopic = failing.stream()
                .collect(Collectors.groupingBy(FailingPartition::topic, TreeMap::new, Collectors.toList()));
        List<Problem> problems = new ArrayList<>();
        byTopic.values().stream().limit(MAX_LISTED_TOPICS).forEach(ofTopic -> {
            FailingPartition last = ofTopic.get(ofTopic.size() - 1);
            long count = ofTopic.stream().filter(one -> one.partition() >= 0).count();
            String what =
                    last.what() + (count > 1 ? ". In total, " + count + " partitions of the topic fail there" : "");
            problems.add(
                    last.topic().isEmpty()
                            ? Problem.bad("requests", brokerId, what, advice)
                            : Problem.bad("requests", last.topic(), what, advice)
                                    .ofTopic());
        });
        if (byTopic.size() > MAX_LISTED_TOPICS) {
            problems.add(Problem.bad(
                    "requests",
                    brokerId,
                    "In total, requests for " + byTopic.size() + " topics keep failing on broker " + brokerId,
                    advice));
        }
        return problems;
    }

    /** Any other WAL of this broker would need the store, or the broker itself, for a takeover. */
    private boolean failsOverWithoutStore() {
        return FreshetVersion.of(context.metadata().image()) >= FreshetVersion.TAGGED_FIELDS
                && context.config().wal().isReplicatedByDefault()
                && context.metadata().manifests().wals().stream()
                        .filter(wal -> wal.brokerId() == id && !wal.isSealed())
                        .allMatch(wal -> wal.placement().isReplicated())
                && context.topics().partitions().open().stream()
                        .allMatch(partition -> partition.stream().lane().equals(WalKeys.EXPRESS));
    }

    /** An idle broker sends no requests that could fail, so this sends one. A node starts without a store, but not on a faulty one. */
    private CompletableFuture<Optional<Problem>> storeProblem() {
        boolean survivesOutage = failsOverWithoutStore();
        CompletableFuture<Optional<Problem>> finding = context.storage()
                .store()
                .stat(StoreOwner.KEY)
                .handle((owner, error) -> {
                    if (error != null) {
                        FreshetException failure = FreshetException.of(error);
                        return storeProblem(
                                "cannot read the object store: " + Secrets.redact(String.valueOf(failure.getMessage())),
                                survivesOutage && failure.kind().isRetriable());
                    } else if (owner.isEmpty()) {
                        return storeProblem(
                                "finds no " + StoreOwner.KEY
                                        + " in the object store, so the store may have been emptied or unmounted",
                                false);
                    }
                    return storeErrors
                            .worst()
                            .flatMap(rate -> storeProblem(
                                    "gets errors for " + Math.round(100 * rate.share())
                                            + "% of one type of object store request",
                                    survivesOutage && !rate.isDenied()));
                });
        Cancellable timeout = context.services()
                .scheduler()
                .schedule(
                        PROBE_TIMEOUT_MS,
                        () -> finding.complete(storeProblem("gets no response from the object store", survivesOutage)));
        return finding.whenComplete((found, error) -> timeout.cancel());
    }

    private Optional<Problem> storeProblem(String finding, boolean mayStop) {
        return Optional.of(StoreAdvice.problem(id, finding, mayStop));
    }
}
