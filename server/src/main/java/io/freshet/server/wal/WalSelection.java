// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import io.freshet.broker.config.ExpressKeys;
import io.freshet.broker.config.ServerConfig;
import io.freshet.broker.config.WalKeys;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalPlacement;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Combines a broker's WAL settings with the default of its cluster. */
public final class WalSelection {
    private static final Logger LOG = LoggerFactory.getLogger(WalSelection.class);

    private WalSelection() {}

    /** @throws FreshetException INVALID if the configuration asks for a replicated WAL that the cluster cannot have */
    public static ServerConfig resolve(ServerConfig config, Optional<String> clusterDefault, int voters) {
        // While a voter is replaced, the quorum has two.
        boolean hasVoters = voters >= WalPlacement.EXPRESS_QUORUM;
        if (config.wal().isReplicated() && !hasVoters) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The express WAL needs exactly three stores, but " + ExpressKeys.URIS
                            + " is empty and the quorum has one voter. Set it to three comma-separated URIs, or use wal.lanes=s3 and"
                            + " wal.lane=s3 until you have added two voters.");
        }
        if (clusterDefault.isEmpty() || WalKeys.selectsWal(config.values())) {
            exposure(config)
                    .filter(why -> config.wal().isReplicated())
                    .ifPresent(why -> LOG.warn("The replicated WAL exposes records, because {}", why));
            return config;
        }
        Optional<String> obstacle =
                hasVoters ? exposure(config) : Optional.of("the quorum has one voter. Add the other voters");
        if (clusterDefault.get().equals(WalKeys.EXPRESS) && obstacle.isPresent()) {
            LOG.warn(
                    "Using the slower S3 WAL instead of the replicated WAL, because {}, and then restart this broker",
                    obstacle.get());
            return config.withDefaultLane(WalKeys.S3);
        }
        return config.withDefaultLane(clusterDefault.get());
    }

    /** Kafka replicates records on the inter-broker listener, so operators may have secured only that one. */
    private static Optional<String> exposure(ServerConfig config) {
        SecurityProtocol brokers = config.brokerPeers().protocol();
        SecurityProtocol voters = config.controllerPeers().protocol();
        return strength(voters) < strength(brokers)
                ? Optional.of("the controller listener, which carries its records, uses " + voters
                        + " although the inter-broker listener uses " + brokers + ". Secure the controller listener")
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
