// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery.backup;

import io.freshet.broker.authorization.AclScopes;
import io.freshet.common.stream.LeaderEras;
import io.freshet.common.stream.StoreMark;
import io.freshet.common.stream.WalState;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.WalLanes;
import io.freshet.metadata.mirror.MirroredState;
import io.freshet.metadata.record.LinkRecord;
import io.freshet.metadata.record.MemberRecord;
import io.freshet.metadata.record.RetireWalRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveAccessControlEntryRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.writer.ImageWriterOptions;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** The metadata changes that separate a cluster that is restored from a backup from the original's WALs and links. Pure functions. */
final class Detachment {
    private static final String LINK_PREFIX = "link/";

    private Detachment() {}

    /** @param store the restored cluster's object store */
    static List<ApiMessageAndVersion> records(MirroredState state, StoreMark store) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (WalState wal : state.manifests().wals()) {
            records.add(new RetireWalRecord(wal.brokerId(), wal.brokerEpoch()).versioned());
        }
        for (MemberState member : state.manifests().members()) {
            records.add(new MemberRecord(member.holding(WalLanes.NONE.in(store))).versioned());
        }
        for (String name : state.links().startingWith("").keySet()) {
            records.add(new LinkRecord(name, null).versioned());
        }
        unscopedAllows(state)
                .forEach(id -> records.add(
                        new ApiMessageAndVersion(new RemoveAccessControlEntryRecord().setId(id), (short) 0)));
        // Records were discarded, as in an unclean election. A new era is how transaction coordinators learn that.
        ImageWriterOptions options = new ImageWriterOptions.Builder(state.image()).build();
        for (TopicImage topic : state.image().topics().topicsById().values()) {
            topic.partitions().forEach((index, partition) -> {
                if (LeaderEras.hasNext(partition.leaderEpoch)) {
                    ApiMessageAndVersion changed = partition.toRecord(topic.id(), index, options);
                    ((PartitionRecord) changed.message())
                            .setLeaderEpoch(LeaderEras.next(partition.leaderEpoch))
                            .setPartitionEpoch(partition.partitionEpoch + 1);
                    records.add(changed);
                }
            });
        }
        return records;
    }

    /** Without their links, these would apply to all topics and groups. */
    private static List<Uuid> unscopedAllows(MirroredState state) {
        AclScopes scopes = new AclScopes(state.links());
        return state.image().acls().acls().entrySet().stream()
                .filter(entry -> {
                    StandardAcl acl = entry.getValue();
                    return acl.permissionType() == AclPermissionType.ALLOW
                            && (acl.patternType() == PatternType.PREFIXED
                                    || acl.resourceName().equals(ResourcePattern.WILDCARD_RESOURCE))
                            && scopes.isLimited(acl.toBinding());
                })
                .map(Map.Entry::getKey)
                .toList();
    }

    static List<String> notes(MirroredState state) {
        String acls = unscopedAllows(state).isEmpty()
                ? ""
                : " The prefixed and wildcard ALLOW ACLs that links had copied, or that their sources had revoked, were removed; add those that you need.";
        return state.links().startingWith(LINK_PREFIX).keySet().stream()
                .map(name -> "The cluster link " + name.substring(LINK_PREFIX.length())
                        + " was removed. Its topics are now ordinary topics, and nothing is sent to its source." + acls)
                .toList();
    }
}
