// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.mirror;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.stream.WalEpochs;
import io.freshet.metadata.MetadataFormat.Voter;
import io.freshet.metadata.control.RestoreRecords;
import io.freshet.metadata.mirror.MirrorObject.Header;
import io.freshet.metadata.mirror.MirrorObject.Kind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Restores one voter of a quorum from the mirror. Every voter runs this independently, in any order or concurrently, and they agree through
 * the bucket: the first one writes the fence, and the first one after that records the new voter set. Used by one thread; blocks on the
 * store and the disk.
 *
 * <p>The fence skips far ahead in offsets and epochs. Any log of the lost cluster therefore ends before the restored one begins, so a
 * surviving node replaces its state with the restored snapshot, and a surviving quorum cannot continue the mirror.
 */
public final class QuorumRestore {
    /** The length of the fence. */
    public static final long SKIPPED_OFFSETS = WalEpochs.SKIPPED_BY_RESTORE;

    private static final int SKIPPED_EPOCHS = 100_000;

    private final MirrorStore store;
    private final String clusterId;
    private final Randomness randomness;

    /** What the caller knows about the nodes, and decides. */
    public interface Operator {
        /**
         * The new voter set; the directory IDs are replaced.
         *
         * @param recorded the voters in the mirror as {@code id@host:port,…}; empty if the quorum always had one
         */
        List<Voter> voters(String recorded);

        /** The address of one of these controllers that is running, if any. */
        Optional<String> runningController(String voters);

        /**
         * Examines the state before anything is written, and throws to stop the restore.
         *
         * @param isAtRest false if a restored controller is already running, so that the store may be changing
         */
        void examine(MirroredState state, boolean isAtRest);
    }

    /**
     * @param voters the voters of the restored quorum
     * @param hasState false if the restored quorum was already running, so that the node gets the state from its leader
     */
    public record Restored(List<Voter> voters, boolean hasState) {}

    public QuorumRestore(MirrorStore store, String clusterId, Randomness randomness) {
        this.store = store;
        this.clusterId = clusterId;
        this.randomness = randomness;
    }

    /**
     * Creates the metadata directory of controller {@code nodeId}.
     *
     * @throws FreshetException INVALID if the directory is in use, the cluster is running, or the node is not a voter; CORRUPT
     *     if the mirror is damaged
     */
    public Restored restore(Path directory, int nodeId, String listenerName, Operator operator) {
        while (true) {
            RestoredDirectory target = RestoredDirectory.begin(directory);
            try {
                Optional<Restored> restored = attempt(target, nodeId, listenerName, operator);
                if (restored.isPresent()) {
                    return restored.get();
                }
            } catch (RuntimeException e) {
                target.abandon();
                throw e;
            }
        }
    }

    /** Empty if this or another process has written a fence meanwhile. */
    private Optional<Restored> attempt(RestoredDirectory target, int nodeId, String listenerName, Operator operator) {
        MirrorPosition position = MirrorReader.position(store, clusterId);
        if (position.segments().isEmpty()) {
            throw emptyMirror();
        }
        String recorded = store.await("reading the voters", MirrorVoters.read(store, clusterId));
        Header last = MirrorReader.header(
                store, clusterId, position.segments().get(position.segments().size() - 1));
        boolean isBegun = last.kind() == Kind.FENCE && last.endOffset() - last.baseOffset() == SKIPPED_OFFSETS;
        if (isBegun) {
            return Optional.of(finish(target, position, nodeId, listenerName, recorded, operator));
        }
        Optional<String> running = operator.runningController(recorded);
        if (running.isPresent()) {
            boolean isCurrent = MirrorReader.position(store, clusterId).endOffset() == position.endOffset();
            Optional<Restored> joined = joinLate(target, position, nodeId, listenerName);
            if (joined.isEmpty() && (isCurrent || !isFenced(position))) {
                throw stillRunning(running.get());
            }
            return joined;
        }
        requireVoter(operator.voters(recorded), nodeId);
        try (MirroredState state = MirroredState.load(store, clusterId, position, target.scratch())) {
            if (state.image().features().metadataVersion().isEmpty()) {
                throw emptyMirror();
            }
            operator.examine(state, true);
            fence(position, fenceRecords(state));
        }
        if (!isFenced(position)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The metadata mirror in " + store.describe()
                            + " was written during the restore, so a controller is running"
                            + " although this node cannot connect to it. Check storage.uri, or stop all controllers and retry");
        }
        return Optional.empty();
    }

    /** The restored quorum must continue the mirror, or a later restore would join this one and use its IDs again. */
    private static List<ApiMessageAndVersion> fenceRecords(MirroredState state) {
        List<ApiMessageAndVersion> records =
                new ArrayList<>(RestoreRecords.of(state.state().speculate()));
        if (state.wasTurnedOff()) {
            ConfigRecord on = new ConfigRecord()
                    .setResourceType(ConfigResource.Type.BROKER.id())
                    .setResourceName("")
                    .setName(MirrorMode.CONFIG)
                    .setValue("async");
            records.add(new ApiMessageAndVersion(on, (short) 0));
        }
        return records;
    }

    private boolean isFenced(MirrorPosition position) {
        return MirrorReader.position(store, clusterId).endOffset() >= position.endOffset() + SKIPPED_OFFSETS;
    }

    /** Whether this or another process succeeds shows when the mirror is read again. */
    private void fence(MirrorPosition position, List<ApiMessageAndVersion> records) {
        long base = position.endOffset();
        long end = base + SKIPPED_OFFSETS;
        int epoch = Math.addExact(position.epoch(), SKIPPED_EPOCHS);
        Uuid writer = Incarnations.ofQuorum(Incarnations.next(randomness));
        Header fence = new Header(Kind.FENCE, base, end, epoch, position.timestampMs(), writer, position.snapshot());
        ByteBuffer run = new MirrorRecords(base, end - 1, epoch, position.timestampMs(), records).encode();
        String key = MirrorKeys.segment(clusterId, base);
        store.await("fencing " + key, store.create(key, MirrorObject.encode(fence, List.of(run))));
    }

    private Restored finish(
            RestoredDirectory target,
            MirrorPosition fenced,
            int nodeId,
            String listenerName,
            String recorded,
            Operator operator) {
        List<Voter> voters = agreeOnVoters(fenced.endOffset(), nodeId, recorded, operator);
        Optional<String> running = operator.runningController(addresses(voters));
        try (MirroredState state = MirroredState.load(store, clusterId, fenced, target.scratch())) {
            operator.examine(state, running.isEmpty());
            target.stage(clusterId, nodeId, listenerName, voters, state.state());
        }
        if (!markRestored(fenced.endOffset(), nodeId) && running.isPresent()) {
            throw stillRunning(running.get()); // this voter may have voted with the directory that it has lost
        }
        target.publish();
        return new Restored(voters, true);
    }

    /** The other voters were restored and started first. This node has never voted among them, so it can start with an empty log. */
    private Optional<Restored> joinLate(
            RestoredDirectory target, MirrorPosition position, int nodeId, String listenerName) {
        Optional<String> newest =
                store.await("listing the restores", store.list(MirrorKeys.restorePrefix(clusterId))).stream()
                        .filter(key -> key.endsWith(MirrorKeys.RESTORED_VOTERS))
                        .reduce((older, newer) -> newer);
        if (newest.isEmpty()) {
            return Optional.empty();
        }
        long offset = MirrorKeys.restoreOffset(clusterId, newest.get());
        List<Voter> voters = readVoters(newest.get());
        if (offset > position.endOffset()
                || voters.stream().noneMatch(voter -> voter.nodeId() == nodeId)
                || !markRestored(offset, nodeId)) {
            return Optional.empty();
        }
        target.stageEmpty(clusterId, nodeId, listenerName, voters);
        target.publish();
        return Optional.of(new Restored(voters, false));
    }

    /** False if the node was marked before. */
    private boolean markRestored(long offset, int nodeId) {
        String key = MirrorKeys.restore(clusterId, offset, "node-" + nodeId);
        return store.await("writing " + key, store.create(key, List.of(StandardCharsets.UTF_8.encode(nodeId + "\n"))));
    }

    private List<Voter> agreeOnVoters(long offset, int nodeId, String recorded, Operator operator) {
        String key = MirrorKeys.restore(clusterId, offset, MirrorKeys.RESTORED_VOTERS);
        if (store.await("listing " + key, store.list(key)).isEmpty()) {
            List<Voter> proposed = operator.voters(recorded);
            requireVoter(proposed, nodeId);
            String text = proposed.stream()
                    .map(voter -> address(voter) + ":" + Incarnations.next(randomness))
                    .collect(Collectors.joining(",", "", "\n"));
            store.await("writing " + key, store.create(key, List.of(StandardCharsets.UTF_8.encode(text))));
        }
        List<Voter> agreed = readVoters(key);
        String addresses = addresses(agreed);
        if (!addresses.equals(addresses(operator.voters(addresses)))) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Another node has begun this restore with the voters " + addresses
                            + "; use the same voters on every node. To"
                            + " start over, delete the restored directories and the object " + key);
        }
        requireVoter(agreed, nodeId);
        return agreed;
    }

    private List<Voter> readVoters(String key) {
        try {
            return Voter.parse(
                    new String(store.await("reading " + key, store.read(key)), StandardCharsets.UTF_8).strip());
        } catch (IllegalArgumentException e) {
            throw new FreshetException(
                    ErrorKind.CORRUPT, "Object " + key + " is not a list of voters; restore the object", e);
        }
    }

    /** The voters as {@code id@host:port,…}, ascending by ID. */
    public static String addresses(List<Voter> voters) {
        return voters.stream()
                .sorted(Comparator.comparingInt(Voter::nodeId))
                .map(QuorumRestore::address)
                .collect(Collectors.joining(","));
    }

    private static String address(Voter voter) {
        return voter.nodeId() + "@" + Utils.formatAddress(voter.controllerHost(), voter.controllerPort());
    }

    private static void requireVoter(List<Voter> voters, int nodeId) {
        if (voters.stream().noneMatch(voter -> voter.nodeId() == nodeId)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "Node " + nodeId + " is not one of the voters " + addresses(voters) + ". List the voters with"
                            + " --initial-controllers, or format this node with --no-initial-controllers after the voters are restored");
        }
    }

    private FreshetException emptyMirror() {
        return new FreshetException(
                ErrorKind.INVALID,
                "The metadata mirror of cluster " + clusterId + " in " + store.describe()
                        + " is empty; use bin/freshet storage" + " fsck --rebuild if the store contains records");
    }

    private FreshetException stillRunning(String controller) {
        return new FreshetException(
                ErrorKind.INVALID,
                "The controller at " + controller
                        + " is running, and a restore would replace its cluster. If a majority of the"
                        + " voters still have their disks, format this node with --no-initial-controllers and add it as a voter."
                        + " Otherwise, stop all controllers and restore each of them");
    }
}
