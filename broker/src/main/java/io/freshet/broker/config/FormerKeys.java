// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.config;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Map;
import java.util.Optional;

/** Keys that files of Kafka 3 have and Kafka 4 does not know any more, and what to do about them. */
final class FormerKeys {
    private static final String NO_ZOOKEEPER =
            "remove it; metadata is stored in the Raft quorum (process.roles, node.id)";
    private static final String ONE_FORMAT = "remove it; only record format v2 is supported";
    private static final String IN_METADATA = "remove it; feature levels are stored in the cluster metadata";
    private static final String NOT_NEEDED = "remove it";

    private static final Map<String, String> ADVICE = Map.ofEntries(
            Map.entry("auto.include.jmx.reporter", NOT_NEEDED),
            Map.entry("broker.id.generation.enable", "remove it and set node.id"),
            Map.entry("control.plane.listener.name", "use controller.listener.names"),
            Map.entry("controlled.shutdown.max.retries", "use controlled.shutdown.timeout.ms"),
            Map.entry("controlled.shutdown.retry.backoff.ms", "use controlled.shutdown.timeout.ms"),
            Map.entry("delegation.token.master.key", "use delegation.token.secret.key"),
            Map.entry("eligible.leader.replicas.enable", IN_METADATA),
            Map.entry("group.coordinator.new.enable", NOT_NEEDED),
            Map.entry("group.coordinator.rebalance.protocols", NOT_NEEDED),
            Map.entry("group.share.enable", IN_METADATA),
            Map.entry("group.share.max.groups", NOT_NEEDED),
            Map.entry("inter.broker.protocol.version", IN_METADATA),
            Map.entry("leader.imbalance.per.broker.percentage", "use balance.tolerance"),
            Map.entry("log.message.downconversion.enable", ONE_FORMAT),
            Map.entry("log.message.format.version", ONE_FORMAT),
            Map.entry(
                    "log.message.timestamp.difference.max.ms",
                    "use log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms"),
            Map.entry("metadata.log.segment.min.bytes", NOT_NEEDED),
            Map.entry("offsets.commit.required.acks", NOT_NEEDED),
            Map.entry("reserved.broker.max.id", NOT_NEEDED));

    private FormerKeys() {}

    /** @throws FreshetException INVALID if {@code values} are of a broker that kept its metadata in ZooKeeper */
    static void requireQuorum(Map<String, String> values) {
        boolean hasRoles = !values.getOrDefault("process.roles", "").isBlank();
        if (!hasRoles && values.containsKey("zookeeper.connect")) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "This configuration is for Kafka with ZooKeeper, but Freshet stores metadata in a Raft quorum."
                            + " Set process.roles, node.id, controller.listener.names and"
                            + " controller.quorum.bootstrap.servers as shown in config/server.properties.");
        }
    }

    /** What to do about {@code key}; empty if it is none of these. */
    static Optional<String> advice(String key) {
        if (key.startsWith("zookeeper.")) {
            return Optional.of(NO_ZOOKEEPER);
        }
        return Optional.ofNullable(key.startsWith("password.encoder.") ? NOT_NEEDED : ADVICE.get(key));
    }
}
