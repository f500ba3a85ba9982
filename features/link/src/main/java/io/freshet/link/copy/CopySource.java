// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.copy;

import io.freshet.link.source.SourceChannel.Leader;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Records;

/** What a {@link PartitionCopy} asks the source outside its fetch session. */
interface CopySource {
    CompletableFuture<Leader> leader(TopicPartition partition);

    /** A broker that the latest metadata listed. */
    Optional<Node> broker(int id);

    /** Makes the next {@link #leader} of the topic's partitions ask the source. */
    void invalidate(String topic);

    CompletableFuture<Range> range(TopicPartition partition, Leader leader);

    /** At least the first batch from {@code offset} on, unless a quota throttles the request. */
    CompletableFuture<Records> read(TopicPartition partition, Leader leader, long offset);

    /** @param endOffset the high watermark */
    record Range(long startOffset, long endOffset) {}
}
