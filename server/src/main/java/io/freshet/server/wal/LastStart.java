// SPDX-License-Identifier: Apache-2.0
package io.freshet.server.wal;

import io.freshet.broker.config.WalKeys;
import io.freshet.common.stream.BlockWalMark;
import io.freshet.common.stream.StreamState;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.MemberState;
import io.freshet.metadata.MetadataNode;
import io.freshet.metadata.WalLanes;
import io.freshet.wal.block.BlockWalCheck.Known;
import io.freshet.wal.block.BlockWalCheck.Past;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/** What the quorum, as this node knows it, remembers of a broker's last start. */
public record LastStart(MetadataNode metadata, int brokerId) {
    /** Partitions that a message names. */
    private static final int NAMED_PARTITIONS = 10;

    private Optional<MemberState> member() {
        return metadata.manifests().member(brokerId);
    }

    /** The lanes that may contain records of that run that are not in any object; empty if nothing was kept. */
    public Optional<WalLanes> lanes() {
        return member().map(MemberState::lanes);
    }

    /** What its block WAL is to be compared with. */
    public Known blockWal() {
        Optional<MemberState> member = member();
        if (member.isEmpty()) {
            return new Known(null, false, "", past());
        }
        WalLanes lanes = member.get().lanes();
        BlockWalMark mark = lanes.block();
        String word = mark == null ? "epoch:" + member.get().brokerEpoch() : mark.word();
        return new Known(mark, lanes.mayHoldBlock() && !leads().isEmpty(), word, Past.KEPT);
    }

    private Past past() {
        if (leads().isEmpty()) {
            return metadata.image().cluster().brokers().containsKey(brokerId) ? Past.KEPT : Past.NONE;
        }
        return FreshetVersion.of(metadata.image()) < FreshetVersion.CLUSTER ? Past.KEPT : Past.LOST;
    }

    private record Led(String topic, int partition, long committedEnd, boolean isShared) {
        boolean isInternal() {
            return topic.startsWith("__");
        }

        @Override
        public String toString() {
            return topic + "-" + partition + " from offset " + committedEnd;
        }
    }

    /** The partitions that it led, those whose topics name a lane that fails over last. */
    private List<Led> leads() {
        MetadataImage image = metadata.image();
        List<Led> led = new ArrayList<>();
        for (TopicImage topic : image.topics().topicsById().values()) {
            boolean isShared = WalLanes.isShared(image.configs()
                    .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                    .get(WalKeys.WAL_LANE));
            topic.partitions().forEach((partition, registration) -> {
                if (registration.leader == brokerId) {
                    led.add(new Led(topic.name(), partition, committedEnd(topic, partition), isShared));
                }
            });
        }
        led.sort(Comparator.comparing(Led::isShared).thenComparing(Led::topic).thenComparing(Led::partition));
        return led;
    }

    private long committedEnd(TopicImage topic, int partition) {
        return metadata.manifests().streamId(topic.id(), partition).stream()
                .mapToObj(metadata.manifests()::stream)
                .flatMap(Optional::stream)
                .mapToLong(StreamState::endOffset)
                .findAny()
                .orElse(0);
    }

    /** What is lost with its block WAL, as far as anybody but that WAL knows. */
    public String atStake() {
        List<Led> led = leads();
        List<String> named = led.stream()
                .filter(partition -> !partition.isInternal())
                .limit(NAMED_PARTITIONS)
                .map(Led::toString)
                .collect(Collectors.toCollection(ArrayList::new));
        long internal = led.stream().filter(Led::isInternal).count();
        long more = led.size() - internal - named.size();
        if (more > 0) {
            named.add(more + " more partitions");
        }
        if (internal > 0) {
            named.add(internal + " partitions of internal topics");
        }
        return String.join(", ", named);
    }
}
