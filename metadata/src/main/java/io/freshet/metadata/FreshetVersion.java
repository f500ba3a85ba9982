// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * Levels of the feature {@code freshet.version}: what the nodes of a cluster may write into the metadata log. A cluster begins
 * at the newest level of its first controller; after an upgrade of all nodes it stays where it is until an operator raises
 * it ({@code kafka-features.sh upgrade --feature freshet.version=N}). Until then each node may go back to its older version.
 */
public final class FreshetVersion {
    public static final String FEATURE_NAME = "freshet.version";

    /** Topics, streams, objects and WALs: a quorum of one with its broker. Also of clusters that were made before levels. */
    public static final short SINGLE = 1;

    /** Members with their sessions, moves of partitions, changes of WAL lanes: what several brokers need. */
    public static final short CLUSTER = 2;

    /** A catalog of tables. */
    public static final short TABLES = 3;

    /** The metadata mirror of a quorum with several voters, and commands that wait for it. */
    public static final short QUORUM_MIRROR = 4;

    /** Tables with the second type mapping, to which earlier releases would write wrong rows. */
    public static final short TYPE_MAPPING = 4;

    /** Ranges in {@code table.brokers}, which earlier releases cannot parse. */
    public static final short BROKER_RANGES = QUORUM_MIRROR;

    /** Cluster links. */
    public static final short LINKS = QUORUM_MIRROR;

    /** Zone routing, whose requests earlier releases do not serve. */
    public static final short ZONES = QUORUM_MIRROR;

    /** The schema registry. */
    public static final short REGISTRY = QUORUM_MIRROR;

    /** WALs in other stores than the cluster's, which earlier releases cannot find. */
    public static final short WAL_STORES = QUORUM_MIRROR;

    /** Revoked sessions, which earlier releases would take for those of starting brokers. */
    public static final short REVOCATION = QUORUM_MIRROR;

    /** Objects and metadata records that earlier releases cannot read, which keep the cost of storage independent of its age. */
    public static final short SCALE = 5;

    /** Deleted topics and records that can be restored. */
    public static final short UNDO = SCALE;

    /** Objects whose index is divided into pages. */
    public static final short PAGED_INDEXES = 6;

    /** The quorum leader replaces a damaged metadata mirror on request. */
    public static final short MIRROR_AUDIT = PAGED_INDEXES;

    /** Every quorum leader writes the metadata mirror periodically, even if the cluster is idle. */
    public static final short MIRROR_HEARTBEAT = PAGED_INDEXES;

    /** Log start offsets beyond the uploaded records, and purges that start an erasure. */
    public static final short ERASURE = PAGED_INDEXES;

    /** The commands that restore one topic from a backup. */
    public static final short TOPIC_RESTORE = PAGED_INDEXES;

    /** Size limits for what undo keeps, postponed log compaction, and the end offsets of undeleted topics. */
    public static final short BOUNDED_UNDO = PAGED_INDEXES;

    /** Express WALs on the disks of voters, and a recorded default WAL. */
    public static final short REPLICATED_WAL = PAGED_INDEXES;

    /** Brokers report overdue uploads, which earlier releases would take for the name of a WAL. */
    public static final short LATE_UPLOADS = PAGED_INDEXES;

    /** New table columns avoid the types that their catalog does not support. */
    public static final short AVOIDED_TYPES = PAGED_INDEXES;

    /** Topics store the default namespace of their table. */
    public static final short DEFAULT_NAMESPACE = PAGED_INDEXES;

    /** A policy plugin that cannot be loaded rejects requests. Earlier releases ignored policies. */
    public static final short REQUIRED_POLICIES = PAGED_INDEXES;

    /** Stored records and commands with tagged fields. */
    public static final short TAGGED_FIELDS = 7;

    /** WAL replicas on brokers that are not voters, replicas that announce their shutdown, and third copies on demand. */
    public static final short BROKER_REPLICAS = TAGGED_FIELDS;

    /** Nodes keep copies of the checkpoints of partitions. */
    public static final short CHECKPOINT_COPIES = TAGGED_FIELDS;

    /** A takeover of a replicated WAL copies slots to replicas, and does not use the object store. */
    public static final short END_IN_QUORUM = TAGGED_FIELDS;

    /** Stamps of WAL replicas, with which two restarted replicas can end a takeover. */
    public static final short REPLICA_STAMPS = TAGGED_FIELDS;

    /** {@code wal.lane=replicated} on topics, for which earlier releases would use the broker's default WAL. */
    public static final short REPLICATED_NAME = TAGGED_FIELDS;

    /** Data objects on the disks of nodes during an outage of the object store. */
    public static final short STAGED_OBJECTS = TAGGED_FIELDS;

    /** The table settings for mismatched JSON values, excluded fields and row retention, which earlier releases do not apply. */
    public static final short TABLE_LIMITS = TAGGED_FIELDS;

    /** ACLs that apply only to the topics and groups of a cluster link, which earlier releases would apply to all. */
    public static final short SCOPED_ACLS = TAGGED_FIELDS;

    /** What this version knows. */
    public static final Range SUPPORTED = new Range(SINGLE, TAGGED_FIELDS);

    /** Levels from {@code oldest} to {@code newest}, both included. */
    public record Range(short oldest, short newest) {
        public boolean contains(int level) {
            return oldest <= level && level <= newest;
        }

        @Override
        public String toString() {
            return oldest + " to " + newest;
        }
    }

    private FreshetVersion() {}

    /** The level that the cluster runs at. */
    public static short of(MetadataImage image) {
        return image.features().finalizedVersions().getOrDefault(FEATURE_NAME, SINGLE);
    }

    /** @throws FreshetException INVALID, naming the way out, if the cluster runs at a level below {@code level} */
    public static void require(MetadataImage image, int level, String what) {
        require(of(image), level, what);
    }

    /** The same for a cluster at the level {@code present}. */
    public static void require(int present, int level, String what) {
        if (present < level) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    what + " requires " + FEATURE_NAME + " " + level + ", but the cluster is at level " + present
                            + "; upgrade all nodes, then run bin/kafka-features.sh --bootstrap-server HOST:PORT"
                            + " upgrade --feature " + FEATURE_NAME + "=" + level);
        }
    }

    /** @throws FreshetException INVALID if a node that knows {@code supported} cannot read what the cluster may write */
    public static void requireKnown(MetadataImage image, Range supported) {
        if (of(image) > supported.newest) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The cluster is at " + FEATURE_NAME + " " + of(image) + ", but this node supports " + supported
                            + "; upgrade this node");
        }
    }

    /** The record that sets the cluster's level. */
    public static ApiMessageAndVersion record(short level) {
        return new ApiMessageAndVersion(
                new FeatureLevelRecord().setName(FEATURE_NAME).setFeatureLevel(level), (short) 0);
    }
}
