// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.log.MetadataLog;
import io.freshet.metadata.record.FreshetRecord;
import io.freshet.metadata.record.MetadataLogSerde;
import io.freshet.metadata.state.ClusterState;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs commands in rounds while this node is the leader. A round evaluates the queued commands in order against speculative state, appends
 * all their records as one atomic batch, and responds when the batch is applied. The next round then starts from the applied state, so a
 * round costs one flush and nothing has to be rolled back when leadership is lost. Any thread may submit; everything else runs on the
 * metadata thread. A full queue rejects commands with THROTTLED.
 */
public final class CommandQueue {
    private static final Logger LOG = LoggerFactory.getLogger(CommandQueue.class);
    private static final int MAX_QUEUED = 20_000;
    private static final int MAX_PER_ROUND = 1_000;
    private static final int MAX_BYTES_PER_ROUND = 4 << 20;

    /** A small record, such as a trim, can change many rows. Other commands wait while a round is decided and applied. */
    private static final int MAX_ROWS_PER_ROUND = 20_000;

    private static final MetadataLogSerde SERDE = new MetadataLogSerde();

    private final MetadataLog log;
    private final ClusterState state;
    private final Executor metadataThread;
    private final LeadershipProof proof;
    private final Supplier<CompletableFuture<Void>> owned;
    private final ConcurrentLinkedQueue<Pending<?>> queued = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedCount = new AtomicInteger();
    private final AtomicBoolean isRunScheduled = new AtomicBoolean();
    private final Counter commands;
    private final Counter rounds;
    private final EndAnnouncements announcements;
    private final Recipients recipients;

    private List<Pending<?>> round = List.of();
    private long roundEndOffset = -1;
    private volatile int leadingEpoch = -1;
    private volatile boolean isClosed;
    private volatile @Nullable FreshetException stall;

    public CommandQueue(
            MetadataLog log, ClusterState state, Executor metadataThread, Clock clock, MeterRegistry registry) {
        this(log, state, metadataThread, clock, registry, () -> CompletableFuture.completedFuture(null));
    }

    /**
     * @param owned completes when it is sure that no process elsewhere has taken the place of the only voter; called from any thread
     */
    public CommandQueue(
            MetadataLog log,
            ClusterState state,
            Executor metadataThread,
            Clock clock,
            MeterRegistry registry,
            Supplier<CompletableFuture<Void>> owned) {
        this.log = log;
        this.state = state;
        this.metadataThread = metadataThread;
        this.owned = owned;
        this.proof = new LeadershipProof(log, clock, () -> new FreshetException(ErrorKind.UNAVAILABLE, notLeading()));
        this.announcements = new EndAnnouncements(this, clock);
        this.recipients = new Recipients(id -> log.voter(id).isPresent(), announcements);
        this.commands = registry.counter("freshet.metadata.commands");
        this.rounds = registry.counter("freshet.metadata.rounds");
        registry.gauge("freshet.metadata.commands.queued", queuedCount);
    }

    <T> CompletableFuture<T> submit(Command<T> command) {
        Pending<T> pending = new Pending<>(command);
        if (isClosed) {
            pending.fail(stopping());
            return pending.future;
        }
        FreshetException stalled = stall;
        if (stalled != null) {
            pending.fail(stalled);
            return pending.future;
        }
        if (queuedCount.incrementAndGet() > MAX_QUEUED) {
            queuedCount.decrementAndGet();
            pending.fail(new FreshetException(
                    ErrorKind.THROTTLED, MAX_QUEUED + " metadata commands are already queued; retry later"));
            return pending.future;
        }
        enqueue(pending);
        return pending.future;
    }

    private void enqueue(Pending<?> pending) {
        queued.add(pending);
        if (isRunScheduled.compareAndSet(false, true)) {
            try {
                metadataThread.execute(this::runScheduled);
            } catch (RejectedExecutionException e) {
                isRunScheduled.set(false);
                pending.fail(stopping());
            }
        }
    }

    /**
     * Runs a query on the applied state, without waiting for in-flight or stalled appends. Fails with UNAVAILABLE if this node is not the
     * leader.
     */
    <T> CompletableFuture<T> query(Function<ClusterState, CompletableFuture<T>> request) {
        CompletableFuture<T> response = new CompletableFuture<>();
        try {
            metadataThread.execute(() -> {
                try {
                    if (leadingEpoch < 0) {
                        throw new FreshetException(ErrorKind.UNAVAILABLE, notLeading());
                    }
                    request.apply(state).whenComplete((value, error) -> {
                        if (error == null) {
                            response.complete(value);
                        } else {
                            response.completeExceptionally(FreshetException.unwrap(error));
                        }
                    });
                } catch (RuntimeException e) {
                    response.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            response.completeExceptionally(stopping());
        }
        return response;
    }

    /** The applied state, to be read on the calling thread. Throws UNAVAILABLE unless this node leads. */
    ClusterState leadingState() {
        if (isClosed) {
            throw stopping();
        }
        if (leadingEpoch < 0) {
            throw new FreshetException(ErrorKind.UNAVAILABLE, notLeading());
        }
        return state;
    }

    /**
     * Completes when this node is known to have been the leader at or after {@code sinceNs} (monotonic clock, not in the future). Completes
     * immediately if a record that it appended since then is committed, and otherwise appends a no-op record and waits for the commit.
     * Fails with UNAVAILABLE if another node is the leader. A single voter can always commit, so it instead verifies that no other node was
     * restored in its place, if brokers depend on that. May be called from any thread.
     */
    CompletableFuture<Void> provenSince(long sinceNs) {
        if (!log.hasOtherVoters() || stall != null) { // only a lone voter's log stalls
            return dependOnLeases() ? owned.get() : CompletableFuture.completedFuture(null);
        }
        return proof.await(sinceNs);
    }

    /** Notices commits that the metadata thread has not applied yet. From any thread. */
    void advanceProof() {
        proof.advance();
    }

    /**
     * A broker whose WALs are all in the object store is stopped by fences in the store. An express WAL also needs the lease, because a
     * store can lose its fence.
     */
    private boolean dependOnLeases() {
        List<String> shared = List.of(WalLanes.S3);
        return !state.manifests().members().stream()
                .allMatch(member -> member.walLanes().equals(shared));
    }

    /** Announces end offsets to broker-only nodes; a few times a second, on the metadata thread. */
    public void tick() {
        if (isLeading() && recipients.areNeeded(state.image())) {
            announcements.tick(state);
        }
    }

    /** Lowers the rate of those announcements, so that a small test has stale end offsets. On the metadata thread. */
    public void limitAnnouncements(int endsPerSecond) {
        announcements.limit(endsPerSecond);
    }

    int nodeId() {
        return log.nodeId();
    }

    /** Whether this node leads, as far as commands go; on the metadata thread. */
    boolean isLeading() {
        return leadingEpoch >= 0;
    }

    /** On the metadata thread. */
    public void onLeaderChange(LeaderAndEpoch leader) {
        boolean isLeading = leader.isLeader(log.nodeId());
        if (leadingEpoch >= 0 && (!isLeading || leader.epoch() != leadingEpoch)) {
            failRound(new FreshetException(
                    ErrorKind.INDETERMINATE,
                    "Lost leadership in quorum epoch " + leadingEpoch
                            + " before the outcome was known; check whether the change was applied"));
        }
        announcements.onLeaderChange();
        leadingEpoch = isLeading ? leader.epoch() : -1;
        proof.onLeaderChange(leadingEpoch);
        runRounds();
    }

    /** On the metadata thread: everything up to {@code offset} is applied. */
    public void onApplied(long offset) {
        proof.advance();
        if (!round.isEmpty() && offset >= roundEndOffset) {
            List<Pending<?>> done = round;
            round = List.of();
            done.forEach(Pending::respond);
        }
        runRounds();
    }

    /**
     * Rejects commands with {@code reason} until {@link #resume()}. Commands that are already appended keep waiting. Called on the metadata
     * thread.
     */
    public void stall(FreshetException reason) {
        stall = reason;
        failQueued(reason);
    }

    /** Takes commands again. */
    public void resume() {
        stall = null;
    }

    /** Rejects all further commands. May be called from any thread. */
    public void reject() {
        isClosed = true;
    }

    /** Fails what is waiting; on the metadata thread, or after it has stopped. */
    public void close() {
        reject();
        failRound(new FreshetException(
                ErrorKind.INDETERMINATE,
                "This node stopped before the outcome was known; check whether the change was applied"));
        failQueued(stopping());
        proof.onLeaderChange(-1);
    }

    private static FreshetException stopping() {
        return new FreshetException(ErrorKind.UNAVAILABLE, "This metadata node is shutting down; use another node");
    }

    private void runScheduled() {
        isRunScheduled.set(false);
        runRounds();
    }

    private void runRounds() {
        if (leadingEpoch < 0) {
            failQueued(new FreshetException(ErrorKind.UNAVAILABLE, notLeading()));
            return;
        }
        if (state.image().features().metadataVersion().isEmpty()) {
            return; // a new cluster's first records are in flight; queued commands run after them
        }
        while (round.isEmpty() && !queued.isEmpty()) {
            runRound();
        }
    }

    /** The active controller, if this node knows it. */
    OptionalInt leaderId() {
        return log.leaderAndEpoch().leaderId();
    }

    Executor metadataThread() {
        return metadataThread;
    }

    private String notLeading() {
        LeaderAndEpoch leader = log.leaderAndEpoch();
        return leader.leaderId().isPresent()
                ? "Node " + log.nodeId() + " is not the active controller; send the command to node "
                        + leader.leaderId().getAsInt()
                : "The metadata quorum currently has no leader; retry";
    }

    private void runRound() {
        List<Pending<?>> taken = new ArrayList<>();
        List<ApiMessageAndVersion> records = new ArrayList<>();
        int bytes = 0;
        Speculation speculation = state.speculate();
        List<ApiMessageAndVersion> notReplayed = List.of(); // the last command's: only a further one would see them
        while (taken.size() < MAX_PER_ROUND) {
            Pending<?> next = queued.peek();
            if (next == null) {
                break;
            }
            speculation.replay(notReplayed);
            notReplayed = List.of();
            if (speculation.manifests().changeCount() >= MAX_ROWS_PER_ROUND) {
                break;
            }
            if (!next.decide(speculation, recipients)) {
                takeHead();
                continue;
            }
            bytes += next.sizeBytes();
            if (bytes > MAX_BYTES_PER_ROUND && !records.isEmpty()) {
                break; // decided again in the next round
            }
            takeHead();
            taken.add(next);
            next.offset = records.size() + next.records.size() - 1L;
            records.addAll(next.records);
            notReplayed = next.records;
        }
        commands.increment(taken.size());
        write(taken, records);
    }

    private void takeHead() {
        if (queued.poll() != null) {
            queuedCount.decrementAndGet();
        }
    }

    private void write(List<Pending<?>> taken, List<ApiMessageAndVersion> records) {
        if (records.isEmpty()) {
            taken.forEach(Pending::respond);
            return;
        }
        rounds.increment();
        round = taken;
        try {
            roundEndOffset = proof.append(records);
            long baseOffset = roundEndOffset - records.size() + 1;
            taken.forEach(pending -> pending.offset = pending.records.isEmpty() ? -1 : baseOffset + pending.offset);
            log.flush();
        } catch (FreshetException e) {
            failRound(e);
        }
    }

    private void failRound(FreshetException error) {
        List<Pending<?>> failed = round;
        round = List.of();
        failed.forEach(pending -> pending.fail(error));
    }

    private void failQueued(FreshetException error) {
        for (Pending<?> next = queued.poll(); next != null; next = queued.poll()) {
            queuedCount.decrementAndGet();
            next.fail(error);
        }
    }

    private static final class Pending<T> {
        private final Command<T> command;
        private final CompletableFuture<T> future = new CompletableFuture<>();
        private java.util.function.@Nullable LongFunction<T> response;
        private List<ApiMessageAndVersion> records = List.of();
        private long offset = -1;

        private Pending(Command<T> command) {
            this.command = command;
        }

        /** Returns false if the command failed and has already been completed. */
        private boolean decide(Speculation speculation, Recipients recipients) {
            try {
                Command.Decision<T> decision = command.decide(speculation);
                requireAllowed(speculation.image(), decision.records());
                records = recipients.addTo(speculation, decision.records());
                response = decision.response();
                return true;
            } catch (RuntimeException e) {
                if (!(e instanceof ApiException) && FreshetException.of(e).kind() == ErrorKind.INTERNAL) {
                    LOG.error("A metadata command failed unexpectedly", e);
                }
                future.completeExceptionally(e);
                return false;
            }
        }

        /**
         * Records that older nodes cannot read are written only after all nodes are upgraded and the operator has raised the feature level.
         */
        private static void requireAllowed(MetadataImage image, List<ApiMessageAndVersion> records) {
            for (ApiMessageAndVersion entry : records) {
                if (entry.message() instanceof FreshetRecord own
                        && own.requiredLevel() > FreshetVersion.of(image)
                        && !raises(records, own.requiredLevel())) {
                    FreshetVersion.require(image, own.requiredLevel(), "The requested operation");
                }
            }
        }

        private static boolean raises(List<ApiMessageAndVersion> records, int level) {
            return records.stream()
                    .anyMatch(entry -> entry.message() instanceof FeatureLevelRecord feature
                            && feature.name().equals(FreshetVersion.FEATURE_NAME)
                            && feature.featureLevel() >= level);
        }

        private int sizeBytes() {
            ObjectSerializationCache cache = new ObjectSerializationCache();
            return records.stream()
                    .mapToInt(entry -> SERDE.recordSize(entry, cache))
                    .sum();
        }

        private void respond() {
            future.complete(java.util.Objects.requireNonNull(response).apply(offset));
        }

        private void fail(FreshetException error) {
            future.completeExceptionally(error);
        }
    }
}
