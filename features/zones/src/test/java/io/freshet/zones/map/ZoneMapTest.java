// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.map;

import static io.freshet.zones.map.ZonedCluster.LISTENER;
import static io.freshet.zones.map.ZonedCluster.broker;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZoneMapTest {
    private static final List<String> ZONES = List.of("a", "b", "c");

    @Test
    void findsAZoneIgnoringCase() {
        ZoneMap map = map(3, -1);

        assertThat(List.of("a", "C", "d", "")).map(map::zoneNamed).containsExactly("a", "c", "", "");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 6, 10, 30, 100, 300})
    void sharesOwnersEvenlyAmongTheBrokersOfAZone(int brokers) {
        ZoneMap map = map(brokers, -1);
        for (String zone : ZONES) {
            List<Integer> owners = owners(map, brokers, zone);
            assertEven(map, owners, zone, brokers - owners.size());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 10, 30, 100, 300})
    void changesOnlyThePairsOfAFailedProxy(int brokers) {
        ZoneMap before = map(brokers, -1);
        List<Integer> owners = owners(before, brokers, "a");
        for (int failed = 0; failed < Math.min(brokers, 15); failed += ZONES.size()) {
            ZoneMap after = map(brokers, failed);
            for (int owner : owners) {
                int proxy = before.brokerFor(owner, "a");
                assertThat(after.brokerFor(owner, "a") != proxy).isEqualTo(proxy == failed);
            }
            assertEven(after, owners, "a", brokers - owners.size() - 1);
            assertThat(owners(before, brokers, "b"))
                    .allMatch(owner -> after.brokerFor(owner, "b") == before.brokerFor(owner, "b"));
        }
    }

    @Test
    void usesOnlyBrokersThatServeClients() {
        ZonedCluster cluster = new ZonedCluster();
        ZoneMap first = cluster.maps.get();
        assertThat(first.brokerFor(1, "b")).isEqualTo(2);
        cluster.set("log.retention.ms", "1");
        assertThat(cluster.maps.get()).isSameAs(first);
        cluster.apply(broker(2, "b", LISTENER).setFenced(true));
        assertThat(cluster.maps.get().brokerFor(1, "b")).isEqualTo(1);
        cluster.apply(broker(2, "b", LISTENER).setInControlledShutdown(true));
        assertThat(cluster.maps.get().brokerFor(1, "b")).isEqualTo(1);
        cluster.apply(broker(2, "b", "OTHER"));
        assertThat(cluster.routes(1).brokerFor(1, "b", LISTENER)).isEqualTo(1);
        assertThat(cluster.routes(1).brokerFor(1, "b", "OTHER")).isEqualTo(2);
        cluster.set("2", "broker.drained", "true");
        assertThat(cluster.maps.get().brokerFor(1, "b")).isEqualTo(1);
    }

    private static void assertEven(ZoneMap map, List<Integer> owners, String zone, int proxies) {
        Map<Integer, Long> loads = owners.stream()
                .collect(Collectors.groupingBy(owner -> map.brokerFor(owner, zone), Collectors.counting()));
        assertThat(loads).allSatisfy((proxy, load) -> {
            assertThat(map.zoneOf(proxy)).isEqualTo(zone);
            assertThat(load).isLessThanOrEqualTo((owners.size() + proxies - 1) / proxies);
        });
    }

    private static List<Integer> owners(ZoneMap map, int brokers, String zone) {
        return IntStream.range(0, brokers)
                .filter(id -> !map.zoneOf(id).equals(zone))
                .boxed()
                .toList();
    }

    private static ZoneMap map(int brokers, int failed) {
        return new ZoneMap(IntStream.range(0, brokers)
                .mapToObj(id -> new ZoneMap.Member(id, ZONES.get(id % ZONES.size()), id != failed))
                .toList());
    }
}
