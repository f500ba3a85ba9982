// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.map;

import static io.freshet.zones.map.ZonedCluster.LISTENER;
import static io.freshet.zones.map.ZonedCluster.PARTITION;
import static io.freshet.zones.map.ZonedCluster.broker;
import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.broker.api.DelegatingRequest;
import io.freshet.protocol.KafkaRequest;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

class RoutesTest {
    private static final Route TO_PROXY = new Route(Route.Kind.REDIRECT, 2);
    private static final Route FOR_OWNER = new Route(Route.Kind.PROXY, 1);

    private final ZonedCluster cluster = new ZonedCluster();
    private final Routes owner = cluster.routes(1);
    private final Routes proxy = cluster.routes(2);

    @Test
    void servesEachZoneByItsOwnBroker() {
        assertThat(produce(owner, "a", -1, "1")).isEqualTo(Route.LOCAL);
        assertThat(produce(owner, "", -1, "2")).isEqualTo(Route.LOCAL);
        assertThat(produce(owner, "b", -1, "3")).isEqualTo(TO_PROXY);
        assertThat(produce(proxy, "b", -1, "4")).isEqualTo(FOR_OWNER);
        assertThat(produce(proxy, "c", -1, "5")).isEqualTo(Route.LOCAL);
        assertThat(produce(proxy, "", -1, "6")).isEqualTo(Route.LOCAL);
        cluster.apply(broker(1, "a", LISTENER).setFenced(true));
        assertThat(produce(proxy, "b", -1, "4")).isEqualTo(Route.LOCAL);
    }

    @Test
    void servesAClientThatKeepsReturningUntilTheBrokersChange() {
        assertThat(attemptsUntil(Route.LOCAL, attempt -> produce(owner, "b", -1, "1")))
                .isEqualTo(4);
        assertThat(attemptsUntil(FOR_OWNER, attempt -> produce(proxy, "", -1, "2")))
                .isEqualTo(4);
        cluster.advanceMs(300_000);
        assertThat(produce(owner, "b", -1, "1")).isEqualTo(Route.LOCAL);
        cluster.apply(broker(4, "c", LISTENER));
        assertThat(produce(owner, "b", -1, "1")).isEqualTo(TO_PROXY);
    }

    @Test
    void servesAClientThatReconnectsAfterEachRedirect() {
        assertThat(attemptsUntil(Route.LOCAL, attempt -> produce(owner, "b", -1, "connection-" + attempt)))
                .isEqualTo(13);
    }

    @Test
    void countsPipelinedRequestsAsOneAttempt() {
        for (int i = 0; i < 20; i++) {
            assertThat(produce(owner, "b", -1, "1")).isEqualTo(TO_PROXY);
            cluster.advanceMs(1);
        }
    }

    @Test
    void offersThePreferredReplicaAgain() {
        for (int lease = 0; lease < 30; lease++) {
            assertThat(fetchWithRack()).isEqualTo(TO_PROXY);
            cluster.advanceMs(300_000);
        }
        assertThat(attemptsUntil(Route.LOCAL, attempt -> fetchWithRack())).isEqualTo(21);
        assertThat(attemptsUntil(TO_PROXY, attempt -> fetchWithRack())).isBetween(100, 102);
    }

    @Test
    void aFormerProxyStillServesAConsumerInItsRackUnlessThatIsTheJavaClient() {
        KafkaRequest fetch = cluster.request(new FetchRequest(new FetchRequestData(), (short) 11), "", "1");
        KafkaRequest librdkafka = from(new ClientInformation("librdkafka", "2.0.2"), fetch);
        KafkaRequest java = from(new ClientInformation("apache-kafka-java", "4.3.1"), fetch);

        cluster.set("2", "broker.drained", "true");
        assertThat(proxy.of(librdkafka, "b", PARTITION)).isEqualTo(FOR_OWNER);
        cluster.set("zone.routing", "off");
        assertThat(proxy.of(librdkafka, "b", PARTITION)).isEqualTo(FOR_OWNER);
        assertThat(proxy.of(librdkafka, "c", PARTITION)).isEqualTo(Route.LOCAL);
        assertThat(owner.of(librdkafka, "a", PARTITION)).isEqualTo(Route.LOCAL);
        assertThat(proxy.of(java, "b", PARTITION)).isEqualTo(Route.LOCAL);
    }

    @Test
    void neverRejectsRecordsThatAreNotAcknowledged() {
        assertThat(produce(owner, "b", 0, "1")).isEqualTo(Route.LOCAL);
        assertThat(produce(proxy, "c", 0, "2")).isEqualTo(FOR_OWNER);
        cluster.set("2", "broker.drained", "true");
        assertThat(produce(proxy, "b", 0, "3")).isEqualTo(FOR_OWNER);
        cluster.set("zone.routing", "off");
        assertThat(produce(proxy, "b", 0, "3")).isEqualTo(FOR_OWNER);
        assertThat(produce(proxy, "b", 1, "4")).isEqualTo(Route.LOCAL);
        cluster.advanceMs(601_000);
        assertThat(proxy.isEnabled()).isFalse();
    }

    @Test
    void neverRedirectsAProducerThatMayBeKafkajs() {
        ProduceRequest body = new ProduceRequest(new ProduceRequestData().setAcks((short) -1), (short) 7);
        KafkaRequest named = cluster.request(body, "b", "1");
        KafkaRequest unnamed = from(ClientInformation.EMPTY, named);

        assertThat(owner.of(unnamed, "b", PARTITION)).isEqualTo(Route.LOCAL);
        assertThat(proxy.of(unnamed, "b", PARTITION)).isEqualTo(FOR_OWNER);
        assertThat(owner.of(named, "b", PARTITION)).isEqualTo(TO_PROXY);
    }

    @Test
    void servesRequestsThatItCannotCount() {
        Redirects redirects = new Redirects(3, Long.MAX_VALUE);
        for (int i = 0; i < Redirects.MAX_ENTRIES; i++) {
            redirects.allows(i, "", 0);
        }
        assertThat(redirects.allows(-1, "", 0)).isFalse();
        assertThat(redirects.allows(-1, "", 11_000_000_000L)).isTrue();
    }

    private static KafkaRequest from(ClientInformation software, KafkaRequest request) {
        return new DelegatingRequest(request) {
            @Override
            public RequestContext context() {
                return new RequestContext(
                        header(),
                        connectionId(),
                        clientAddress(),
                        principal(),
                        request.context().listenerName,
                        SecurityProtocol.PLAINTEXT,
                        software,
                        false);
            }
        };
    }

    private int attemptsUntil(Route expected, IntFunction<Route> request) {
        int attempt = 1;
        while (attempt < 1_000 && !request.apply(attempt).equals(expected)) {
            cluster.advanceMs(100);
            attempt++;
        }
        return attempt;
    }

    private Route produce(Routes routes, String zone, int acks, String connection) {
        ProduceRequest body = new ProduceRequest(new ProduceRequestData().setAcks((short) acks), (short) 11);
        return routes.of(cluster.request(body, zone, connection), zone, PARTITION);
    }

    private Route fetchWithRack() {
        return owner.of(cluster.request(new FetchRequest(new FetchRequestData(), (short) 16), "", "1"), "b", PARTITION);
    }
}
