// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.health;

import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.health.Problem;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.metadata.QuorumContact;
import io.freshet.metadata.QuorumNode;
import io.freshet.server.lifecycle.NodeRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.raft.QuorumConfig;
import org.jspecify.annotations.Nullable;

/**
 * Reports whether a controller is in contact with the quorum's leader and has applied what the leader committed. Both may be out of date for
 * a grace period, which covers an ordinary election. A controller that joins automatically must also be a voter, because a rolling update stops the next
 * voter as soon as this one is ready. Thread-safe; never blocks.
 */
public final class QuorumWatch {
    public static final String ADVICE = "Start the voters that are not running, and check the network to the others";
    public static final Problem NO_LEADER = Problem.unready(
            "quorum",
            "no contact with a leader of the metadata quorum; check that a majority of the voters is running and reachable",
            ADVICE);
    static final Problem BEHIND = Problem.unready(
            "behind",
            "catching up with the metadata quorum's leader",
            "If this lasts, check the node's disk and network");
    static final Problem JOINING = Problem.unready(
            "joining",
            "joining the metadata quorum: this controller is not yet a voter; do not stop another voter until it is",
            "If this lasts, check the node's log");
    private static final long PERIOD_MS = 250;

    private final Supplier<Optional<QuorumContact>> contact;
    private final LongSupplier appliedOffset;
    private final BooleanSupplier isJoining;
    private final Clock clock;
    private final long graceNs;

    /** The newest contact so far. */
    private @Nullable QuorumContact last;

    /** The contact whose high watermark this node has yet to apply. */
    private @Nullable QuorumContact target;

    /** The newest contact whose high watermark this node has applied. */
    private @Nullable QuorumContact reached;

    QuorumWatch(
            Supplier<Optional<QuorumContact>> contact,
            LongSupplier appliedOffset,
            BooleanSupplier isJoining,
            Clock clock,
            Duration grace) {
        this.contact = contact;
        this.appliedOffset = appliedOffset;
        this.isJoining = isJoining;
        this.clock = clock;
        this.graceNs = grace.toNanos();
    }

    public static QuorumWatch start(QuorumNode node, ServerConfig config, NodeRuntime runtime, OpenedParts opened) {
        Clock clock = runtime.clock();
        // Without auto-join, an observer is ready: its operator may wait for that before adding it.
        boolean autoJoins = config.kafka().getBoolean(QuorumConfig.QUORUM_AUTO_JOIN_ENABLE_CONFIG);
        QuorumWatch watch = new QuorumWatch(
                () -> node.contact(clock.nanoTime()),
                node.state()::appliedOffset,
                () -> autoJoins && !node.isCommittedVoter(),
                clock,
                electionTime(config).multipliedBy(2));
        opened.add("quorum watch", runtime.scheduler().scheduleRepeatedly(PERIOD_MS, watch::update)::cancel);
        return watch;
    }

    /** The time in which voters notice that their leader is gone and elect another one. */
    public static Duration electionTime(ServerConfig config) {
        return Duration.ofMillis((long) config.kafka().getInt(QuorumConfig.QUORUM_FETCH_TIMEOUT_MS_CONFIG)
                + config.kafka().getInt(QuorumConfig.QUORUM_ELECTION_TIMEOUT_MS_CONFIG));
    }

    synchronized void update() {
        QuorumContact newest = contact.get().orElse(null);
        if (newest != null && (last == null || newest.atNs() - last.atNs() >= 0)) {
            last = newest;
        }
        long appliedEnd = appliedOffset.getAsLong() + 1;
        if (last != null && appliedEnd >= last.highWatermark()) {
            reached = last;
            target = null;
        } else if (target != null && appliedEnd >= target.highWatermark()) {
            reached = target;
            target = last;
        } else if (target == null || target.highWatermark() == Long.MAX_VALUE) {
            target = last;
        }
    }

    public synchronized List<Problem> problems() {
        update();
        if (isRecent(reached)) {
            return isJoining.getAsBoolean() ? List.of(JOINING) : List.of();
        }
        return List.of(isRecent(last) ? BEHIND : NO_LEADER);
    }

    private boolean isRecent(@Nullable QuorumContact one) {
        return one != null && clock.nanoTime() - one.atNs() <= graceNs;
    }
}
