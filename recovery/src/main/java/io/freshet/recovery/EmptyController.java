// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.broker.config.QuorumSettings;
import io.freshet.broker.config.QuorumSettings.VoterAddress;
import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Waiting;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.metadata.mirror.MirrorEnd;
import io.freshet.metadata.mirror.MirrorMode;
import io.freshet.recovery.AutoFormat.RestoreMode;
import io.freshet.recovery.VoterDiscovery.Decision;
import io.freshet.server.UnformattedNode.Quorum;
import io.freshet.server.admission.OwnerObject;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a controller with an empty directory becomes: an initial voter of a new cluster, an observer of a running quorum,
 * or a voter of a restored one. See recovery/design/automatic-formatting.md. Used by one thread; blocks on the store and the disk.
 */
final class EmptyController {
    static final String CREATION = "create";
    static final String RESTORE = "restore";

    private static final Logger LOG = LoggerFactory.getLogger(EmptyController.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(60);

    private final ServerConfig config;
    private final QuorumSettings quorum;
    private final Path directory;
    private final AutoFormat.Options options;
    private final OpenStore store;
    private final ObjectMirrorStore objects;
    private final Supplier<Optional<Quorum>> otherControllers;
    private final Randomness randomness = Randomness.secure();
    private final Voter self;
    private final VoterDiscovery creation;
    private final VoterDiscovery restore;

    /** @param otherControllers returns the quorum of the other controllers if one of them responds */
    EmptyController(
            ServerConfig config,
            AutoFormat.Options options,
            OpenStore store,
            Supplier<Optional<Quorum>> otherControllers,
            Clock clock) {
        this.config = config;
        this.quorum = config.quorum();
        this.directory = config.metadataDirectory();
        this.options = options;
        this.store = store;
        this.objects = new ObjectMirrorStore(store.writable());
        this.otherControllers = otherControllers;
        VoterAddress address = quorum.firstVoters().stream()
                .filter(voter -> voter.nodeId() == config.nodeId())
                .findFirst()
                .orElseGet(() ->
                        new VoterAddress(config.nodeId(), config.advertisedControllerHost(), quorum.advertisedPort()));
        this.self = new Voter(
                config.nodeId(), new EmptyDirectory(directory).reserveId(randomness), address.host(), address.port());
        this.creation = new VoterDiscovery(objects, CREATION, self, clock, randomness);
        this.restore = new VoterDiscovery(objects, RESTORE, self, clock, randomness);
    }

    /** Runs one attempt. Returns what the node waits for, or empty if it can start. */
    Optional<String> attempt() {
        Optional<String> waitingFor = decide();
        if (waitingFor.isEmpty()) {
            creation.leave();
            restore.leave();
        }
        return waitingFor;
    }

    private Optional<String> decide() {
        // A cluster claims the store before it writes records, so records must be looked for first.
        boolean hasRecords = Stream.of(ObjectKeys.DATA_PREFIX, ObjectKeys.WAL_PREFIX)
                .anyMatch(prefix -> !store.firstPage(prefix).isEmpty());
        OwnerObject owner = OwnerObject.read(store.writable());
        Optional<Decision> created = VoterDiscovery.decision(objects, CREATION);
        Optional<String> clusterId = owner.clusterId().or(() -> created.map(Decision::clusterId));
        clusterId.ifPresent(id -> options.requireCluster(id, "The object store " + store.describe()));
        if (created.isPresent() && created.get().includes(self) && clusterId.equals(created.map(Decision::clusterId))) {
            MetadataFormat.format(
                    directory,
                    clusterId.get(),
                    self.nodeId(),
                    quorum.listenerName(),
                    created.get().voters());
            LOG.info("Formatted {} as an initial voter of the new cluster {}", directory, clusterId.get());
            return Optional.empty();
        }
        if (config.metadataMirror() == MirrorMode.SYNC && owner.mirrored().isPresent()) {
            return Optional.empty(); // the server restores itself
        }
        Optional<Quorum> running = isAlone() ? Optional.empty() : otherControllers.get();
        Optional<String> withLeader = running.flatMap(Quorum::clusterId);
        if (withLeader.isPresent()) {
            join(withLeader.get(), clusterId);
            return Optional.empty();
        }
        if (hasRecords && owner.clusterId().isEmpty()) {
            OtherStores.reject(store);
            throw invalid(
                    "The object store " + store.describe() + " contains records but has no owner, and " + directory
                            + " is empty. For a new cluster, use another storage.uri. To recover the records, run"
                            + " bin/freshet storage fsck --rebuild");
        }
        if (clusterId.isEmpty()) {
            return running.isEmpty()
                    ? create()
                    : Optional.of("Another controller is running without a leader, but the object store "
                            + store.describe() + " belongs to no cluster. Waiting for a leader; check storage.uri");
        }
        if (options.restore() != RestoreMode.OFF && owner.mirrored().equals(clusterId)) {
            return restore(clusterId.get());
        }
        String situation = "The object store " + store.describe() + " belongs to cluster " + clusterId.get() + ", but "
                + directory + " is empty. ";
        String remedy = remedy(owner) + ". For a new cluster, use another storage.uri";
        if (isAlone()) {
            throw invalid(situation + "Mount the node's volume. If it is lost, " + remedy);
        }
        return Optional.of(situation + "Waiting for the other voters to elect a leader. If a majority of the voters"
                + " have lost their volumes, " + remedy);
    }

    private static String remedy(OwnerObject owner) {
        if (owner.clusterId().isEmpty()) {
            return "stop all nodes and delete their directories and the objects under " + VoterDiscovery.PREFIX
                    + "; no broker has used this store yet";
        }
        return owner.mirrored().equals(owner.clusterId())
                ? "start every voter on an empty directory with --restore-from-mirror (FRESHET_RESTORE_FROM_MIRROR=true),"
                        + " or run bin/freshet storage restore"
                : "run bin/freshet storage fsck --rebuild, because the store has no metadata mirror of this cluster";
    }

    /** Whether the configuration lists no controller but this one. */
    private boolean isAlone() {
        if (quorum.listeners().isEmpty() || quorum.firstVoters().size() == 1) {
            return true;
        }
        InetSocketAddress first = quorum.bootstrapAddresses().get(0);
        return voterCount() == 1
                && first.getPort() == self.controllerPort()
                && List.of(self.controllerHost(), "localhost", "127.0.0.1").contains(first.getHostString());
    }

    private int voterCount() {
        return quorum.firstVoters().isEmpty()
                ? Set.copyOf(quorum.bootstrapServers()).size()
                : quorum.firstVoters().size();
    }

    private void join(String running, Optional<String> ofStore) {
        options.requireCluster(running, "The quorum at " + quorum.bootstrapServers());
        if (ofStore.isPresent() && !ofStore.get().equals(running)) {
            throw invalid("The quorum at " + quorum.bootstrapServers() + " belongs to cluster " + running
                    + ", but the object store " + store.describe() + " belongs to cluster " + ofStore.get()
                    + ". Correct storage.uri or the addresses of the controllers");
        }
        MetadataFormat.formatObserver(directory, running, self.nodeId(), self.directoryId());
        LOG.info(
                "Formatted {} with the new directory ID {}; this node joins the quorum of cluster {} as an observer first",
                directory,
                self.directoryId(),
                running);
    }

    private Optional<String> create() {
        List<Voter> present = voterCount() == 1 ? List.of(self) : creation.attend();
        if (present.size() < voterCount()) {
            return Optional.of(
                    "Waiting for all " + voterCount() + " voters to start before a new cluster is created in "
                            + store.describe() + "; the nodes " + ids(present) + " are running with this storage.uri");
        }
        Waiting.on("the startup check of the object store " + store.describe(), PROBE_TIMEOUT, store.check(randomness));
        String clusterId = options.clusterId()
                .orElseGet(() -> EmptyDirectory.randomId(randomness).toString());
        creation.decideOnce(new Decision(clusterId, present.subList(0, voterCount()), 0));
        return VoterDiscovery.decision(objects, CREATION).isPresent()
                ? decide()
                : Optional.of("Waiting for the initial voters to appear in " + store.describe());
    }

    private Optional<String> restore(String clusterId) {
        // The end is read before the decision, so a decision never records an end that its own restore has moved.
        MirrorEnd end = MirrorEnd.read(objects, clusterId);
        Optional<Decision> decided =
                VoterDiscovery.decision(objects, RESTORE).filter(decision -> decision.includes(self));
        if (decided.isPresent() && !isAlone()) {
            restore(decided.get());
            return Optional.empty();
        }
        if (voterCount() == 1 && end.voters().isEmpty() && !isAlone()) {
            // The mirror does not record a single voter, so only the configuration shows whether it was this node.
            return Optional.of("Waiting for the only voter of cluster " + clusterId + " at " + quorum.bootstrapServers()
                    + ", which is not the address of this node. If its volume is lost, restore that node, or run"
                    + " bin/freshet storage restore");
        }
        List<Voter> present = restore.attend();
        if (present.size() < voterCount() || !ids(present).containsAll(ids(end.voters()))) {
            return Optional.of("Waiting for a leader, or for all "
                    + Math.max(voterCount(), end.voters().size())
                    + " voters of cluster " + clusterId
                    + " to start on empty directories with --restore-from-mirror; the nodes "
                    + ids(present) + " have done so, and the metadata mirror lists the voters " + ids(end.voters()));
        }
        Decision decision = new Decision(clusterId, present, end.offset());
        restore.decideAgain(decision);
        restore(decision);
        return Optional.empty();
    }

    private void restore(Decision decision) {
        LOG.info("Restoring cluster {} from the metadata mirror in {}", decision.clusterId(), store.describe());
        Restore.Options how = new Restore.Options(
                decision.voters(), options.restore() == RestoreMode.ACCEPT_LOSS, false, WalStoreOptions.RECORDED);
        Restore.Result result;
        try {
            StagedFiles.upload(config.stagingDirectory(), store, LOG::warn);
            result = new Restore(config, store, how)
                    .unlessWrittenSince(
                            () -> MirrorEnd.read(objects, decision.clusterId()).offset() != decision.mirrorEndOffset())
                    .run();
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.INVALID) {
                throw e;
            }
            new EmptyDirectory(directory).releaseId(); // the next attempt needs a new decision of all voters
            restore.leave();
            throw new FreshetException(
                    ErrorKind.INVALID,
                    String.valueOf(e.getMessage()).replace("--accept-loss", "--restore-from-mirror=accept-loss"),
                    e);
        }
        LOG.info("Restored {} for cluster {} with the voters {}", directory, result.clusterId(), result.voters());
        Optional.ofNullable(result.report()).ifPresent(EmptyController::log);
    }

    private static void log(RestoreReport report) {
        report.losses().forEach(loss -> LOG.warn("Lost: {}", loss));
        report.risks().forEach(risk -> LOG.warn("Lost unless the broker's block WAL still has them: {}", risk));
        report.missingSlots()
                .forEach(key -> LOG.warn("Run once: bin/freshet storage end-wal {} --bucket URI --accept-loss", key));
        report.blockWals()
                .forEach((brokerId, wal) -> LOG.warn(
                        "Broker {} had a block WAL. If that is lost too, start the broker with wal.block.abandon={}",
                        brokerId,
                        wal));
    }

    private static Set<Integer> ids(List<Voter> voters) {
        return new TreeSet<>(voters.stream().map(Voter::nodeId).toList());
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }
}
