// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.balance.BalanceDescription;
import io.freshet.metadata.balance.BalancePlan;
import io.freshet.metadata.balance.BalancePlanner;
import io.freshet.metadata.balance.BalanceSettings;
import io.freshet.metadata.balance.Load;
import io.freshet.metadata.balance.LoadReport;
import io.freshet.metadata.balance.PlannedMove;
import io.freshet.metadata.control.BalanceView.Gathered;
import io.freshet.metadata.control.ClusterLoads.PartitionKey;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.state.ClusterState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicDelta;
import org.apache.kafka.image.TopicsDelta;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.PartitionRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Balances broker load: collects load reports, plans every few seconds, and creates pending reassignments. Only the reassignments are
 * stored in the log, so a new controller waits until all serving brokers have reported or a timeout expires. The state is confined to the
 * metadata thread. Planning runs on an executor because it can be slow.
 */
public final class Balancer {
    private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);
    private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(5);

    /** For so long a broker that does not report holds all moves back; then the others go on without it. */
    private static final long WAIT_FOR_REPORTS_NS = TimeUnit.SECONDS.toNanos(30);

    /**
     * The default {@code request.timeout.ms}. A Java producer that learns of a failover while it waits for a silent broker sends nothing to
     * the new leaders until then, not even for their other partitions. A move would make it refresh its metadata.
     */
    private static final long WAIT_AFTER_FAILURE_NS = TimeUnit.SECONDS.toNanos(30);

    private final int nodeId;
    private final CommandQueue queue;
    private final CommandInputs inputs;
    private final Clock clock;
    private final Executor planner;
    private final ClusterLoads loads;
    private final BalanceMoves moves;
    private final EmptiedBrokers emptied = new EmptiedBrokers();
    private final AtomicBoolean isPlanning = new AtomicBoolean();

    /** Since when each broker that serves has not reported. */
    private final Map<Integer, Long> silentSinceNs = new HashMap<>();

    /** When each broker was fenced without a controlled shutdown, until it returns. */
    private final Map<Integer, Long> failedAtNs = new HashMap<>();

    private boolean isLeading;
    private long checkedAtNs;

    /** @param planner makes plans */
    Balancer(int nodeId, CommandQueue queue, CommandInputs inputs, Executor planner) {
        this.nodeId = nodeId;
        this.queue = queue;
        this.inputs = inputs;
        this.clock = inputs.clock();
        this.planner = planner;
        this.loads = new ClusterLoads(clock);
        this.moves = new BalanceMoves(clock);
        this.checkedAtNs = clock.nanoTime();
    }

    /** This node leads now, or does not. */
    public void onLeaderChange() {
        isLeading = queue.isLeading();
        loads.clear();
        moves.clear();
        emptied.clear();
        silentSinceNs.clear();
        failedAtNs.clear();
        checkedAtNs = clock.nanoTime();
    }

    /** The state has changed: partitions that are new or have a new leader rest. */
    public void onApplied(MetadataDelta delta) {
        if (isLeading && delta.clusterDelta() != null) {
            noteFailures(delta);
        }
        TopicsDelta topics = delta.topicsDelta();
        if (!isLeading || topics == null) {
            return;
        }
        for (TopicDelta topic : topics.changedTopics().values()) {
            topic.partitionChanges().forEach((id, partition) -> {
                PartitionRegistration before = topic.image().partitions().get(id);
                if (before == null) {
                    moves.noteCreated(new PartitionKey(topic.id(), id));
                } else if (before.leader != partition.leader) {
                    moves.noteMoved(new PartitionKey(topic.id(), id));
                }
                emptied.noteReplicas(before == null ? List.of() : LeaderMoves.boxed(before.replicas), partition);
            });
        }
    }

    private void noteFailures(MetadataDelta delta) {
        delta.clusterDelta().changedBrokers().forEach((id, changed) -> {
            BrokerRegistration before = delta.image().cluster().broker(id);
            if (changed.filter(BrokerRegistration::fenced).isEmpty()) {
                failedAtNs.remove(id);
            } else if (before != null && !before.fenced() && !before.inControlledShutdown()) {
                failedAtNs.put(id, clock.nanoTime());
            }
        });
    }

    /** An operator requests these reassignments. */
    void onReassignments(MetadataImage image, AlterPartitionReassignmentsRequestData request) {
        emptied.noteRequest(image, request);
    }

    /** Looks whether something should move, every few seconds however often it is called. */
    public void tick(ClusterState state) {
        if (!isLeading || !ControllerMaintenance.isCluster(state) || clock.nanoTime() - checkedAtNs < PERIOD_NS) {
            return;
        }
        checkedAtNs = clock.nanoTime();
        BalanceView view = view(state);
        boolean isEnabled = view.settings().isEnabled();
        if (moves.isAnyStuck(view.pendingReassignments(), !isEnabled)) {
            queue.submit(now -> Decision.of(moves.takeBack(now, !isEnabled), true));
        }
        int allowed = allowed(view);
        if (!isEnabled || allowed == 0 || !holds(state).isEmpty() || !isPlanning.compareAndSet(false, true)) {
            return;
        }
        try {
            planner.execute(() -> plan(view, allowed));
        } catch (RejectedExecutionException e) {
            isPlanning.set(false);
        }
    }

    private void plan(BalanceView view, int allowed) {
        BalancePlan plan;
        try {
            if (!view.isUneven()) {
                isPlanning.set(false);
                return;
            }
            plan = BalancePlanner.plan(
                    view.gather().cluster(view), view.settings().tolerance(), allowed);
        } catch (RuntimeException e) {
            isPlanning.set(false);
            LOG.error("Failed to compute a balancing plan", e);
            return;
        }
        if (plan.moves().isEmpty()) {
            isPlanning.set(false);
            return;
        }
        PlannedMove first = plan.moves().get(0);
        LOG.info(
                "Balancing is moving {} partitions, starting with {}-{} from broker {} to {}: {}",
                plan.moves().size(),
                first.topic(),
                first.partition(),
                first.fromBrokerId(),
                first.toBrokerId(),
                first.reason());
        queue.submit(now -> Decision.of(moves.begin(now, plan.moves()), true)).whenComplete((done, error) -> {
            isPlanning.set(false);
            if (error != null) {
                LOG.warn("Balancing failed to request its partition moves: {}", error.getMessage());
            }
        });
    }

    private BalanceView view(ClusterState state) {
        Map<Integer, BrokerEligibility> standings = BrokerEligibility.of(state.speculate());
        Set<Integer> silent = noteSilent(state, standings);
        Map<Integer, Load> rests = new HashMap<>();
        standings.keySet().forEach(id -> rests.put(id, loads.rest(id)));
        return new BalanceView(
                state.image(),
                settings(state),
                standings,
                state.manifests().pendingReassignments(),
                loads.partitions(),
                rests,
                loads.nonIdempotentTopics(),
                silent,
                emptied.in(state.image()),
                moves.resting(),
                moves.begunCount());
    }

    private BalanceSettings settings(ClusterState state) {
        return BalanceSettings.of(
                state.image().configs().configMapForResource(new ConfigResource(ConfigResource.Type.BROKER, "")),
                inputs.staticConfig());
    }

    private Set<Integer> noteSilent(ClusterState state, Map<Integer, BrokerEligibility> standings) {
        Set<Integer> silent = new HashSet<>();
        for (BrokerEligibility broker : standings.values()) {
            BrokerRegistration known = state.image().cluster().broker(broker.brokerId());
            if (known != null && broker.isServing() && !loads.hasReport(known.id(), known.epoch())) {
                silent.add(known.id());
                silentSinceNs.putIfAbsent(known.id(), clock.nanoTime());
            }
        }
        silentSinceNs.keySet().retainAll(silent);
        return silent;
    }

    /** The transient reasons why no partitions are moved now. */
    private List<String> holds(ClusterState state) {
        List<String> holds = new ArrayList<>();
        List<Integer> silent = recent(silentSinceNs, WAIT_FOR_REPORTS_NS);
        if (!silent.isEmpty()) {
            holds.add("No partitions are moved until brokers " + silent
                    + " have reported their load, which takes a few seconds");
        }
        List<Integer> failed = recent(failedAtNs, WAIT_AFTER_FAILURE_NS);
        if (!failed.isEmpty()) {
            holds.add("No partitions are moved for 30 seconds after the failure of brokers " + failed);
        }
        // Without the object store, a partition that moves loses its cached records, and its coordinator cannot load.
        if (state.catalog().isAnyStaged()) {
            holds.add("No partitions are moved until the object store has received the staged objects");
        }
        return holds;
    }

    private List<Integer> recent(Map<Integer, Long> sinceNs, long durationNs) {
        long nowNs = clock.nanoTime();
        return sinceNs.entrySet().stream()
                .filter(entry -> nowNs - entry.getValue() < durationNs)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static int allowed(BalanceView view) {
        return Math.max(0, view.settings().movesPerMinute() - view.begun());
    }

    /** From any thread. */
    CompletableFuture<Void> report(LoadReport report) {
        return queue.query(state -> {
            StreamCommands.requireBrokerEpoch(state.image(), report.brokerId(), report.brokerEpoch());
            loads.take(report, key -> isLed(state, key, report.brokerId()));
            moves.noteWrites(report);
            return CompletableFuture.completedFuture(null);
        });
    }

    private static boolean isLed(ClusterState state, PartitionKey key, int brokerId) {
        var topic = state.image().topics().getTopic(key.topicId());
        var partition = topic == null ? null : topic.partitions().get(key.partition());
        return partition == null || partition.leader == brokerId;
    }

    /** From any thread. */
    CompletableFuture<BalanceDescription> describe() {
        return queue.query(state -> {
            BalanceView view = view(state);
            List<String> holds = holds(state);
            try {
                return CompletableFuture.supplyAsync(() -> description(view, holds), planner);
            } catch (RejectedExecutionException e) {
                throw new FreshetException(
                        ErrorKind.UNAVAILABLE,
                        "The controller is shutting down or is computing too many plans; retry",
                        e);
            }
        });
    }

    private BalanceDescription description(BalanceView view, List<String> holds) {
        Gathered gathered = view.gather();
        BalancePlan plan =
                BalancePlanner.plan(gathered.cluster(view), view.settings().tolerance(), BalanceDescription.MAX_MOVES);
        int allowed = view.settings().isEnabled() && holds.isEmpty() ? allowed(view) : 0;
        return new BalanceDescription(
                nodeId,
                view.settings(),
                gathered.brokers(view),
                plan.mean(),
                plan.meanPartitions(),
                plan.moves(),
                plan.isComplete(),
                Math.min(allowed, plan.moves().size()),
                view.begun(),
                gathered.inProgress.subList(0, Math.min(gathered.inProgress.size(), BalanceDescription.MAX_MOVES)),
                gathered.excluded,
                gathered.resting,
                notes(view, plan, holds, gathered));
    }

    private static List<String> notes(BalanceView view, BalancePlan plan, List<String> holds, Gathered gathered) {
        List<String> notes = new ArrayList<>();
        if (!view.settings().isEnabled()) {
            notes.add("Balancing is paused (" + BalanceSettings.ENABLED + "=false): no partitions are moved");
        }
        notes.addAll(holds);
        if (plan.loads().size() < 2) {
            notes.add("Fewer than two brokers participate in balancing: no partitions can be moved");
        }
        int allowed = allowed(view);
        if (plan.moves().size() > allowed) {
            notes.add("The limit of " + view.settings().movesPerMinute() + " moves per minute ("
                    + BalanceSettings.MOVES_PER_MINUTE + ") allows " + allowed + " of them to start now");
        }
        if (!gathered.inProgress.isEmpty()) {
            notes.add("Moves are in progress; their partitions are counted on the target brokers");
        }
        if (gathered.withHome > 0) {
            notes.add("Partitions that one zone writes stay in that zone (" + gathered.withHome
                    + " now), so a zone with more of them has a higher mean than the others");
        }
        if (!view.nonIdempotentTopics().isEmpty()) {
            notes.add("Topics that are written without idempotence ("
                    + view.nonIdempotentTopics().size()
                    + " now) are not moved for their load, because a move can lose or reorder their records;"
                    + " set enable.idempotence=true in their producers");
        }
        if (plan.moves().isEmpty() && plan.leftOver().isEmpty() && plan.loads().size() > 1) {
            notes.add("All participating brokers are close enough to the mean: no moves are needed");
        }
        plan.leftOver().forEach(left -> notes.add(left.substring(0, 1).toUpperCase(Locale.ROOT) + left.substring(1)));
        return notes;
    }
}
