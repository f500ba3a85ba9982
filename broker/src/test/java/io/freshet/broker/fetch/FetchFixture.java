// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.Permissions;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.fake.ManualScheduler;
import io.freshet.broker.fake.ScriptedPartition;
import io.freshet.broker.fake.ScriptedPartitions;
import io.freshet.common.runtime.Clock;
import io.freshet.protocol.SlicedRecords;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchRequest.PartitionData;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;

/** A fetch handler over scripted partitions. */
abstract class FetchFixture {
    static final short NEWEST = 18;
    static final int WAIT_MS = 500;

    final ScriptedPartitions partitions = new ScriptedPartitions();
    final ManualScheduler scheduler = new ManualScheduler();
    final FetchHandler handler = handler(FetchHandler.DEFAULT_MAX_BYTES);

    FetchHandler handler(int maxBytes) {
        return new FetchHandler(
                partitions.led(),
                FetchSessions.create(Clock.system(), 16),
                scheduler,
                maxBytes,
                new SimpleMeterRegistry(),
                Permissions.ALL);
    }

    @AfterEach
    void close() {
        partitions.close();
    }

    static PartitionData from(ScriptedPartition partition, long offset, int maxBytes) {
        return from(partition, offset, maxBytes, Optional.empty(), Optional.empty());
    }

    static PartitionData from(
            ScriptedPartition partition, long offset, int maxBytes, Optional<Integer> epoch, Optional<Integer> last) {
        return new PartitionData(partition.id().topicId(), offset, 0, maxBytes, epoch, last);
    }

    static FetchRequest.Builder fetch(int minBytes, Map<TopicPartition, PartitionData> wanted) {
        return FetchRequest.Builder.forConsumer(NEWEST, WAIT_MS, minBytes, wanted)
                .metadata(FetchMetadata.LEGACY)
                .setMaxBytes(1 << 20);
    }

    static FetchRequest.Builder fetch(ScriptedPartition partition, PartitionData wanted) {
        return fetch(1, Map.of(partition.id().topicPartition(), wanted));
    }

    FakeRequest send(FetchRequest.Builder request) {
        return send(request, NEWEST);
    }

    FakeRequest send(FetchRequest.Builder request, short version) {
        FakeRequest sent = new FakeRequest(request.build(version));
        handler.handle(sent);
        return sent;
    }

    static FetchResponseData.PartitionData only(FakeRequest request) {
        List<FetchResponseData.FetchableTopicResponse> topics =
                request.response(FetchResponse.class).data().responses();
        assertThat(topics).hasSize(1);
        assertThat(topics.get(0).partitions()).hasSize(1);
        return topics.get(0).partitions().get(0);
    }

    static void assertRecords(FetchResponseData.PartitionData response, int slices) {
        assertThat(response.errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(response.records()).isInstanceOf(SlicedRecords.class);
        assertThat(((SlicedRecords) response.records()).slices()).hasSize(slices);
    }
}
