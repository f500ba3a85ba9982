// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import io.freshet.broker.config.ExpressKeys;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.broker.health.Problem;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalPlacement;
import io.freshet.metadata.DefaultWal;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's WAL settings, combined with the default of its cluster.
 *
 * @param notice present if the broker falls back to another WAL than that default, or ignores a key
 */
public record WalSelection(ServerConfig config, Optional<Problem> notice) {
    private static final Logger LOG = LoggerFactory.getLogger(WalSelection.class);
    private static final String SECURE_LISTENER = "Secure the controller listener";

    private record Obstacle(String why, String remedy) {}

    /** @throws FreshetException INVALID if the configuration asks for a replicated WAL that the cluster cannot have */
    public static WalSelection resolve(ServerConfig config, Optional<DefaultWal> recorded, int voters) {
        // While a voter is replaced, the quorum has two.
        boolean hasVoters = voters >= WalPlacement.EXPRESS_QUORUM;
        if (config.wal().isReplicated() && !hasVoters) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The replicated WAL needs three voters, but the quorum has one voter. Use wal.lanes=s3 and wal.lane=s3 until you have"
                            + " added two voters. For the express WAL, set " + ExpressKeys.URIS
                            + " to three comma-separated URIs.");
        }
        exposure(config)
                .filter(why -> config.wal().isReplicated())
                .ifPresent(why -> LOG.warn("The replicated WAL exposes records, because {}. {}", why, SECURE_LISTENER));
        if (config.values().containsKey(WalKeys.WAL_LANE)) {
            return new WalSelection(config, Optional.empty());
        }
        WalSelection selection = recorded.isEmpty()
                ? new WalSelection(config.withDefaultLane(config.wal().defaultLane()), Optional.empty())
                : withDefault(config, recorded.get(), hasVoters);
        selection.notice.ifPresent(notice -> LOG.warn("{}. {}", notice.what(), notice.advice()));
        return selection;
    }

    /** Whether the broker offers its disk to the replicated WAL. */
    public boolean offersReplica(Optional<DefaultWal> recorded) {
        Boolean configured = config.kafka().getBoolean(WalKeys.WAL_REPLICA_ENABLE);
        if (configured != null) {
            return configured;
        }
        return config.wal().uris().express().isEmpty()
                && recorded.filter(wal -> !wal.yieldsToOtherKeys())
                        .filter(wal -> config.wal().isReplicated() || wal.lane().equals(WalKeys.EXPRESS))
                        .isPresent();
    }

    private static WalSelection withDefault(ServerConfig config, DefaultWal recorded, boolean hasVoters) {
        String lane = recorded.lane();
        List<String> keys = WalKeys.overriding(recorded, config.values());
        Optional<Obstacle> obstacle = lane.equals(WalKeys.EXPRESS) ? obstacle(config, hasVoters) : Optional.empty();
        if (!keys.isEmpty()
                && recorded.yieldsToOtherKeys()
                && config.wal().defaultLane().equals(WalKeys.BLOCK)) {
            String why = "it sets " + String.join(" and ", keys) + " in a cluster that release 0.5.0 created";
            String selection =
                    settings(config, lane.equals(WalKeys.S3) ? List.of(lane) : List.of(lane, WalKeys.S3), lane);
            String remedy = obstacle.map(found -> found.remedy + ", then set ").orElse("Set ") + selection;
            return fallback(config.withDefaultLane(WalKeys.BLOCK), lane, why, remedy);
        }
        List<String> lanes = config.wal().lanes();
        if (!keys.isEmpty() && lanes.size() == 1) {
            return new WalSelection(config, Optional.empty());
        }
        if (!keys.isEmpty() && !lanes.contains(lane)) {
            // Never the block WAL, which is not replicated.
            String other = lanes.contains(WalKeys.S3) ? WalKeys.S3 : WalKeys.EXPRESS;
            return fallback(
                    config.withDefaultLane(other),
                    lane,
                    "its wal.lanes omits " + config.wal().setting(lane),
                    "Add it to that list");
        }
        if (obstacle.isPresent() && lanes.contains(WalKeys.S3)) {
            return fallback(config.withDefaultLane(WalKeys.S3), lane, obstacle.get().why, obstacle.get().remedy);
        }
        ServerConfig resolved = config.withDefaultLane(lane);
        return new WalSelection(resolved, keys.isEmpty() ? ignoredKeys(resolved) : Optional.empty());
    }

    /** What keeps a broker from using the replicated WAL. */
    private static Optional<Obstacle> obstacle(ServerConfig config, boolean hasVoters) {
        if (!config.wal().uris().express().isEmpty()) {
            return Optional.empty();
        }
        return hasVoters
                ? exposure(config).map(why -> new Obstacle(why, SECURE_LISTENER))
                : Optional.of(new Obstacle("the quorum had one voter when the broker started", "Add the other voters"));
    }

    /** Both keys, because {@code wal.lane} alone may contradict the broker's {@code wal.lanes}, or add a block WAL. */
    private static String settings(ServerConfig config, List<String> lanes, String lane) {
        List<String> listed = lanes.stream().map(config.wal()::setting).toList();
        return "wal.lanes=" + String.join(",", listed) + " and wal.lane="
                + config.wal().setting(lane);
    }

    private static WalSelection fallback(ServerConfig config, String recorded, String why, String remedy) {
        String lane = config.wal().defaultLane();
        String what = "Broker " + config.nodeId() + " uses the " + config.wal().describe(lane) + " instead of the "
                + config.wal().describe(recorded) + ", the cluster's default, because " + why;
        String advice =
                remedy + ", and restart the broker. To keep the " + config.wal().describe(lane) + ", set "
                        + settings(config, config.wal().lanes(), lane);
        return new WalSelection(config, Optional.of(Problem.note("wal_selection", config.nodeId(), what, advice)));
    }

    private static Optional<Problem> ignoredKeys(ServerConfig config) {
        List<String> keys = WalKeys.set(config.values(), FreshetKeys.WAL_PATH, WalKeys.WAL_TAKEOVER_PATH);
        String lane = WalKeys.BLOCK;
        if (keys.isEmpty() && !config.wal().runs(WalKeys.EXPRESS)) {
            keys = WalKeys.set(config.values(), ExpressKeys.URIS);
            lane = WalKeys.EXPRESS;
        }
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        String what = "Broker " + config.nodeId() + " uses the "
                + config.wal().describe(config.wal().defaultLane()) + ", so it ignores " + String.join(" and ", keys)
                + ", which only the " + config.wal().describe(lane) + " uses";
        String advice = "Remove " + (keys.size() == 1 ? "the key" : "the keys") + ", or set wal.lane=" + lane
                + ". See docs/get-started/choosing-a-wal.md#configuration";
        return Optional.of(Problem.note("wal_selection", config.nodeId(), what, advice));
    }

    /** Kafka replicates records on the inter-broker listener, so operators may have secured only that one. */
    private static Optional<String> exposure(ServerConfig config) {
        SecurityProtocol brokers = config.brokerPeers().protocol();
        SecurityProtocol voters = config.controllerPeers().protocol();
        return strength(voters) < strength(brokers)
                ? Optional.of("the controller listener, which carries replicated records, uses " + voters
                        + " although the inter-broker listener uses " + brokers)
                : Optional.empty();
    }

    private static int strength(SecurityProtocol protocol) {
        return switch (protocol) {
            case PLAINTEXT -> 0;
            case SASL_PLAINTEXT -> 1;
            case SSL, SASL_SSL -> 2;
        };
    }
}
