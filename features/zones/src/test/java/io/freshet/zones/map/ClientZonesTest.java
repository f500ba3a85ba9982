// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.map;

import static io.freshet.zones.map.ZonedCluster.LISTENER;
import static io.freshet.zones.map.ZonedCluster.broker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.metadata.FreshetVersion;
import io.freshet.zones.config.ZoneSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The zone settings, and the zones that they assign to clients. */
class ClientZonesTest {
    private final ZonedCluster cluster = new ZonedCluster();
    private final ClientZones zones = new ClientZones(cluster.maps, cluster.settings, "INTERNAL");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            freshet_az=a                                | a
            app,ws_az=b                                 | b
            warpstream_az=c,ws_pt=proxy-produce         | c
            automq_type=producer&automq_az=b&producer-1 | b
            app,diskless_az=B                           | b
            app;zone=c                                  | c
            app-freshet_az=a-StreamThread-1-consumer    | a
            freshet_az=a-1-configs                      | a-1
            timezone=a                                  | ''
            aws_az=a                                    | ''
            zone=asia                                   | ''
            zone=asia,freshet_az=b                      | b
            freshet_az=                                 | ''
            =a                                          | ''
            """)
    void readsMarks(String clientId, String zone) throws Exception {
        cluster.apply(broker(4, "a-1", LISTENER));
        assertThat(zoneOf(LISTENER, clientId, "10.0.0.1")).isEqualTo(zone);
    }

    @Test
    void prefersTheListenerThenTheMarkThenTheLongestPrefix() throws Exception {
        cluster.set("zone.listeners", "\"az_a : A; INTERNAL=b\"");
        cluster.set("zone.networks", "[10.0.0.0/8:a, 10.0.16.5/20=b, [2001:db8::]/33:c, 192.168.0.0/16:nowhere]");
        assertThat(zoneOf("AZ_A", "freshet_az=c", "10.0.16.1")).isEqualTo("a");
        assertThat(zoneOf(LISTENER, "freshet_az=c", "10.0.16.1")).isEqualTo("c");
        assertThat(zoneOf(LISTENER, "app", "10.0.31.255")).isEqualTo("b");
        assertThat(zoneOf(LISTENER, "app", "10.0.32.0")).isEqualTo("a");
        assertThat(zoneOf(LISTENER, "app", "2001:db8:7fff::1")).isEqualTo("c");
        assertThat(zoneOf(LISTENER, "app", "2001:db8:8000::1")).isEmpty();
        assertThat(zoneOf(LISTENER, "app", "192.168.0.1")).isEmpty();
        assertThat(zoneOf("INTERNAL", "app", "10.1.0.0")).isEqualTo("a");
        assertThat(zoneOf("INTERNAL", "broker-2", "10.1.0.0")).isEmpty();
        assertThat(zoneOf("INTERNAL", "share-dead-letters-2", "10.1.0.0")).isEmpty();
        assertThat(cluster.settings.warnings())
                .satisfiesExactly(
                        warning -> assertThat(warning).contains("[nowhere]"),
                        warning -> assertThat(warning).contains("ignored for INTERNAL"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zone.routing   | maybe                       | must be off, on or strict
            zone.listeners | AZ_A                        | expected listener:zone
            zone.listeners | x:a,X:b                     | also in zone a
            zone.networks  | 10.0.0.0/8                  | expected address/prefix:zone
            zone.networks  | a:10.0.0.0/8                | expected address/prefix:zone
            zone.networks  | 10.0.0.256/8:a              | is not an IPv4 or IPv6 address
            zone.networks  | 1:2:3/8:a                   | is not an IPv4 or IPv6 address
            zone.networks  | 10.0.0.0/33:a               | maximum prefix length of this address is 32
            zone.networks  | 10.0.0.0/8:a,10.1.0.0/8:b   | also in zone a
            """)
    void rejectsInvalidSettings(String name, String value, String problem) {
        assertThatThrownBy(() -> ZoneSettings.addTo(new ConfigDef()).parse(Map.of(name, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(name, problem);
    }

    @Test
    void overridesTheFileAndParsesOncePerChange() {
        cluster.set("zone.routing", " 'Strict' ");
        ZoneSettings before = cluster.settings.get();
        assertThat(before).isEqualTo(new ZoneSettings(ZoneSettings.Routing.STRICT, 7));
        cluster.set("log.retention.ms", "1");
        assertThat(cluster.settings.get()).isSameAs(before);
        cluster.set("zone.routing", null);
        assertThat(cluster.settings.get().routing()).isEqualTo(ZoneSettings.Routing.OFF);
    }

    @Test
    void warnsAboutAnOldFeatureLevelAndBrokersWithoutRack() {
        cluster.apply(FreshetVersion.record(FreshetVersion.TABLES).message(), broker(4, null, LISTENER));
        assertThat(cluster.settings.get().routing()).isEqualTo(ZoneSettings.Routing.OFF);
        assertThat(cluster.settings.warnings())
                .satisfiesExactly(
                        warning -> assertThat(warning).contains("--feature freshet.version=4"),
                        warning -> assertThat(warning).contains("brokers [4] have no zone"));
        cluster.apply(FreshetVersion.record(FreshetVersion.ZONES).message());
        assertThat(cluster.settings.get().routing()).isEqualTo(ZoneSettings.Routing.ON);
    }

    private String zoneOf(String listener, String clientId, String address) throws UnknownHostException {
        return zones.zoneOf(listener, clientId, InetAddress.getAllByName(address)[0]);
    }
}
