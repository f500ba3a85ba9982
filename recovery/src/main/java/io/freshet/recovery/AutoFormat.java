// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.QuorumSettings;
import io.freshet.broker.config.Secrets;
import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Waiting;
import io.freshet.metadata.MetadataFormat;
import io.freshet.server.UnformattedNode;
import io.freshet.server.admission.ClusterOrigin;
import io.freshet.server.admission.OwnerObject;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Formats a node's metadata directory if it is empty, and waits for as long as that is unsafe. Used once, by one thread. */
public final class AutoFormat {
    private static final Logger LOG = LoggerFactory.getLogger(AutoFormat.class);
    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

    private final ServerConfig config;
    private final Options options;
    private final Path directory;
    private final Clock clock = Clock.system();

    /** Whether voters that have all lost their directories restore the cluster from the metadata mirror. */
    public enum RestoreMode {
        OFF,
        ON,
        /** Also if the mirror lacks the metadata of stored records. */
        ACCEPT_LOSS
    }

    /** @param clusterId empty to generate it for a new cluster, and to accept any existing one */
    public record Options(Optional<String> clusterId, RestoreMode restore) {
        void requireCluster(String actual, String subject) {
            if (clusterId.isPresent() && !clusterId.get().equals(actual)) {
                throw new FreshetException(
                        ErrorKind.INVALID,
                        subject + " belongs to cluster " + actual + ", but CLUSTER_ID is " + clusterId.get()
                                + ". Correct or unset the variable, or give the new cluster its own directories and object store");
            }
        }
    }

    public AutoFormat(ServerConfig config, Options options) {
        this.config = config;
        this.options = options;
        this.directory = config.metadataDirectory();
    }

    /**
     * Returns when the node can start. An unreachable store or quorum is retried without a timeout.
     *
     * @throws FreshetException INVALID if the directory, the store and the options do not belong together
     */
    public void run() {
        if (MetadataFormat.isFormatted(directory)) {
            options.requireCluster(MetadataFormat.clusterId(directory), "The directory " + directory);
        } else if (MetadataFormat.isUsed(directory)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The directory " + directory + " contains a metadata log but no meta.properties. Restore that file,"
                            + " or " + MetadataFormat.MOVE_ASIDE);
        } else if (!config.quorum().isController() && options.clusterId().isPresent()) {
            formatBroker(options.clusterId().get());
        } else {
            formatThroughStore();
        }
        new EmptyDirectory(directory).releaseId();
    }

    private void formatThroughStore() {
        QuorumSettings quorum = config.quorum();
        boolean hasStore =
                !config.values().getOrDefault(FreshetKeys.STORAGE_URI, "").isBlank();
        if (!hasStore && !isWholeCluster()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "--format-if-empty requires storage.uri in a cluster of several nodes. Set it (FRESHET_STORAGE_URI) to"
                            + " the same object store on all brokers and controllers. On a single node, set"
                            + " controller.quorum.bootstrap.servers to localhost and the controller's port");
        }
        try (UnformattedNode node = new UnformattedNode(config)) {
            retry(this::selectRoutes, node);
            try (OpenStore store = OpenStore.open(config.storageUri())) {
                if (quorum.isController()) {
                    retry(new EmptyController(config, options, store, node::findQuorum, clock)::attempt, node);
                } else {
                    retry(() -> attemptAsBroker(store), node);
                }
            }
        }
    }

    private Optional<String> selectRoutes() {
        ClusterOrigin.selectRoutes(config.storageUri());
        return Optional.empty();
    }

    /** A node whose only bootstrap server is another node is not alone. */
    private boolean isWholeCluster() {
        QuorumSettings quorum = config.quorum();
        if (!quorum.isController()
                || !quorum.isBroker()
                || quorum.bootstrapServers().size() > 1
                || quorum.firstVoters().size() > 1) {
            return false;
        }
        if (quorum.firstVoters().size() == 1 || quorum.listeners().isEmpty()) {
            return true;
        }
        InetSocketAddress server = quorum.bootstrapAddresses().get(0);
        boolean isOwnPort = Stream.concat(quorum.listeners().stream(), quorum.advertised().stream())
                .anyMatch(endpoint -> endpoint.port() == server.getPort());
        return isOwnPort && isOwnHost(server.getHostString());
    }

    private boolean isOwnHost(String host) {
        if (config.values().getOrDefault("advertised.listeners", "").contains("://" + host + ":")) {
            return true;
        }
        try {
            InetAddress address = InetAddress.getByName(host);
            return address.isLoopbackAddress()
                    || address.isAnyLocalAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException e) {
            return false; // the name of a container that has not started yet
        }
    }

    private Optional<String> attemptAsBroker(OpenStore store) {
        Optional<String> clusterId = OwnerObject.read(store.writable())
                .clusterId()
                .or(() -> VoterDiscovery.decision(new ObjectMirrorStore(store.writable()), EmptyController.CREATION)
                        .map(VoterDiscovery.Decision::clusterId));
        clusterId.ifPresent(this::formatBroker);
        return clusterId.isPresent()
                ? Optional.empty()
                : Optional.of("Waiting for the controllers to create a cluster in " + store.describe()
                        + "; if they were formatted manually, set CLUSTER_ID");
    }

    private void formatBroker(String clusterId) {
        MetadataFormat.formatObserver(
                directory, clusterId, config.nodeId(), EmptyDirectory.randomId(Randomness.secure()));
        LOG.info("Formatted {} for cluster {}", directory, clusterId);
    }

    private void retry(Supplier<Optional<String>> attempt, UnformattedNode node) {
        String logged = "";
        long loggedNs = 0;
        for (Optional<String> reason = reason(attempt); reason.isPresent(); reason = reason(attempt)) {
            node.report(reason.get());
            if (!reason.get().equals(logged) || clock.nanoTime() - loggedNs > LOG_INTERVAL.toNanos()) {
                logged = reason.get();
                loggedNs = clock.nanoTime();
                LOG.warn("{}", logged);
            }
            Waiting.forAMoment(RETRY_BACKOFF, new CompletableFuture<>());
        }
    }

    private Optional<String> reason(Supplier<Optional<String>> attempt) {
        try {
            return attempt.get();
        } catch (FreshetException e) {
            boolean isTransient = e.kind().isRetriable() || e.kind() == ErrorKind.INDETERMINATE;
            if (!isTransient || Thread.currentThread().isInterrupted() || MetadataFormat.isFormatted(directory)) {
                throw e;
            }
            return Optional.of(
                    "Cannot format " + directory + " yet; retrying: " + Secrets.redact(String.valueOf(e.getMessage())));
        }
    }
}
