// SPDX-License-Identifier: Apache-2.0
package io.freshet.server;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.FreshetException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;

/** A started node, whatever its roles. */
public interface NodeServer extends AutoCloseable {
    Duration CLOSE_TIMEOUT = Duration.ofSeconds(25);

    /**
     * Starts the roles in {@code process.roles}.
     *
     * @throws FreshetException as {@link BrokerServer#start(ServerConfig)} and {@link ControllerServer#start}
     */
    static NodeServer start(ServerConfig config) {
        return config.quorum().isBroker() ? BrokerServer.start(config) : ControllerServer.start(config);
    }

    /** This node's current view of topics, brokers, users and ACLs. */
    MetadataImage image();

    /** One line for logs. */
    String describe();

    /**
     * Completes with the reason when a part has failed that the node cannot do without: close it and end the process. May
     * never complete.
     */
    CompletableFuture<FreshetException> failure();

    /** After {@link #failure()}, returns whether the node may be restarted in this process because no other process has replaced it. */
    default boolean mayRejoin() {
        return false;
    }

    /**
     * Starts the node again after {@link #close}, if it {@link #mayRejoin}. It may be called repeatedly.
     *
     * @throws FreshetException as {@link #start}, and FENCED if another process has registered with the node's ID meanwhile
     */
    default NodeServer rejoin() {
        throw new IllegalStateException("Only a broker rejoins");
    }

    /** How long a process that is asked to stop waits for {@link #close}. Exiting earlier loses nothing, like a crash. */
    default Duration closeTimeout() {
        return CLOSE_TIMEOUT;
    }

    /** Stops everything; nothing is left running. */
    @Override
    void close();
}
