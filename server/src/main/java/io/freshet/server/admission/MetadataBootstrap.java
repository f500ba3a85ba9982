// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.admission;

import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.config.QuorumSettings;
import io.freshet.broker.config.ServerConfig;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.metadata.MetadataFormat;
import io.freshet.metadata.mirror.MirrorMode;
import io.freshet.metadata.mirror.MirrorReader;
import io.freshet.metadata.mirror.MirrorSession;
import io.freshet.metadata.mirror.MirrorSettings;
import io.freshet.metadata.mirror.MirrorStart;
import io.freshet.objectstore.ObjectStore;
import io.freshet.server.lifecycle.NodeRuntime;
import io.freshet.server.quorum.ObjectMirrorStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/**
 * Reconciles a node's metadata directory with the mirror in its bucket before the metadata node starts. It restores an empty directory,
 * formats one for a new cluster if the caller allows it, and rejects a mismatched directory and mirror.
 */
public final class MetadataBootstrap {
    private final ServerConfig config;
    private final NodeRuntime runtime;
    private String origin = "";

    public MetadataBootstrap(ServerConfig config, NodeRuntime runtime) {
        this.config = config;
        this.runtime = runtime;
    }

    /**
     * Before anything is opened, rejects a directory that will not be created and cannot be restored.
     *
     * @throws FreshetException INVALID if it is not formatted
     */
    public void requireUsable(boolean mayFormat) {
        if (!mayFormat && mode() != MirrorMode.SYNC) {
            MetadataFormat.requireFormatted(config.metadataDirectory());
        }
    }

    /** One sentence if the directory was made by {@link #prepare}, else nothing. */
    public String origin() {
        return origin;
    }

    /**
     * How to mirror from now on; empty if this node cannot become the leader. The store is asked first whose it is; a mirror is written from the node's first
     * moment on, so a directory that was in use before is compared with the store before that.
     *
     * @param mayFormat whether an empty directory may become that of a new cluster
     */
    public Optional<MirrorSettings> prepare(ObjectStore bucket, StoreAdmission admission, boolean mayFormat) {
        MirrorMode mode = mode();
        Path directory = config.metadataDirectory();
        admission.requireOwn(mode == MirrorMode.SYNC);
        if (mode == MirrorMode.OFF || !isAlone()) {
            formatIfNew(directory, mayFormat);
            return config.quorum().isController() ? Optional.of(standBy(bucket)) : Optional.empty();
        }
        ObjectMirrorStore store = new ObjectMirrorStore(bucket);
        Optional<MirrorSession> restored = Optional.empty();
        if (!MetadataFormat.isFormatted(directory)) {
            Optional<String> mirrored = MirrorReader.clusterId(store);
            if (mirrored.isPresent() && mode == MirrorMode.SYNC) {
                restored = Optional.of(MirrorStart.restore(store, directory, voter(), runtime.randomness()));
                origin = "Restored the metadata of cluster " + mirrored.get() + " from its mirror in "
                        + store.describe() + ".";
            } else {
                formatIfNew(directory, mayFormat);
            }
        } else if (MetadataFormat.isUsed(directory)) {
            admission.admitBeforeMirror();
        }
        try {
            MirrorSession session = restored.orElseGet(() -> MirrorStart.join(store, directory, runtime.randomness()));
            return Optional.of(MirrorSettings.of(mode, session, runtime.scheduler()));
        } catch (FreshetException e) {
            if (e.kind() != ErrorKind.CORRUPT || mode == MirrorMode.SYNC) {
                throw e;
            }
            // The writer verifies the history at the last intact segment, and replaces the damaged one.
            return Optional.of(standBy(bucket));
        }
    }

    /** The settings of a controller that accesses the mirror only when it becomes the leader. */
    public MirrorSettings standBy(ObjectStore bucket) {
        ObjectMirrorStore store = new ObjectMirrorStore(bucket);
        String clusterId = MetadataFormat.clusterId(config.metadataDirectory());
        MirrorSession session =
                MirrorStart.standBy(store, clusterId, () -> OwnerObject.names(store, clusterId), runtime.randomness());
        return MirrorSettings.of(mode(), session, runtime.scheduler());
    }

    /** @throws FreshetException INVALID if the mode is synchronous and the node is not the only voter */
    private MirrorMode mode() {
        MirrorMode mode = config.metadataMirror();
        if (mode == MirrorMode.SYNC && !isAlone()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    FreshetKeys.METADATA_MIRROR
                            + "=sync requires the node to be a broker and the only voter of its quorum, but node "
                            + config.nodeId() + " is not; set it to async");
        }
        return mode;
    }

    /** Whether the directory exists and its quorum has another voter, so that {@link #prepare} does not read the mirror. */
    boolean isOneOfSeveral() {
        return MetadataFormat.isFormatted(config.metadataDirectory()) && mode() != MirrorMode.SYNC && !isAlone();
    }

    private boolean isAlone() {
        QuorumSettings quorum = config.quorum();
        if (!quorum.isController() || !quorum.isBroker()) {
            return false;
        }
        return quorum.listeners().isEmpty()
                || !MetadataFormat.isFormatted(config.metadataDirectory())
                || MetadataFormat.isOnlyVoter(config.metadataDirectory(), config.nodeId());
    }

    private void formatIfNew(Path directory, boolean mayFormat) {
        if (!mayFormat || MetadataFormat.isFormatted(directory)) {
            return;
        }
        String clusterId = MetadataFormat.newClusterId(runtime.randomness());
        MetadataFormat.Voter voter = voter();
        MetadataFormat.format(
                directory, clusterId, voter.nodeId(), config.quorum().listenerName(), List.of(voter));
        origin = "Formatted " + directory + " for the new cluster " + clusterId + ".";
    }

    private MetadataFormat.Voter voter() {
        return new MetadataFormat.Voter(
                config.nodeId(),
                randomId(runtime.randomness()),
                config.advertisedControllerHost(),
                config.quorum().advertisedPort());
    }

    private static Uuid randomId(Randomness randomness) {
        UUID random = randomness.nextUuid();
        return new Uuid(random.getMostSignificantBits(), random.getLeastSignificantBits());
    }
}
