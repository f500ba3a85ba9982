// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import io.freshet.common.runtime.Scheduler.Cancellable;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.jspecify.annotations.Nullable;

/**
 * Sends an urgent command that has no response yet to the other voters in turn, because one of them may now be the leader or know it. A
 * frozen or partitioned leader does not respond, and an observer's Raft client waits for seconds before it tries other nodes. Thread-safe.
 */
final class LeaderProbe {
    /** How long the leader has, which usually takes a few ms. */
    private static final long AFTER_MS = 250;

    private static final long AGAIN_AFTER_MS = 100;

    private final CommandHost host;
    private final CommandRouting routing;
    private final ByteBuffer command;
    private final Consumer<ByteBuffer> listener;
    private int lastQueried;
    private @Nullable Cancellable timer;
    private boolean isStopped;

    /**
     * @param command the encoded command
     * @param listener receives each response
     */
    LeaderProbe(CommandHost host, CommandRouting routing, ByteBuffer command, Consumer<ByteBuffer> listener) {
        this.host = host;
        this.routing = routing;
        this.command = command;
        this.listener = listener;
        this.lastQueried = host.nodeId();
    }

    void start() {
        queryAfter(AFTER_MS);
    }

    synchronized void stop() {
        isStopped = true;
        if (timer != null) {
            timer.cancel();
        }
    }

    private synchronized void queryAfter(long ms) {
        if (!isStopped) {
            timer = routing.scheduler().schedule(ms, this::query);
        }
    }

    private void query() {
        next().ifPresent(voter -> routing.ownedChannel()
                .send(voter, command.duplicate(), routing.limits().responseMs())
                .whenComplete((response, error) -> {
                    if (error == null) {
                        listener.accept(response);
                    }
                }));
        queryAfter(AGAIN_AFTER_MS);
    }

    /** The voter after the one that was asked last, but for this node and the one that it takes for the leader. */
    private synchronized Optional<Node> next() {
        TreeSet<Integer> others = new TreeSet<>(host.voterIds());
        LeaderAndEpoch leader = host.leader();
        others.remove(host.nodeId());
        leader.leaderId().ifPresent(others::remove);
        if (isStopped || others.isEmpty()) {
            return Optional.empty();
        }
        Integer higher = others.higher(lastQueried);
        lastQueried = higher == null ? others.first() : higher;
        return host.voter(lastQueried);
    }
}
