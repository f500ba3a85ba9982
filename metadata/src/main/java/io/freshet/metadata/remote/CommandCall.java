// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Backoff;
import io.freshet.common.runtime.Scheduler.Cancellable;
import io.freshet.metadata.command.CommandType;
import io.freshet.metadata.remote.CommandRouting.Limits;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Node;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.jspecify.annotations.Nullable;

/**
 * An in-flight command to the leader. It is in one phase at a time, and only the thread that ends the phase (by compare-and-set on the
 * phase's identity) continues the call, so a late response, a timer and a leader change never act together. That thread owns all fields
 * unless they are documented otherwise.
 */
final class CommandCall<Q, A> {
    private final RoutedController controller;
    private final CommandHost host;
    private final CommandRouting routing;
    private final CommandType<Q, A> type;
    private final Q request;
    private final boolean isRepeatable;
    private final long withinMs;
    private final long beganNs;
    private final CompletableFuture<A> result = new CompletableFuture<>();
    private final AtomicReference<Phase> phase = new AtomicReference<>(new Running());

    private volatile @Nullable Cancellable deadline;
    private volatile boolean mayBeDone;
    private volatile @Nullable FreshetException lastError;
    private @Nullable ByteBuffer encoded;
    private short version;
    private int pauses;

    CommandCall(
            RoutedController controller, CommandHost host, CommandRouting routing, CommandType<Q, A> type, Q request) {
        this.controller = controller;
        this.host = host;
        this.routing = routing;
        this.type = type;
        this.request = request;
        this.version = type.version();
        this.isRepeatable = type.isRepeatable().test(request);
        Limits limits = routing.limits();
        this.withinMs = type.withinMs() > 0 ? Math.min(type.withinMs(), limits.withinMs()) : limits.withinMs();
        this.beganNs = routing.clock().nanoTime();
    }

    /** Where a call can be. Each instance is used once. */
    private sealed interface Phase {}

    /** Someone works on it now. */
    private static final class Running implements Phase {}

    /** It pauses until a timer or a new leader. */
    private static final class Waiting implements Phase {}

    /** It was given to {@code nodeId}, another node or this one: it may be done at any time. */
    private static final class Sent implements Phase {
        private final int nodeId;

        private Sent(int nodeId) {
            this.nodeId = nodeId;
        }
    }

    CompletableFuture<A> begin() {
        if (type.isUrgent()) {
            scout();
        }
        result.whenComplete((done, error) -> {
            Cancellable timer = deadline;
            if (timer != null) {
                timer.cancel();
            }
            controller.ended(this);
        });
        attempt(Optional.empty());
        return result;
    }

    private void scout() {
        ByteBuffer command = CommandCodec.encode(type, type.version(), host.clusterId(), request);
        LeaderProbe probe = new LeaderProbe(host, routing, command, this::scouted);
        probe.start();
        result.whenComplete((done, error) -> probe.stop());
    }

    /**
     * Handles a response from a voter other than the command's destination. An unusable response is ignored. May be called from any thread.
     */
    private void scouted(ByteBuffer bytes) {
        ControllerResponse response = CommandCodec.response(type.name(), bytes);
        if (response instanceof ControllerResponse.Done done) {
            result.complete(CommandCodec.result(type, done));
        } else if (response instanceof ControllerResponse.NotLeading elsewhere) {
            news(host.leader(), elsewhere).ifPresent(named -> continueAt(named.id(), Optional.of(named)));
        }
    }

    /** Fails at once, if it is not done; what may have been sent is INDETERMINATE. Any thread. */
    void abandon(FreshetException reason) {
        if (mayBeDone || phase.get() instanceof Sent) {
            result.completeExceptionally(unknown(reason));
        } else {
            result.completeExceptionally(reason);
        }
    }

    /** Any thread. */
    void onLeaderChange() {
        continueAt(host.leader().leaderId().orElse(-1), Optional.empty());
    }

    /** Waits no more; leaves the node that it was sent to if that is not {@code leaderId}, and if it may be repeated. */
    private void continueAt(int leaderId, Optional<Node> named) {
        Phase now = phase.get();
        if (now instanceof Waiting && take(now)) {
            attempt(named);
        } else if (now instanceof Sent sent
                && isRepeatable
                && leaderId >= 0
                && leaderId != sent.nodeId
                && take(now)) { // a dead node would never send its response
            mayBeDone = true;
            attempt(named);
        }
    }

    private boolean take(Phase from) {
        return phase.compareAndSet(from, new Running());
    }

    private void resume(Phase from) {
        if (take(from)) {
            attempt(Optional.empty());
        }
    }

    /** @param named a leader that another node has named, newer than what this node knows */
    private void attempt(Optional<Node> named) {
        if (result.isDone()) {
            return;
        }
        LeaderAndEpoch leader = host.leader();
        if (named.isEmpty() && leader.isLeader(host.nodeId())) {
            runHere(leader);
            return;
        }
        Optional<Node> target = named.isPresent() ? named : host.leaderNode();
        if (target.isEmpty() || target.get().id() == host.nodeId()) {
            pause(leader, noLeader(leader));
            return;
        }
        send(leader, target.get());
    }

    private static FreshetException noLeader(LeaderAndEpoch leader) {
        return new FreshetException(
                ErrorKind.UNAVAILABLE,
                leader.leaderId().isPresent()
                        ? "The metadata quorum leader, node "
                                + leader.leaderId().getAsInt() + ", has no known address; retry"
                        : "The metadata quorum currently has no leader; retry");
    }

    private void runHere(LeaderAndEpoch leader) {
        Sent here = new Sent(host.nodeId());
        phase.set(here);
        host.local().submit(type, request).whenComplete((response, error) -> {
            if (error == null) {
                result.complete(response);
            } else if (take(here)) {
                failed(leader, error);
            }
        });
    }

    private void send(LeaderAndEpoch leader, Node target) {
        ByteBuffer command = encoded;
        if (command == null) {
            command = CommandCodec.encode(type, version, host.clusterId(), request);
            encoded = command;
        }
        if (command.remaining() > routing.limits().maxCommandBytes()) {
            result.completeExceptionally(new FreshetException(
                    ErrorKind.INVALID,
                    "Metadata command " + type.name() + " has " + command.remaining()
                            + " bytes, which exceeds the controller's limit of "
                            + routing.limits().maxCommandBytes() + " bytes; split it"));
            return;
        }
        startDeadline();
        controller.countSent();
        Sent sent = new Sent(target.id());
        phase.set(sent);
        long timeoutMs = Math.max(1, Math.min(routing.limits().responseMs(), leftMs()));
        routing.ownedChannel().send(target, command.duplicate(), timeoutMs).whenComplete((bytes, error) -> {
            if (take(sent)) {
                if (error == null) {
                    onResponse(leader, target, bytes);
                } else {
                    failed(leader, error);
                }
            }
        });
    }

    private void onResponse(LeaderAndEpoch leader, Node from, ByteBuffer bytes) {
        try {
            ControllerResponse response = CommandCodec.response(type.name(), bytes);
            if (response instanceof ControllerResponse.Done done) {
                done(done, CommandCodec.result(type, done));
            } else if (response instanceof ControllerResponse.NotLeading elsewhere) {
                notLeading(leader, from, elsewhere);
            } else if (response instanceof ControllerResponse.UnknownCommand unknown) {
                unknown(unknown);
            } else if (response instanceof ControllerResponse.Rejected rejected) {
                result.completeExceptionally(rejected.exception());
            } else if (response instanceof ControllerResponse.Failed failed) {
                failed(leader, failed.exception());
            }
        } catch (FreshetException damaged) {
            failed(
                    leader,
                    new FreshetException(
                            ErrorKind.INDETERMINATE, damaged.getMessage() + "; check whether the change was applied"));
        }
    }

    private void done(ControllerResponse.Done done, A value) {
        if (!type.isLogged()) {
            result.complete(value);
            return;
        }
        mayBeDone = true;
        lastError = new FreshetException(
                ErrorKind.UNAVAILABLE,
                "the command succeeded, but this node has not applied offset " + done.offset() + " yet");
        host.awaitOffset(done.offset()).whenComplete((reached, error) -> {
            if (error == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(unknown(FreshetException.of(error)));
            }
        });
    }

    /** The named leader is asked at once if its epoch is newer than what sent the command there. */
    private void notLeading(LeaderAndEpoch leader, Node from, ControllerResponse.NotLeading elsewhere) {
        FreshetException error = new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Node " + from.id() + " is not the metadata quorum leader; the leader it reports is "
                        + elsewhere.leader().map(node -> "node " + node.id()).orElse("unknown"));
        Optional<Node> named = news(leader, elsewhere).filter(node -> node.id() != from.id());
        if (named.isPresent() && pauses == 0) {
            pauses = 1;
            lastError = error;
            attempt(named);
        } else {
            pause(leader, error);
        }
    }

    /** Another leader than this node knows, of a later epoch or of one whose leader is not known here. */
    private Optional<Node> news(LeaderAndEpoch known, ControllerResponse.NotLeading elsewhere) {
        boolean isLater = elsewhere.epoch() > known.epoch()
                || (elsewhere.epoch() == known.epoch() && known.leaderId().isEmpty());
        // The address in the response is for the sender's listener, which may differ from this node's.
        Optional<Node> news = elsewhere
                .leader()
                .filter(named -> isLater && named.id() != host.nodeId())
                .map(named -> host.voter(named.id()).orElse(named));
        news.ifPresent(named -> host.named(named, elsewhere.epoch()));
        return news;
    }

    private void unknown(ControllerResponse.UnknownCommand response) {
        if (response.newestVersion() >= 0 && response.newestVersion() < version) {
            version = response.newestVersion();
            encoded = null;
            attempt(Optional.empty());
        } else {
            result.completeExceptionally(new FreshetException(ErrorKind.INVALID, response.message()));
        }
    }

    private void failed(LeaderAndEpoch leader, Throwable error) {
        Throwable cause = FreshetException.unwrap(error);
        if (cause instanceof FreshetException known && known.kind() == ErrorKind.UNAVAILABLE) {
            pause(leader, known);
        } else if (cause instanceof FreshetException known && known.kind() == ErrorKind.INDETERMINATE) {
            controller.countLost();
            mayBeDone = true;
            if (isRepeatable) {
                pause(leader, known);
            } else {
                result.completeExceptionally(known);
            }
        } else {
            result.completeExceptionally(cause);
        }
    }

    private void pause(LeaderAndEpoch seen, FreshetException error) {
        lastError = error;
        startDeadline();
        if (result.isDone()) {
            return;
        }
        controller.countRetried();
        Limits limits = routing.limits();
        Backoff backoff = new Backoff(limits.firstPauseMs(), limits.longestPauseMs());
        long pauseMs = Math.max(1, backoff.equalJitterMs(++pauses, routing.randomness()));
        Waiting waiting = new Waiting();
        phase.set(waiting);
        routing.scheduler().schedule(pauseMs, () -> resume(waiting));
        if (!host.leader().equals(seen)) {
            resume(waiting); // it changed meanwhile; no notification will follow
        }
    }

    private long leftMs() {
        return withinMs - TimeUnit.NANOSECONDS.toMillis(routing.clock().nanoTime() - beganNs);
    }

    private void startDeadline() {
        if (deadline == null) {
            deadline = routing.scheduler().schedule(Math.max(0, leftMs()), this::expire);
            if (result.isDone()) {
                deadline.cancel();
            }
        }
    }

    private void expire() {
        FreshetException last = lastError;
        abandon(new FreshetException(
                ErrorKind.UNAVAILABLE,
                "Metadata command " + type.name() + " did not complete within " + withinMs + " ms; retry. Last error: "
                        + (last == null ? "no response" : last.getMessage())));
    }

    private FreshetException unknown(FreshetException cause) {
        return new FreshetException(
                ErrorKind.INDETERMINATE,
                "The outcome of metadata command " + type.name() + " is unknown; check whether the change was applied. "
                        + cause.getMessage(),
                cause);
    }
}
