// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.traffic;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.broker.produce.ProduceHandler.FeatureStage;
import io.freshet.broker.traffic.TopicTraffic;
import io.freshet.broker.traffic.TrafficByTopic;
import io.freshet.protocol.KafkaRequest;
import io.freshet.protocol.RequestHandler;
import io.freshet.zones.context.ZoneContext;
import io.freshet.zones.context.ZonePart;
import io.freshet.zones.map.ZoneMap;
import io.freshet.zones.meter.ZoneBytes;
import io.freshet.zones.meter.ZoneBytes.Kind;
import io.micrometer.core.instrument.Gauge;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/** Counts the record bytes between this broker and clients whose zone is another one, or unknown. Thread-safe. */
public final class ClientMeter {
    private final String zone;
    private final Supplier<ZoneMap> map;
    private final Supplier<MetadataImage> image;
    private final ZoneBytes bytes;
    private final TrafficByTopic traffic;

    ClientMeter(
            String zone,
            Supplier<ZoneMap> map,
            Supplier<MetadataImage> image,
            ZoneBytes bytes,
            TrafficByTopic traffic) {
        this.zone = zone;
        this.map = map;
        this.image = image;
        this.bytes = bytes;
        this.traffic = traffic;
    }

    /** A broker without a rack counts nothing. */
    public static ZonePart start(ZoneContext context) {
        if (!context.zone().isEmpty()) {
            ClientMeter meter = new ClientMeter(
                    context.zone(),
                    context.map(),
                    context.broker().metadata()::image,
                    context.bytes(),
                    context.broker().topics().traffic());
            Gauge.builder("freshet.zone.routing.enabled", () -> context.routes().isOn() ? 1 : 0)
                    .register(context.broker().services().meters());
            UnaryOperator<RequestHandler> metering = next -> request -> next.handle(meter.metered(request));
            context.broker().topics().produceStages().accept(FeatureStage.METERING, metering);
            context.broker().endpoints().kafka().wrap(ApiKeys.FETCH, metering);
            context.broker().endpoints().kafka().wrap(ApiKeys.SHARE_FETCH, metering);
        }
        return () -> {};
    }

    /** Counts a produce request now, because its bytes have crossed whatever its outcome, and a fetch when it gets its response. */
    KafkaRequest metered(KafkaRequest request) {
        String clientZone = zoneOf(request);
        if (clientZone.equals(zone)) {
            return request;
        }
        if (request.body() instanceof ProduceRequest produce) {
            long total = countTopics(
                    produce,
                    clientZone.isEmpty()
                            ? TopicTraffic::exchangedWithUnknownZone
                            : TopicTraffic::receivedFromOtherZone);
            bytes.crossed(Kind.PRODUCE, clientZone, zone, total);
            countClient(request, clientZone, total);
            return request;
        }
        return new DelegatingRequest(request) {
            @Override
            public void respond(AbstractResponse response) {
                long total = countTopics(
                        response,
                        clientZone.isEmpty() ? TopicTraffic::exchangedWithUnknownZone : TopicTraffic::sentToOtherZone);
                bytes.crossed(Kind.FETCH, zone, clientZone, total);
                countClient(request, clientZone, total);
                super.respond(response);
            }
        };
    }

    /** A rack that no broker has is unknown, so that a client's text never becomes a label. */
    private String zoneOf(KafkaRequest request) {
        if (request.clientZone().isEmpty() && request.body() instanceof FetchRequest fetch) {
            return map.get().zoneNamed(fetch.data().rackId());
        }
        return request.clientZone();
    }

    private void countClient(KafkaRequest request, String clientZone, long total) {
        if (clientZone.isEmpty() && total > 0) {
            traffic.clientsWithoutZone().add(request, total);
        }
    }

    private long countTopics(ProduceRequest request, ObjLongConsumer<TopicTraffic> count) {
        long total = 0;
        for (var topic : request.data().topicData()) {
            long size = 0;
            for (var partition : topic.partitionData()) {
                size += partition.records() == null ? 0 : partition.records().sizeInBytes();
            }
            countTopic(topic.topicId(), topic.name(), size, count);
            total += size;
        }
        return total;
    }

    private long countTopics(AbstractResponse response, ObjLongConsumer<TopicTraffic> count) {
        long total = 0;
        if (response instanceof FetchResponse fetch) {
            for (var topic : fetch.data().responses()) {
                long size = 0;
                for (var partition : topic.partitions()) {
                    size += FetchResponse.recordsSize(partition);
                }
                countTopic(topic.topicId(), topic.topic(), size, count);
                total += size;
            }
        } else if (response instanceof ShareFetchResponse fetch) {
            for (var topic : fetch.data().responses()) {
                long size = 0;
                for (var partition : topic.partitions()) {
                    size += ShareFetchResponse.recordsSize(partition);
                }
                countTopic(topic.topicId(), "", size, count);
                total += size;
            }
        }
        return total;
    }

    /** Older versions of the requests identify a topic by its name. */
    private void countTopic(Uuid id, String name, long size, ObjLongConsumer<TopicTraffic> count) {
        if (size > 0) {
            TopicImage named = id.equals(Uuid.ZERO_UUID) ? image.get().topics().getTopic(name) : null;
            traffic.of(named == null ? id : named.id()).ifPresent(topic -> count.accept(topic, size));
        }
    }
}
