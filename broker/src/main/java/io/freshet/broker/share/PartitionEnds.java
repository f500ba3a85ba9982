// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.util.PartitionMetadataClient;

/** The latest offsets of partitions, asked of their leaders by Kafka's client, which is made when somebody wants to know one. */
public final class PartitionEnds implements PartitionMetadataClient {
    private final OnDemand<PartitionMetadataClient> kafkas;

    public PartitionEnds(Supplier<PartitionMetadataClient> maker) {
        this.kafkas = new OnDemand<>(maker, client -> Utils.closeQuietly(client, "partition end offset client"));
    }

    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(Set<TopicPartition> partitions) {
        return kafkas.get().listLatestOffsets(partitions);
    }

    @Override
    public void close() {
        kafkas.close();
    }
}
