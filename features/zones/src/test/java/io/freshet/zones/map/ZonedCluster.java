// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.map;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.config.FreshetKeys;
import io.freshet.broker.fake.FakeRequest;
import io.freshet.common.runtime.Clock;
import io.freshet.metadata.FreshetVersion;
import io.freshet.protocol.KafkaRequest;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.server.common.MetadataVersion;
import org.jspecify.annotations.Nullable;

/** The metadata of brokers 1, 2 and 3 in zones a, b and c, with routing on and one partition that broker 1 leads. */
public final class ZonedCluster implements Clock {
    public static final String LISTENER = "PLAINTEXT";
    public static final TopicPartition PARTITION = new TopicPartition("t", 0);
    public static final Uuid TOPIC_ID = new Uuid(7, 7);
    public static final int LEADER_EPOCH = 5;

    private MetadataImage image = MetadataImage.EMPTY;
    private long nowNanos;

    public final ZoneMaps maps = new ZoneMaps(this::image);
    public final LiveZoneSettings settings = new LiveZoneSettings(
            new AbstractConfig(FreshetKeys.CONFIG_DEF, Map.of("zone.relay.linger.ms", "7"), false), "INTERNAL", image);

    public ZonedCluster() {
        apply(
                new FeatureLevelRecord()
                        .setName(MetadataVersion.FEATURE_NAME)
                        .setFeatureLevel(MetadataVersion.latestProduction().featureLevel()),
                FreshetVersion.record(FreshetVersion.ZONES).message(),
                broker(1, "a", LISTENER),
                broker(2, "b", LISTENER),
                broker(3, "c", LISTENER),
                new TopicRecord().setName(PARTITION.topic()).setTopicId(TOPIC_ID),
                new PartitionRecord()
                        .setPartitionId(0)
                        .setTopicId(TOPIC_ID)
                        .setLeader(1)
                        .setLeaderEpoch(LEADER_EPOCH)
                        .setReplicas(List.of(1))
                        .setIsr(List.of(1)));
        set("zone.routing", "on");
    }

    public static RegisterBrokerRecord broker(int id, @Nullable String rack, String listener) {
        RegisterBrokerRecord broker =
                new RegisterBrokerRecord().setBrokerId(id).setRack(rack).setFenced(false);
        broker.endPoints()
                .add(new RegisterBrokerRecord.BrokerEndpoint()
                        .setName(listener)
                        .setHost("host-" + id)
                        .setPort(9092));
        return broker;
    }

    public void set(String name, @Nullable String value) {
        set("", name, value);
    }

    public void set(String brokerId, String name, @Nullable String value) {
        apply(new ConfigRecord()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName(brokerId)
                .setName(name)
                .setValue(value));
    }

    public void apply(ApiMessage... records) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        List.of(records).forEach(delta::replay);
        image = delta.apply(new MetadataProvenance(image.provenance().lastContainedOffset() + 1, 1, 0, true));
        settings.onChange(delta, image);
    }

    public MetadataImage image() {
        return image;
    }

    public Routes routes(int nodeId) {
        return new Routes(nodeId, this::image, maps, settings, this);
    }

    public KafkaRequest request(AbstractRequest body, String zone, String connection) {
        long receivedNanos = nowNanos;
        return new DelegatingRequest(new FakeRequest(body)) {
            @Override
            public String clientZone() {
                return zone;
            }

            @Override
            public String connectionId() {
                return connection;
            }

            @Override
            public long receivedNanos() {
                return receivedNanos;
            }
        };
    }

    public void advanceMs(long ms) {
        nowNanos += MILLISECONDS.toNanos(ms);
    }

    @Override
    public long wallMs() {
        return nowNanos / 1_000_000;
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }
}
