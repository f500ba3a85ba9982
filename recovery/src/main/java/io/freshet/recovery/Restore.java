// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.metadata.mirror.QuorumRestore;
import io.freshet.server.admission.OwnerObject;
import io.freshet.server.quorum.ObjectMirrorStore;
import io.freshet.wal.replica.RestoreGrace;
import io.freshet.wal.slot.WalNotes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Creates one node's metadata directory from the metadata mirror, in place of formatting. Used once, by one thread. */
public final class Restore {
    private static final int READ_THREADS = 16;
    private static final int CONNECT_TIMEOUT_MS = 2_000;
    private static final int MAX_LOSSES_LISTED = 10;

    private final ServerConfig config;
    private final OpenStore store;
    private final Options options;
    private @Nullable RestoreReport report;
    private BooleanSupplier isMirrorWritten = () -> false;
    private String formerVoters = "";
    private long pointEndOffset = -1;

    /**
     * @param voters the new voters; empty for those in the configuration or in the mirror
     * @param acceptLoss whether to restore from a mirror that lacks the metadata of stored records
     * @param assumeStopped whether to skip the check that no controller is running
     */
    public record Options(List<Voter> voters, boolean acceptLoss, boolean assumeStopped, WalStoreOptions walStores) {}

    /**
     * @param voters as {@code id@host:port,…}; empty for a broker-only node
     * @param report null if the node gets the metadata from the quorum
     */
    public record Result(
            String clusterId,
            int nodeId,
            String voters,
            @Nullable RestoreReport report) {}

    public Restore(ServerConfig config, OpenStore store, Options options) {
        this.config = config;
        this.store = store;
        this.options = options;
    }

    /**
     * Treats a controller as running whenever {@code isMirrorWritten} is true, even if none can be reached. The node can then
     * join a restore that another voter has begun, but never begins one.
     */
    Restore unlessWrittenSince(BooleanSupplier isMirrorWritten) {
        this.isMirrorWritten = isMirrorWritten;
        return this;
    }

    /**
     * Restores the cluster that was copied from a point of a backup, and not what that cluster has become since.
     *
     * @param voters the default voters if the mirror records none, as {@code id@host:port,…}
     * @param endOffset the end of the point's mirror; −1 if there is no such point
     */
    public Restore ofBackup(String voters, long endOffset) {
        this.formerVoters = voters;
        this.pointEndOffset = endOffset;
        return this;
    }

    /** @throws FreshetException INVALID if a restore is impossible or unsafe; CORRUPT if the mirror is damaged */
    public Result run() {
        String clusterId = mirroredCluster();
        if (!config.quorum().isController()) {
            UUID id = Randomness.secure().nextUuid();
            MetadataFormat.formatObserver(
                    config.metadataDirectory(),
                    clusterId,
                    config.nodeId(),
                    new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()));
            return new Result(clusterId, config.nodeId(), "", null);
        }
        QuorumRestore.Restored restored = new QuorumRestore(
                        new ObjectMirrorStore(store.writable()), clusterId, Randomness.secure())
                .restore(
                        config.metadataDirectory(),
                        config.nodeId(),
                        config.quorum().listenerName(),
                        new Decisions());
        return new Result(
                clusterId,
                config.nodeId(),
                QuorumRestore.addresses(restored.voters()),
                restored.hasState() ? report : null);
    }

    private String mirroredCluster() {
        OwnerObject owner = OwnerObject.read(store.writable());
        if (owner.mirrored().isEmpty()) {
            throw invalid(
                    store.describe()
                            + " has no metadata mirror. Check storage.uri; if the mirror was off, use bin/freshet storage fsck --rebuild");
        }
        String mirrored = owner.mirrored().get();
        if (!owner.clusterId().equals(owner.mirrored())) {
            throw invalid(store.describe() + " belongs to cluster "
                    + owner.clusterId().orElse("") + ", but its metadata mirror is from the previous owner, cluster "
                    + mirrored + "; use bin/freshet storage fsck --rebuild");
        }
        return mirrored;
    }

    /** The restored brokers use the URIs in the mirror, whichever this process uses. */
    private static void requireOwnWalStores(PlacedWals placed, MirroredState state) {
        state.manifests()
                .wals()
                .forEach(wal -> placed.requireOwnStores(
                        new PlacedWals.Name(wal.brokerId(), wal.brokerEpoch()), wal.placement(), false));
    }

    private static String list(List<String> losses) {
        return String.join("\n  ", losses.subList(0, Math.min(losses.size(), MAX_LOSSES_LISTED)))
                + (losses.size() > MAX_LOSSES_LISTED ? "\n  and " + (losses.size() - MAX_LOSSES_LISTED) + " more" : "");
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }

    private final class Decisions implements QuorumRestore.Operator {
        @Override
        public List<Voter> voters(String inMirror) {
            String recorded = inMirror.isEmpty() ? formerVoters : inMirror;
            Voter self = new Voter(
                    config.nodeId(),
                    Uuid.ZERO_UUID,
                    config.advertisedControllerHost(),
                    config.quorum().advertisedPort());
            if (!options.voters().isEmpty()) {
                return options.voters();
            }
            if (!config.quorum().firstVoters().isEmpty()) {
                return config.quorum().firstVoters().stream()
                        .map(voter -> new Voter(voter.nodeId(), Uuid.ZERO_UUID, voter.host(), voter.port()))
                        .toList();
            }
            if (recorded.isEmpty()) {
                return List.of(self);
            }
            List<Voter> voters = Voter.parseAddresses(recorded);
            boolean hasMoved = voters.stream()
                    .anyMatch(voter -> voter.nodeId() == self.nodeId()
                            && !(voter.controllerHost().equals(self.controllerHost())
                                    && voter.controllerPort() == self.controllerPort()));
            if (hasMoved) {
                throw invalid(
                        "The voters are " + recorded + ", but the controller listener of this node is "
                                + QuorumRestore.addresses(List.of(self))
                                + ". If the addresses have changed, pass the same --initial-controllers ID@HOST:PORT,... on every node");
            }
            return voters;
        }

        @Override
        public Optional<String> runningController(String recorded) {
            if (options.assumeStopped() || config.quorum().listeners().isEmpty()) {
                return Optional.empty();
            }
            Stream<InetSocketAddress> voters = Stream.concat(
                            voters(recorded).stream(),
                            recorded.isEmpty() ? Stream.empty() : Voter.parseAddresses(recorded).stream())
                    .map(voter -> InetSocketAddress.createUnresolved(voter.controllerHost(), voter.controllerPort()));
            // The mirror does not record the address of a single voter.
            Stream<InetSocketAddress> bootstrap =
                    recorded.isEmpty() ? config.quorum().bootstrapAddresses().stream() : Stream.empty();
            return Stream.concat(voters, bootstrap)
                    .distinct()
                    .filter(this::acceptsConnections)
                    .map(address -> address.getHostString() + ":" + address.getPort())
                    .findFirst()
                    .or(() ->
                            isMirrorWritten.getAsBoolean() ? Optional.of("an unreachable address") : Optional.empty());
        }

        private boolean acceptsConnections(InetSocketAddress address) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address.getHostString(), address.getPort()), CONNECT_TIMEOUT_MS);
                return true;
            } catch (IOException e) {
                return false;
            }
        }

        @Override
        public void examine(MirroredState state, boolean isAtRest) {
            // The copy has added one offset, and the first voter a fence.
            if (isAtRest
                    && pointEndOffset >= 0
                    && state.summary().endOffset() > pointEndOffset + 1 + QuorumRestore.SKIPPED_OFFSETS) {
                throw invalid(
                        "A restored cluster has already run in " + store.describe()
                                + ". To restore the backup again, set storage.uri to an empty store. To restore the quorum of that cluster, omit --from");
            }
            if (report != null && state.summary().endOffset() == report.endOffset() + QuorumRestore.SKIPPED_OFFSETS) {
                return; // the same state, with this node's fence
            }
            MirrorGaps.Result gaps;
            try (PlacedWals placed = new PlacedWals(store, options.walStores());
                    ParallelReads reads = new ParallelReads(READ_THREADS)) {
                if (isAtRest) {
                    requireOwnWalStores(placed, state);
                }
                gaps = new MirrorGaps(store, placed, reads, state).find();
            }
            List<String> losses = gaps.losses();
            if (isAtRest && !losses.isEmpty() && !options.acceptLoss()) {
                if (losses.stream().anyMatch(loss -> loss.endsWith(PlacedWalGaps.UNLESS_REPLICATED))) {
                    throw invalid(
                            "The records of the last seconds were only on the replicas of the WALs. A restore can lose:\n  "
                                    + list(losses)
                                    + "\nThe directory was not restored. Keep the node ID and the directory wal of each surviving node, so that the"
                                    + " brokers recover what it holds, and retry with --accept-loss. Leave running brokers running, and start the other"
                                    + " surviving brokers before the voters, because the restored cluster waits only "
                                    + RestoreGrace.PERIOD.toSeconds() + " seconds for them. If the mirror"
                                    + " was off or stalled (alert FreshetMirrorStalled), or the object store was down, use bin/freshet storage fsck --rebuild instead, which keeps all uploaded records");
                }
                throw invalid("The metadata mirror is older than the records in " + store.describe()
                        + ", probably because it was off or stalled, or a WAL cannot be read:\n  "
                        + list(losses)
                        + "\nThe directory was not restored. If a store is unreachable, restore access to it and retry."
                        + " To keep these records, use bin/freshet storage fsck --rebuild. To"
                        + " discard them, retry with --accept-loss");
            }
            if (isAtRest && gaps.mayHaveStalled() && !options.acceptLoss()) {
                throw invalid(
                        "The metadata mirror lacks the commits of several uploads to " + store.describe()
                                + ". Either they were in flight on a heavily loaded broker, or the mirror was stalled:\n  "
                                + list(gaps.risks())
                                + "\nThe directory was not restored. If the mirror was not stalled (alert FreshetMirrorStalled)"
                                + " and the block WALs are intact, retry with --accept-loss: the brokers recover these records"
                                + " from their WALs. Otherwise, or if in doubt, keep them with bin/freshet storage fsck --rebuild");
            }
            if (isAtRest && options.acceptLoss()) {
                // Otherwise the brokers would wait for the disks that were lost with the quorum.
                state.manifests().wals().stream()
                        .filter(wal -> wal.placement().isReplicated() && !wal.isSealed())
                        .forEach(wal -> store.await(WalNotes.acceptLoss(
                                store.writable(),
                                wal.brokerId(),
                                wal.brokerEpoch(),
                                new WalNotes.AcceptedLoss(state.summary().endOffset(), wal.startSlot()))));
            }
            report = RestoreReport.of(state, gaps);
        }
    }
}
