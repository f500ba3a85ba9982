// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim.quorum;

import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.QuorumNode;
import io.freshet.metadata.QuorumNode.QuorumParts;
import io.freshet.metadata.control.CommandInputs;
import io.freshet.metadata.follow.ManifestFollower;
import io.freshet.metadata.log.BrokerOnlyChannel;
import io.freshet.metadata.log.RaftLogSettings;
import io.freshet.metadata.log.RaftMetadataLog;
import io.freshet.metadata.mirror.CommitPath;
import io.freshet.metadata.remote.CommandRouting;
import io.freshet.metadata.state.ManifestCoverage;
import io.freshet.tests.sim.SimProcess;
import io.freshet.tests.sim.SimRandom;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.NetworkChannel;
import org.jspecify.annotations.Nullable;

/** One process: a real metadata node, and a broker on it if the machine is one. */
public final class NodeRun {
    private static final long REQUEST_TIMEOUT_MS = 2_000;
    private static final ManifestFollower.Settings FOLLOWING = new ManifestFollower.Settings(3_000, 20);

    /** So few that end offsets are stale for seconds. */
    private static final int ANNOUNCED_ENDS_PER_SECOND = 1;

    /** So small that most deleted topics leave streams behind. */
    private static final int REMOVAL_STEP_SEGMENTS = 2;

    private final QuorumWorld world;
    private final SimNode node;
    private final SimProcess process;
    private final SimRandom random;
    private final SimThreads threads;
    private final SimRaftEnvironment environment;
    private final QuorumNode quorum;
    private final CompositeMeterRegistry meters = new CompositeMeterRegistry();
    private @Nullable Member broker;

    public NodeRun(QuorumWorld world, SimNode node) {
        this.world = world;
        this.node = node;
        this.process = world.newProcess("node-" + node.id());
        this.random = world.random.fork();
        process.setClockRate(1 + world.swarm.clockDrift * (2 * random.nextDouble() - 1));
        this.threads = new SimThreads(process, random.fork());
        this.environment =
                new SimRaftEnvironment(process, random.fork(), node, world.swarm.cleaning, this::noteLeading);
        RaftLogSettings settings = new RaftLogSettings(
                Path.of("simulated"),
                QuorumWorld.CLUSTER_ID,
                node.directoryId(),
                OptionalInt.of(node.id()),
                node.isVoter(),
                "127.0.0.1",
                SimRaftChannel.FIRST_PORT + node.id(),
                Map.of(),
                world.voterAddresses,
                Map.of());
        NetworkChannel channel = new SimRaftChannel(world, this, REQUEST_TIMEOUT_MS);
        ManifestCoverage coverage = node.tables().coverage();
        RaftMetadataLog log = new RaftMetadataLog(
                settings, process, coverage == null ? channel : new BrokerOnlyChannel(channel), environment);
        CommandInputs inputs = new CommandInputs(
                process,
                random.fork(),
                1,
                (short) 1,
                (resource, values) -> {},
                new KafkaConfigSchema(Map.of(), Map.of()),
                Map.of(),
                REMOVAL_STEP_SEGMENTS);
        this.quorum = new QuorumNode(new QuorumParts(
                QuorumWorld.CLUSTER_ID,
                new WatchedLog(world.sabotage.log(log), batch -> world.ledger.committed(this, batch)),
                node.disk().tables(),
                threads,
                inputs,
                meters,
                world.swarm.snapshotAfterBytes,
                QuorumWorld.SESSION_MS,
                FreshetVersion.SUPPORTED,
                host -> CommitPath.DIRECT,
                Optional.of(new CommandRouting(
                        new SimCommandChannel(world, this), process, process, random.fork(), meters)),
                coverage == null ? Optional.empty() : Optional.of(FOLLOWING)));
        if (coverage != null) { // as when the tables are opened
            coverage.release(quorum.manifests().streamIds(-1, Integer.MAX_VALUE));
        }
        if (world.hasBrokerOnlyNodes) {
            quorum.limitAnnouncements(ANNOUNCED_ENDS_PER_SECOND);
        }
    }

    public int id() {
        return node.id();
    }

    public SimNode node() {
        return node;
    }

    public SimProcess process() {
        return process;
    }

    public SimRandom random() {
        return random;
    }

    public QuorumNode quorum() {
        return quorum;
    }

    public CompositeMeterRegistry meters() {
        return meters;
    }

    @Nullable
    public Member broker() {
        return broker;
    }

    public boolean isReady() {
        return quorum.ready().isDone() && !quorum.ready().isCompletedExceptionally();
    }

    public boolean leads() {
        LeaderAndEpoch leader = environment.client().leaderAndEpoch();
        return leader.isLeader(id());
    }

    /** Whether the voter set that this node knows has that one. */
    boolean knowsVoter(int nodeId) {
        return environment
                .client()
                .voterNode(nodeId, new ListenerName(RaftLogSettings.CONTROLLER_LISTENER))
                .isPresent();
    }

    public void start() {
        quorum.fault().thenAccept(this::failed);
        quorum.addListener((delta, image) -> world.ledger.seen(this, delta, image));
        world.alarms.onStart(this);
        quorum.start();
        if (node.isBroker()) {
            quorum.ready().thenRun(this::join);
        }
    }

    /** A broker of this process registers: the first one, or one after the end of another's session. */
    public void join() {
        if (!process.isDead()) {
            Member joining = new Member(world, this);
            broker = joining;
            joining.start();
        }
    }

    private void failed(Throwable fault) {
        world.counts.add("raft fails");
        world.time.note(process, "fails", 0, 0);
        world.ledger.failed(this, fault);
        process.after(0, "end", () -> {
            node.crash();
            node.startAfter(random.between(100, 3_000));
        });
    }

    /** The process exits voluntarily and is restarted. */
    public void restart() {
        process.after(0, "end", () -> {
            if (node.run() == this) {
                node.stop();
                node.startAfter(random.between(100, 3_000));
            }
        });
    }

    /** After a pause: a node that led acts as leader until it hears otherwise. */
    void goOn() {
        noteLeading();
        process.resume();
    }

    /** Notifies the ledger if this node considers itself the leader. */
    public void noteLeading() {
        LeaderAndEpoch leader = environment.client().leaderAndEpoch();
        if (leader.isLeader(id())) {
            world.ledger.leads(this, leader.epoch());
        }
    }

    /** Asks Raft to resign if it is the leader, and exits when it has done so or after a timeout. */
    public void stopCleanly(Runnable then) {
        environment.client().shutdown(1_000);
        process.after(random.between(50, 1_200), "stop", then);
    }

    public void die() {
        process.die();
        threads.die();
        Member mine = broker;
        if (mine != null) {
            mine.processDied();
            world.alarms.onDeath(mine);
        }
    }
}
