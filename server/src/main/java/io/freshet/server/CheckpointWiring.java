// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.runtime.OpenedParts;
import io.freshet.common.runtime.Threads;
import io.freshet.metadata.QuorumNode;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.quorum.QuorumMetadata;
import io.freshet.storage.checkpoint.CheckpointHolder;
import io.freshet.storage.checkpoint.LocalCheckpoints;
import io.freshet.wal.replica.ReplicaDirectory;
import java.time.Duration;
import java.util.concurrent.ExecutorService;

/** The copies of checkpoints that a node keeps for any broker, beside its WAL replica. */
final class CheckpointWiring {
    private static final int MAX_QUEUED_REQUESTS = 256;

    private CheckpointWiring() {}

    static CheckpointHolder start(ServerConfig config, NodeRuntime runtime, QuorumNode node, OpenedParts opened) {
        ExecutorService thread = Threads.pool("freshet-checkpoint-copies", 1, MAX_QUEUED_REQUESTS);
        LocalCheckpoints holder = opened.add(
                "checkpoint copies",
                new LocalCheckpoints(
                        new ReplicaDirectory(config.replicaDirectory().resolveSibling("state-" + config.nodeId())),
                        new QuorumMetadata(node),
                        thread,
                        runtime.clock(),
                        runtime.randomness()));
        opened.add("checkpoint copies thread", () -> Threads.stop(thread, Duration.ofSeconds(5)));
        opened.add(
                "checkpoint copies sweep",
                runtime.scheduler().scheduleRepeatedly(LocalCheckpoints.SWEEP_MS, holder::sweep)::cancel);
        return holder;
    }
}
