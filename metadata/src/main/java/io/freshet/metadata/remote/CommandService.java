// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.remote;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.metadata.ClusterController.BrokerHeartbeat;
import io.freshet.metadata.command.CommandType;
import io.freshet.metadata.command.CommandTypes;
import io.freshet.metadata.remote.CommandCodec.Received;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles commands from other nodes, and runs them if this node is the leader. Thread-safe and non-blocking. The listener must authorize
 * the sender first.
 */
public final class CommandService {
    private static final Logger LOG = LoggerFactory.getLogger(CommandService.class);

    private final CommandHost host;
    private final CommandTypes types;
    private final Counter responded;

    public CommandService(CommandHost host, MeterRegistry registry) {
        this(host, CommandTypes.ALL, registry);
    }

    CommandService(CommandHost host, CommandTypes types, MeterRegistry registry) {
        this.host = host;
        this.types = types;
        this.responded = registry.counter("freshet.metadata.remote.answered");
    }

    /**
     * Handles one command; the future never fails. {@code command} is decoded before this returns and may then be reused.
     *
     * @return the encoded response, once the command has failed or is committed and applied on this node
     */
    public CompletableFuture<ByteBuffer> handle(ByteBuffer command) {
        return handle(command, heartbeat -> {});
    }

    /** The same, and calls {@code heartbeats} before it returns if the command is a heartbeat and this node leads. */
    public CompletableFuture<ByteBuffer> handle(ByteBuffer command, Consumer<BrokerHeartbeat> heartbeats) {
        responded.increment();
        try {
            Received received = CommandCodec.command(command);
            if (!received.clusterId().equals(host.clusterId())) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        "A command for cluster " + received.clusterId() + " was sent to node " + host.nodeId()
                                + " of cluster " + host.clusterId()
                                + "; correct controller.quorum.bootstrap.servers on the sender");
            }
            LeaderAndEpoch leader = host.leader();
            if (!leader.isLeader(host.nodeId())) {
                return response(new ControllerResponse.NotLeading(leader.epoch(), host.leaderNode()));
            }
            Optional<CommandType<?, ?>> type = types.find(received.typeId());
            if (type.isEmpty()
                    || received.version() < 0
                    || received.version() > type.get().version()) {
                return response(unknown(received, type));
            }
            return run(type.get(), received, heartbeats);
        } catch (RuntimeException e) {
            return response(failure(e));
        }
    }

    private ControllerResponse unknown(Received received, Optional<CommandType<?, ?>> type) {
        String name = type.map(known -> known.name() + ", number ").orElse("") + received.typeId();
        return new ControllerResponse.UnknownCommand(
                type.map(CommandType::version).orElse((short) -1),
                "Controller node " + host.nodeId() + " does not support version " + received.version()
                        + " of metadata command " + name + " because it runs an older version; upgrade that node");
    }

    private <Q, A> CompletableFuture<ByteBuffer> run(
            CommandType<Q, A> type, Received received, Consumer<BrokerHeartbeat> heartbeats) {
        Q request = CommandCodec.request(type, received);
        CompletableFuture<A> submitted = host.local().submit(type, request);
        if (request instanceof BrokerHeartbeat heartbeat) {
            heartbeats.accept(heartbeat);
        }
        return submitted
                .thenApply(result -> CommandCodec.encodeDone(type, received.version(), host.appliedOffset(), result))
                .exceptionally(e -> CommandCodec.encode(failure(e)));
    }

    private static ControllerResponse failure(Throwable error) {
        ControllerResponse response = ControllerResponse.of(error);
        if (response instanceof ControllerResponse.Failed failed && failed.kind() == ErrorKind.INTERNAL) {
            LOG.error("A metadata command from another node failed unexpectedly", error);
        }
        return response;
    }

    private static CompletableFuture<ByteBuffer> response(ControllerResponse response) {
        return CompletableFuture.completedFuture(CommandCodec.encode(response));
    }
}
