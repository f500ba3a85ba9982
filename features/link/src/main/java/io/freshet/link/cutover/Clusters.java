// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.cutover;

import io.freshet.link.state.Link;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** What a switch or a return needs from the two clusters. */
interface Clusters {
    /** Of every partition of the topics in this cluster. UNAVAILABLE if a topic does not exist yet. */
    Map<TopicPartition, Integer> leaderEpochs(List<String> topics);

    /** A partition is ready when its writes are held and none is in flight. */
    CompletableFuture<Map<TopicPartition, Report>> writes(Link link);

    /** A partition is ready when all that was copied is durable. */
    CompletableFuture<Map<TopicPartition, Report>> copies(Link link);

    /** A partition is ready when the source has its whole log. */
    CompletableFuture<Map<TopicPartition, Report>> feeds(Link link);

    /** Fails if the source is not the cluster that the link was created for. */
    CompletableFuture<SourceState> source(Link link, List<String> topics);

    /** Lowers the group offsets beyond these ends. Completes with what failed, in whole sentences. */
    CompletableFuture<List<String>> limitGroupOffsets(Map<TopicPartition, Long> ends);

    /** What a switch without the source may lose, in whole sentences. */
    CompletableFuture<List<String>> losses(Link link, List<String> topics);

    /** The differences that a switch causes and that no gate rejects, in whole sentences. */
    CompletableFuture<List<String>> switchWarnings(Link link, List<String> topics);

    /** Makes the source reject the producers of the topics. Completes with whom it has fenced, in whole sentences. */
    CompletableFuture<List<String>> fence(Link link, List<String> topics);

    /** Lifts the fence of returned topics. Completes with what is left to do at the source, in whole sentences. */
    CompletableFuture<List<String>> unfence(Link link, List<String> topics);

    /** From now on, records that reach the finished topics at the source are a problem. Completes with warnings, in whole sentences. */
    CompletableFuture<List<String>> watchSource(Link link);

    /** Applies the source's latest revocations. Completes with what has prevented that, in whole sentences. */
    CompletableFuture<List<String>> followAcls(Link link);

    /** What was revoked only in this cluster, in whole sentences. */
    CompletableFuture<List<String>> revocations(Link link, List<String> topics);

    /** Whether the link has literal copies that their originals have yet to replace. */
    boolean hasNarrowedAcls(Link link);

    /** Makes the link's copies ordinary ACLs in their original form, or deletes the scoped ones. */
    CompletableFuture<Boolean> endScopes(Link link, boolean keepsAcls);

    /**
     * The report of a partition's leader. A partition whose leader does not respond has none.
     *
     * @param linkEpoch the topic's, as the leader saw it before it read the rest
     * @param endOffset of the local log
     * @param reachedOffset up to where the records are in both clusters; for writes, the end of those that were forwarded and acknowledged
     * @param failure why waiting is of no use; usually empty
     */
    record Report(
            long linkEpoch, int leaderEpoch, boolean isReady, long endOffset, long reachedOffset, String failure) {}

    /**
     * @param topicIds by name; empty strings if the source has no topic IDs
     * @param ends the high watermarks of all partitions
     * @param inTransaction the partitions whose last stable offset is below that
     */
    record SourceState(
            Map<String, String> topicIds, Map<TopicPartition, Long> ends, Set<TopicPartition> inTransaction) {}
}
