// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.broker.traffic.ClientsWithoutZone.Client;
import io.freshet.broker.traffic.TopicTraffic;
import io.freshet.broker.traffic.TrafficByTopic;
import io.freshet.protocol.KafkaRequest;
import io.freshet.zones.map.ZoneMap;
import io.freshet.zones.meter.ZoneBytes;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.api.Test;

class ClientMeterTest {
    private static final Uuid TOPIC = new Uuid(1, 2);
    private static final MemoryRecords RECORDS =
            MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1000]));
    private static final long SIZE = RECORDS.sizeInBytes();

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final TrafficByTopic traffic = new TrafficByTopic("a");
    private final TopicTraffic topic = traffic.count(new TopicIdPartition(TOPIC, 0, "orders"));
    private final ZoneMap map =
            new ZoneMap(List.of(new ZoneMap.Member(1, "a", true), new ZoneMap.Member(2, "b", true)));
    private final ClientMeter meter =
            new ClientMeter("a", () -> map, () -> MetadataImage.EMPTY, new ZoneBytes(meters), traffic);

    @Test
    void clientsOfTheSameZoneAreNotCounted() {
        produce("a");
        fetch("a", "b");
        fetch("", "a");
        shareFetch("a");

        assertThat(meters.getMeters()).isEmpty();
    }

    @Test
    void clientsOfAnotherZoneAreCountedInTheDirectionOfTheRecords() {
        produce("b");
        fetch("b", "");
        fetch("", "b");
        shareFetch("b");

        assertThat(crossed()).isEqualTo(Map.of("produce b a", SIZE, "fetch a b", 3 * SIZE));
        assertThat(topic.totals().otherZoneBytesIn()).isEqualTo(SIZE);
        assertThat(topic.totals().otherZoneBytesOut()).isEqualTo(3 * SIZE);
        assertThat(traffic.clientsWithoutZone().largest(10, 0)).isEmpty();
    }

    @Test
    void clientsWithoutAZoneOrWithAnUnregisteredRackAreListed() {
        produce("");
        fetch("", "");
        fetch("", "elsewhere");
        shareFetch("");

        assertThat(crossed()).isEqualTo(Map.of("produce unknown a", SIZE, "fetch a unknown", 3 * SIZE));
        assertThat(topic.totals().unknownZoneBytes()).isEqualTo(4 * SIZE);
        assertThat(traffic.clientsWithoutZone().largest(10, 0))
                .containsExactly(new Client("test-client", "ANONYMOUS", "127.0.0.1", 4 * SIZE));
    }

    private Map<String, Long> crossed() {
        return meters.find("freshet.zone.bytes").counters().stream()
                .collect(Collectors.toMap(ClientMeterTest::path, counter -> (long) counter.count()));
    }

    private static String path(Counter counter) {
        var id = counter.getId();
        return id.getTag("kind") + " " + id.getTag("from") + " " + id.getTag("to");
    }

    private void produce(String zone) {
        ProduceRequestData data = new ProduceRequestData();
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setTopicId(TOPIC)
                        .setPartitionData(List.of(
                                new ProduceRequestData.PartitionProduceData().setRecords(RECORDS),
                                new ProduceRequestData.PartitionProduceData().setIndex(1))));
        metered(new ProduceRequest(data, (short) 13), zone);
    }

    private void fetch(String zone, String rack) {
        metered(new FetchRequest(new FetchRequestData().setRackId(rack), (short) 16), zone)
                .respond(FetchResponse.of(new FetchResponseData()
                        .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                                .setTopicId(TOPIC)
                                .setPartitions(List.of(new FetchResponseData.PartitionData().setRecords(RECORDS)))))));
    }

    private void shareFetch(String zone) {
        ShareFetchResponseData data = new ShareFetchResponseData();
        data.responses()
                .add(new ShareFetchResponseData.ShareFetchableTopicResponse()
                        .setTopicId(TOPIC)
                        .setPartitions(List.of(new ShareFetchResponseData.PartitionData().setRecords(RECORDS))));
        metered(new ShareFetchRequest(new ShareFetchRequestData(), (short) 1), zone)
                .respond(ShareFetchResponse.parse(MessageUtil.toByteBufferAccessor(data, (short) 1), (short) 1));
    }

    private KafkaRequest metered(AbstractRequest body, String zone) {
        return meter.metered(new DelegatingRequest(new FakeRequest(body)) {
            @Override
            public String clientZone() {
                return zone;
            }
        });
    }
}
