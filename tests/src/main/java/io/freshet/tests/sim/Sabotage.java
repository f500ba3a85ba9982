// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.sim;

import io.freshet.broker.membership.LeaseExtension;
import io.freshet.broker.partition.UndoAccess;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.ClusterController;
import io.freshet.metadata.MetadataNode;
import io.freshet.objectstore.ObjectStore;
import io.freshet.storage.read.SegmentReader;
import io.freshet.wal.WriteAheadLog;
import io.freshet.wal.replica.LocalStaging;
import io.freshet.wal.replica.Replica;
import io.freshet.wal.replica.ReplicaStamper;
import io.freshet.wal.s3.WalCatalog;
import io.freshet.wal.s3.WalStores;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.WalRegistry;
import java.util.concurrent.CompletableFuture;

/**
 * Where tests break the product on purpose, to see that the simulator finds it: wrappers around its ports. This one breaks
 * nothing.
 */
public class Sabotage {
    public static final Sabotage NONE = new Sabotage();

    /** Whether put-if-absent always puts. */
    public boolean putsAlways() {
        return false;
    }

    /** Whether brokers that start compare their block WAL with what the quorum knows of it. */
    public boolean checksWals() {
        return true;
    }

    /** Whether clusters that start ask whose the store is, and whether it has what it must. */
    public boolean checksStores() {
        return true;
    }

    /** Whether a read_committed fetch fails when the aborted transactions of its records have been deleted. */
    public boolean checksAbortedRanges() {
        return true;
    }

    /** The object store that storage is given for data objects and checkpoints. */
    public ObjectStore store(ObjectStore real) {
        return real;
    }

    /** Whether transaction coordinators respect their broker's lease. */
    public boolean leasesCoordinators() {
        return true;
    }

    /** What a broker without a lease checks for a fence. */
    public LeaseExtension.Wal fenceChecks(LeaseExtension.Wal real) {
        return real;
    }

    /** Whether open transactions are compared with their coordinators. */
    public boolean reconcilesTransactions() {
        return true;
    }

    /** Whether brokers recognize a marker that arrives after its retry. */
    public boolean ordersMarkers() {
        return true;
    }

    /** Whether a store that was emptied is recognized by its mark. */
    public boolean checksMarks() {
        return true;
    }

    /** The stores that the WALs of a process are given, in a run with {@link WalBuckets} or replicas. */
    public WalStores walStores(WalStores real, World world, SimProcess process) {
        return real;
    }

    /** Whether the replica of a node syncs its files. */
    public boolean syncsReplica(SimProcess node) {
        return true;
    }

    /** The quorum as the replica of a node sees it. */
    public ReplicaStamper.Quorum stamps(ReplicaStamper.Quorum real) {
        return real;
    }

    /** Whether a leaving node waits for this WAL if it has the node's mark. */
    public boolean delaysLeaving(WalState wal) {
        return true;
    }

    /** The quorum as the owner of a WAL sees it. */
    public WalRegistry registry(WalRegistry real) {
        return real;
    }

    /** How a replica responds to a listing or a fence. */
    public CompletableFuture<Replica.Contents> list(Replica real, Replica.Key wal, boolean fences) {
        return real.list(wal, fences);
    }

    /** Whether a staged object's copy counts although its write has failed. */
    public boolean countsFailedCopies() {
        return false;
    }

    /** What a node consults before it deletes its copies of staged objects. */
    public LocalStaging.Quorum staged(LocalStaging.Quorum real) {
        return real;
    }

    /** The format of S3 WALs' slots that storage is given. */
    public SlotFormat slots(SlotFormat real) {
        return real;
    }

    /** Called when a process's put-if-absent reports that it created the object. */
    public void created(SimProcess process, String key, byte[] bytes) {}

    /** The WAL that storage is given. */
    public WriteAheadLog wal(WriteAheadLog real, SimProcess process, SimRandom random) {
        return real;
    }

    /** The reader that storage is given. */
    public SegmentReader reader(SegmentReader real, SimRandom random) {
        return real;
    }

    /** The quorum that commands reach. */
    public ClusterController controller(SimQuorum quorum) {
        return quorum.controller();
    }

    /** What the partitions of a broker on {@code node} are given, in a run with undo. */
    public UndoAccess undo(UndoAccess real, MetadataNode node) {
        return real;
    }

    /** The S3 WALs that streams are opened from. */
    public WalCatalog catalog(WalCatalog real) {
        return real;
    }

    /** The metadata that storage is given. */
    public io.freshet.storage.StreamMetadata metadata(io.freshet.storage.StreamMetadata real) {
        return real;
    }
}
