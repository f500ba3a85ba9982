// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.quota;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.jspecify.annotations.Nullable;

/** The record bytes of a produce request or a fetch response, by the broker whose quotas apply. Used by one thread at a time. */
final class RecordBytes {
    private final @Nullable QuotaRouter router;
    private final Map<Integer, Long> byOwner = new HashMap<>();
    private long total;

    RecordBytes(@Nullable QuotaRouter router) {
        this.router = router;
    }

    long total() {
        return total;
    }

    /** The bytes of other brokers' partitions. */
    Map<Integer, Long> byOwner() {
        return byOwner;
    }

    void add(ProduceRequestData request) {
        for (ProduceRequestData.TopicProduceData topic : request.topicData()) {
            for (ProduceRequestData.PartitionProduceData partition : topic.partitionData()) {
                BaseRecords records = partition.records();
                add(topic.name(), topic.topicId(), partition.index(), records == null ? 0 : records.sizeInBytes());
            }
        }
    }

    void add(AbstractResponse response) {
        if (response instanceof FetchResponse fetch) {
            for (FetchResponseData.FetchableTopicResponse topic : fetch.data().responses()) {
                for (FetchResponseData.PartitionData partition : topic.partitions()) {
                    add(
                            topic.topic(),
                            topic.topicId(),
                            partition.partitionIndex(),
                            FetchResponse.recordsSize(partition));
                }
            }
        } else if (response instanceof ShareFetchResponse fetch) {
            for (ShareFetchResponseData.ShareFetchableTopicResponse topic :
                    fetch.data().responses()) {
                for (ShareFetchResponseData.PartitionData partition : topic.partitions()) {
                    total += ShareFetchResponse.recordsSize(partition); // only leaders serve share consumers
                }
            }
        }
    }

    private void add(String topic, Uuid topicId, int partition, long bytes) {
        total += bytes;
        int ownerId = router == null || bytes == 0 ? QuotaRouter.LOCAL : router.ownerOf(topic, topicId, partition);
        if (ownerId != QuotaRouter.LOCAL) {
            byOwner.merge(ownerId, bytes, Long::sum);
        }
    }
}
