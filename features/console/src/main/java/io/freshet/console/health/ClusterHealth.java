// SPDX-License-Identifier: Apache-2.0
package io.freshet.console.health;

import io.freshet.broker.feature.BrokerStatus;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.broker.health.NodeReport;
import io.freshet.broker.health.Problem;
import io.freshet.broker.peers.PeerRequest;
import io.freshet.broker.peers.Peers.Responses;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.common.runtime.Waiting;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the problems of the whole cluster, on any broker. The active broker with the lowest ID also does so periodically, for the
 * metric that the alerts use and for the events. Without a quorum, a dead broker stays active in the metadata, so all brokers do.
 * Thread-safe.
 */
public final class ClusterHealth implements AutoCloseable {
    static final String PROBLEM_KEY = "problem/";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterHealth.class);
    private static final String REQUEST = "health";
    private static final long CHECK_INTERVAL_MS = 15_000;
    private static final long STORE_INTERVAL_MS = 2_000;
    private static final long CONTROLLER_TIMEOUT_MS = 7_000;
    private static final long RUNNING_TIMEOUT_MS = 2_000;
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(2);

    private final FeatureContext context;
    private final Executor executor;
    private final EventLog events;
    private final BrokerChecks broker;
    private final ClusterChecks cluster;
    private final RackChecks racks;
    private final BrokerStatus status;
    private final String backupUrl;
    private final MultiGauge gauge;
    private final List<Cancellable> timers;
    private final AtomicBoolean isStoring = new AtomicBoolean();
    private @Nullable CompletableFuture<List<Problem>> latest;
    private volatile long finishedAtNs;

    /** The response of one broker. */
    record Report(List<Problem> problems) {}

    /** @param executor may block for a few seconds */
    public ClusterHealth(FeatureContext context, BrokerStatus status, Executor executor) {
        this.context = context;
        this.executor = executor;
        this.events = new EventLog(context.metadata());
        this.broker = new BrokerChecks(context, status);
        this.cluster = new ClusterChecks(
                context.metadata(), status, events, context.services().clock());
        this.racks = new RackChecks(() -> RackChecks.Layout.of(
                context.storage().walStores().replicas().nodes(),
                context.metadata().manifests().wals()));
        this.status = status;
        this.backupUrl = context.config().kafka().getString(BackupCheck.URL_CONFIG);
        this.gauge = MultiGauge.builder("freshet.health.problem")
                .register(context.services().meters());
        int id = context.config().nodeId();
        events.add(new Event(context.services().clock().wallMs(), id, "good", "Broker " + id + " started", null, ""));
        var metadata = context.metadata();
        metadata.addListener(new MetadataEvents(
                events::add, topic -> metadata.undo().originalName(topic).isPresent()));
        context.endpoints()
                .peerRequests()
                .add(
                        REQUEST,
                        request -> CompletableFuture.supplyAsync(broker::problems, executor)
                                .thenCompose(found -> found.thenApply(Report::new)));
        Departures departures = new Departures(context, status.departure(), events);
        departures.listen();
        this.timers = List.of(
                every(CHECK_INTERVAL_MS, this::watch),
                every(StoreErrors.SAMPLE_INTERVAL_MS, broker::sampleStore),
                every(STORE_INTERVAL_MS, this::storeEvents),
                every(STORE_INTERVAL_MS, departures::announce));
    }

    private Cancellable every(long intervalMs, Runnable task) {
        return context.services()
                .scheduler()
                .scheduleRepeatedly(intervalMs, unlessRejected(() -> executor.execute(unlessRejected(task))));
    }

    /** A running task submits further tasks, so it can be rejected too. */
    private static Runnable unlessRejected(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RejectedExecutionException e) {
                LOG.debug("Skipping a health check because the broker is busy or stopping", e);
            }
        };
    }

    public EventLog events() {
        return events;
    }

    /** The problems, the worst first. Completes within seconds, and the result is at most 2 seconds old. */
    public synchronized CompletableFuture<List<Problem>> problems() {
        Clock clock = context.services().clock();
        if (latest == null || (latest.isDone() && clock.nanoTime() - finishedAtNs > FRESH_NS)) {
            latest = CompletableFuture.supplyAsync(this::check, executor)
                    .thenCompose(found -> found)
                    .whenComplete((found, error) -> finishedAtNs = clock.nanoTime());
        }
        return latest.copy();
    }

    /** The number of partitions of each leader. */
    public static Map<Integer, Integer> led(MetadataImage image) {
        Map<Integer, Integer> led = new HashMap<>();
        for (TopicImage topic : image.topics().topicsById().values()) {
            topic.partitions().values().forEach(partition -> led.merge(partition.leader, 1, Integer::sum));
        }
        return led;
    }

    private CompletableFuture<List<Problem>> check() {
        Map<Integer, Integer> led = led(context.metadata().image());
        CompletableFuture<Map<Integer, NodeReport>> controllers =
                status.voters().get();
        List<CompletableFuture<List<Problem>>> parts = List.of(
                running(controllers).thenApplyAsync(running -> cluster.brokers(led, running), executor),
                CompletableFuture.completedFuture(cluster.tables()),
                CompletableFuture.completedFuture(status.health().problemsOfCluster()),
                ofController(cluster.quorum(controllers)),
                controllers.thenApply(ClusterChecks::ofNodes),
                controllers.thenApplyAsync(
                        reports -> racks.replicas(
                                cluster.racks(reports),
                                context.services().clock().nanoTime()),
                        executor),
                ofController(cluster.mirror(context.services().scheduler())),
                ofController(cluster.balance(led)),
                context.cluster()
                        .peers()
                        .queryAll(PeerRequest.about(REQUEST), Report.class)
                        .thenApply(ClusterHealth::ofBrokers),
                backupUrl.isEmpty()
                        ? CompletableFuture.completedFuture(List.of())
                        : CompletableFuture.supplyAsync(() -> BackupCheck.problems(backupUrl), executor));
        return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> parts.stream()
                        .flatMap(part -> part.getNow(List.of()).stream())
                        .distinct()
                        .sorted(Comparator.comparing(Problem::level))
                        .toList())
                .thenApply(DiskShortages::withoutUselessAdvice)
                .thenApply(StoreAdvice::reconcile);
    }

    /** A broker that is starting or rejoining is fenced, like one that is down. */
    private CompletableFuture<IntPredicate> running(CompletableFuture<Map<Integer, NodeReport>> voters) {
        CompletableFuture<Set<Integer>> following =
                new QuorumStatus(status.quorum()).running().exceptionally(error -> Set.of());
        Cancellable timeout =
                context.services().scheduler().schedule(RUNNING_TIMEOUT_MS, () -> following.complete(Set.of()));
        return following.thenCombine(voters, (ids, reports) -> {
            timeout.cancel();
            return id -> id == context.config().nodeId() || ids.contains(id) || reports.containsKey(id);
        });
    }

    /** A check without a result must not count as passed. */
    private CompletableFuture<List<Problem>> ofController(CompletableFuture<List<Problem>> check) {
        CompletableFuture<List<Problem>> result = check.exceptionally(error -> List.of(ClusterChecks.noLeader()));
        Cancellable timeout = context.services()
                .scheduler()
                .schedule(CONTROLLER_TIMEOUT_MS, () -> result.complete(List.of(ClusterChecks.noLeader())));
        return result.whenComplete((found, error) -> timeout.cancel());
    }

    private static List<Problem> ofBrokers(Responses<Report> responses) {
        List<Problem> problems = new ArrayList<>();
        responses.byBroker().values().forEach(report -> problems.addAll(report.problems));
        responses
                .silent()
                .forEach((id, why) -> problems.add(Problem.note(
                        "broker_silent",
                        id,
                        "Broker " + id + " did not report its status: " + why,
                        "Check the broker's log")));
        return problems;
    }

    private void watch() {
        broker.sample();
        racks.sample(context.services().clock().nanoTime());
        boolean isWatcher = context.metadata().image().cluster().brokers().values().stream()
                .noneMatch(other ->
                        !other.fenced() && other.id() < context.config().nodeId());
        if (!isWatcher && !broker.hasComplaints()) {
            gauge.register(List.of());
            return;
        }
        problems()
                .thenAcceptAsync(
                        found -> {
                            if (isWatcher || found.contains(ClusterChecks.noLeader())) {
                                publish(found);
                            } else {
                                gauge.register(List.of());
                            }
                        },
                        executor)
                .exceptionally(error -> {
                    LOG.debug("Failed to check the health of the cluster", error);
                    return null;
                });
    }

    /** The events say which problems were open, because another broker may have seen them begin. */
    private void publish(List<Problem> problems) {
        Map<String, Problem> present = new LinkedHashMap<>();
        problems.forEach(problem -> present.putIfAbsent(PROBLEM_KEY + problem.key(), problem));
        gauge.register(problems.stream()
                .map(problem -> Tags.of("check", problem.check(), "subject", problem.subject()))
                .distinct()
                .<MultiGauge.Row<?>>map(tags -> MultiGauge.Row.of(tags, 1))
                .toList());
        Map<String, Event> open = new TreeMap<>();
        events.all().stream()
                .filter(event -> event.key().startsWith(PROBLEM_KEY))
                .forEach(event -> open.putIfAbsent(event.key(), event));
        open.values().removeIf(event -> event.level().equals("good"));
        long nowMs = context.services().clock().wallMs();
        // More problems than the log holds would be recorded again in every round.
        present.entrySet().stream()
                .limit(20)
                .filter(found -> !open.containsKey(found.getKey()))
                .forEach(found -> {
                    Problem problem = found.getValue();
                    events.add(new Event(
                            nowMs,
                            problem.brokerId(),
                            problem.level(),
                            problem.what(),
                            problem.topic(),
                            found.getKey()));
                });
        if (problems.stream()
                .anyMatch(problem -> problem.check().equals("broker_silent")
                        || problem.check().equals("quorum"))) {
            return; // a problem that is absent may only be unreported
        }
        open.keySet().removeAll(present.keySet());
        open.forEach((key, began) ->
                events.add(new Event(nowMs, began.nodeId(), "good", "Resolved: " + began.text(), began.topic(), key)));
    }

    private void storeEvents() {
        context.storage()
                .walStores()
                .replicas()
                .pollEvent()
                .ifPresent(text ->
                        events.add(new Event(context.services().clock().wallMs(), -1, Problem.NOTE, text, null, "")));
        if (isStoring.compareAndSet(false, true)) {
            events.store().whenComplete((done, error) -> isStoring.set(false));
        }
    }

    @Override
    public void close() {
        timers.forEach(Cancellable::cancel);
        Waiting.forAMoment(Duration.ofMillis(500), events.store());
    }
}
