// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.share;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.util.PartitionMetadataClient;

/** Fetches the latest offsets of partitions from their leaders with Kafka's client, which is created on first use. */
public final class PartitionEnds implements PartitionMetadataClient {
    private final Lazy<PartitionMetadataClient> kafkas;

    public PartitionEnds(Supplier<PartitionMetadataClient> maker) {
        this.kafkas = new Lazy<>(maker, client -> Utils.closeQuietly(client, "partition end offset client"));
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
