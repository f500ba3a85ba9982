// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.runtime.Clock;
import io.freshet.link.state.Link;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Reads the state of topics in a source. It blocks. */
final class SourceReader extends ClusterReader {

    private final Admin admin;
    private final Link link;
    private final Clock clock;

    SourceReader(Admin admin, Link link, Clock clock) {
        super(admin, "the source", clock);
        this.admin = admin;
        this.link = link;
        this.clock = clock;
    }

    /** With the operations that the link's user may perform. INVALID if the address now belongs to another cluster. */
    Map<String, TopicDescription> topics(List<String> names) {
        KafkaFuture<String> clusterId = admin.describeCluster().clusterId();
        var withOperations = admin.describeTopics(names, new DescribeTopicsOptions().includeAuthorizedOperations(true));
        String found = get("contacting the source at " + link.bootstrap(), clusterId);
        if (!link.sourceClusterId().equals(found)) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The cluster at " + link.bootstrap() + " has the ID " + found + ", but the link was created for "
                            + link.sourceClusterId() + ". Correct the link's address");
        }
        try {
            return described(withOperations);
        } catch (FreshetException e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                return described(admin.describeTopics(names)); // Kafka reports operations from version 2.3 on.
            }
            throw e;
        }
    }

    /** The topics that the source stores in message format v0 or v1. From version 3.0 on, Kafka usually ignores the setting. */
    List<String> inOldFormat(List<String> names) {
        List<String> old = new ArrayList<>();
        configs(names).forEach((topic, config) -> {
            ConfigEntry format = config.get("message.format.version");
            if (format != null && String.valueOf(format.value()).matches("0\\.(8|9|10)\\b.*")) {
                old.add(topic);
            }
        });
        return old;
    }

    private Map<String, TopicDescription> described(DescribeTopicsResult topics) {
        Map<String, TopicDescription> described = new HashMap<>();
        topics.topicNameValues()
                .forEach((name, topic) ->
                        described.put(name, get("describing topic " + name + " in the source", topic)));
        return described;
    }

    Clusters.SourceState state(List<String> names) {
        Map<String, String> ids = new HashMap<>();
        Set<TopicPartition> partitions = new HashSet<>();
        topics(names).forEach((name, topic) -> {
            ids.put(name, idOf(topic));
            topic.partitions().forEach(partition -> partitions.add(new TopicPartition(name, partition.partition())));
        });
        // In this order, a write between the two requests does not look like an open transaction.
        Map<TopicPartition, Long> ends = offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
        Set<TopicPartition> inTransaction = new HashSet<>();
        offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED).forEach((partition, stable) -> {
            if (stable < ends.merge(partition, stable, Math::max)) {
                inTransaction.add(partition);
            }
        });
        return new Clusters.SourceState(ids, ends, inTransaction);
    }

    static String idOf(TopicDescription topic) {
        return topic.topicId() == null || topic.topicId().equals(Uuid.ZERO_UUID)
                ? ""
                : topic.topicId().toString();
    }

    /** Empty if the source has no authorizer. */
    Collection<AclBinding> acls() {
        return getUnless(
                SecurityDisabledException.class,
                "reading the source's ACLs",
                admin.describeAcls(AclBindingFilter.ANY).values());
    }

    /** Whether the link's user has a permission on the cluster. Assumed before Kafka 2.3, which does not report permissions. */
    boolean may(AclOperation operation) {
        var lacking = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                .authorizedOperations()
                .thenApply(allowed ->
                        allowed == null || allowed.contains(operation) ? List.<AclOperation>of() : List.of(operation));
        return getUnless(UnsupportedVersionException.class, "reading the permissions of the link's user", lacking)
                .isEmpty();
    }

    /** The shortest of a few. */
    long roundTripNanos() {
        long shortest = Long.MAX_VALUE;
        for (int i = 0; i < 3; i++) {
            long start = clock.nanoTime();
            get("contacting the source", admin.describeCluster().clusterId());
            shortest = Math.min(shortest, clock.nanoTime() - start);
        }
        return Math.max(1, shortest);
    }
}
