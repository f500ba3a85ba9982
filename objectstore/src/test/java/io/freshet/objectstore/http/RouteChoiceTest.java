// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.proxy.ProxyFallback;
import io.freshet.common.proxy.RouteChoice;
import io.freshet.common.proxy.RouteChoice.Client;
import io.freshet.common.proxy.RouteProbe.Reach;
import io.freshet.common.proxy.RouteProbe.Result;
import io.freshet.objectstore.testing.LoopbackServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RouteChoiceTest {
    private volatile int status = 200;
    private final LoopbackServer server = new LoopbackServer(request -> LoopbackServer.Response.json(200, ""));
    private final LoopbackServer proxy = new LoopbackServer(request -> LoopbackServer.Response.json(status, ""));
    private final Properties properties = new Properties();

    RouteChoiceTest() throws IOException {}

    @AfterEach
    void close() {
        server.close();
        proxy.close();
    }

    private RouteChoice choice(Client client, String scheme, int port, String variable) {
        return RouteChoice.of(client, scheme, "127.0.0.1", port, Map.of(variable, proxy.address()), properties);
    }

    private RouteChoice ofExistingCluster(Client client, String scheme, int port, String variable) {
        properties.setProperty(ProxyFallback.PROPERTY, "true");
        return choice(client, scheme, port, variable);
    }

    @ParameterizedTest
    @EnumSource
    void aNewClusterNeverBypassesItsProxy(Client client) {
        for (String variable : new String[] {"HTTP_PROXY", "HTTPS_PROXY"}) {
            assertThat(choice(client, "https", server.port(), variable).select(route -> {
                        throw new AssertionError("probed " + route);
                    }))
                    .hasToString(proxy.address());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "AWS, https, HTTPS_PROXY, true",
        "AWS, https, HTTP_PROXY, false",
        "GOOGLE_OR_AZURE, https, HTTPS_PROXY, false",
        "GOOGLE_OR_AZURE, https, HTTP_PROXY, true",
        "GOOGLE_OR_AZURE, http, HTTP_PROXY, true",
        "SERVICE, https, HTTPS_PROXY, true",
        "SERVICE, http, HTTP_PROXY, true"
    })
    void aFailingProxyIsBypassedOnlyWhereEarlierReleasesDid(
            Client client, String scheme, String variable, boolean isDirect) {
        RouteChoice choice = ofExistingCluster(client, scheme, server.port(), variable);
        assertThat(choice.select(route -> route == null ? Result.ACCEPTED : new Result(Reach.NONE, "down")) == null)
                .isEqualTo(isDirect);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/8, 10.200.3.4, true",
        "10.0.0.0/9, 10.200.3.4, false",
        "10.200.3.4/32, 10.200.3.4, true",
        "10.0.0.0/33, 10.200.3.4, false",
        "10.0.0.0/8, minio.test, false",
        "minio.test:9000, minio.test, true",
        ".test:9000, minio.test, true",
        "minio.test:9001, minio.test, false"
    })
    void noProxyAcceptsPortsAndRanges(String entry, String host, boolean isDirect) {
        Map<String, String> environment = Map.of("HTTPS_PROXY", "proxy.test:3128", "no_proxy", "other, " + entry);
        RouteChoice choice = RouteChoice.of(Client.AWS, "https", host, 9000, environment, properties);
        assertThat(choice.configured() == null).isEqualTo(isDirect);

        properties.setProperty(ProxyFallback.PROPERTY, "true");
        RouteChoice existing = RouteChoice.of(Client.AWS, "https", host, 9000, environment, properties);
        assertThat(existing.fallback() != null).isEqualTo(isDirect);
    }

    @Test
    void anExistingClusterPrefersAWorkingProxyAndKeepsIt() {
        RouteChoice choice = ofExistingCluster(Client.SERVICE, "http", server.port(), "HTTP_PROXY");
        assertThat(choice.select()).hasToString(proxy.address());
        status = 502;
        assertThat(choice.select()).hasToString(proxy.address());
    }

    @Test
    void aBypassIsReportedWithItsCause() {
        status = 407;
        assertThat(ofExistingCluster(Client.SERVICE, "http", server.port(), "HTTP_PROXY")
                        .select())
                .isNull();
        assertThat(ProxyFallback.problems())
                .anySatisfy(problem -> assertThat(problem)
                        .contains(proxy.address() + " (the proxy responded with status 407)", "connects directly"));
    }

    @Test
    void aRejectionOnBothRoutesIsNotTheFaultOfTheProxy() {
        assertThat(ofExistingCluster(Client.AWS, "https", server.port(), "HTTPS_PROXY")
                        .select(route -> new Result(Reach.REJECTED, "status 403")))
                .hasToString(proxy.address());
    }

    @Test
    void anOutageSelectsNoRoute() throws IOException {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            RouteChoice choice = ofExistingCluster(Client.SERVICE, "http", notListening.getLocalPort(), "HTTP_PROXY");
            for (int failure : new int[] {403, 407, 502}) {
                status = failure;
                assertThatThrownBy(choice::select).hasMessageContaining("status " + failure + ") or directly");
                assertThat(choice.selectOrConfigured()).hasToString(proxy.address());
            }
            status = 404;
            assertThat(choice.select()).hasToString(proxy.address());
        }
    }

    @Test
    void anInvalidPortStopsOnlyANewCluster() {
        properties.putAll(Map.of("https.proxyHost", "127.0.0.1", "https.proxyPort", ""));
        assertThat(ofExistingCluster(Client.AWS, "https", server.port(), "OTHER")
                        .select())
                .isNull();
        assertThat(ProxyFallback.problems()).anyMatch(problem -> problem.startsWith("Ignoring https.proxyHost"));

        properties.setProperty(ProxyFallback.PROPERTY, "false");
        assertThatThrownBy(() -> choice(Client.AWS, "https", server.port(), "OTHER"))
                .hasMessageContaining("Cannot use https.proxyHost");
    }
}
