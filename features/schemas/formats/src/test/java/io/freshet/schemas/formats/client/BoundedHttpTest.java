// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hc.client5.http.impl.InMemoryDnsResolver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BoundedHttpTest {
    /** Status 0 closes the connection without a response. */
    @ParameterizedTest
    @ValueSource(ints = {503, 0})
    void requestsLeaveAnAddressThatAcceptsConnectionsAndFails(int status) throws Exception {
        List<Integer> served = new CopyOnWriteArrayList<>();
        HttpServer good = serve("127.0.0.3", 0, 200, served);
        int port = good.getAddress().getPort();
        HttpServer bad = serve("127.0.0.1", port, status, served);
        InMemoryDnsResolver names = new InMemoryDnsResolver();
        try (Socket dead = new Socket();
                BoundedHttp client = new BoundedHttp(null, names)) {
            dead.bind(new InetSocketAddress("127.0.0.2", port));
            names.add(
                    "localhost",
                    bad.getAddress().getAddress(),
                    dead.getLocalAddress(),
                    good.getAddress().getAddress());
            URI url = URI.create("http://localhost:" + port);
            for (int i = 0; i < 3; i++) {
                Throwable error = catchThrowable(() -> client.send(url, Map.of(), new byte[0], Duration.ofMinutes(1)));
                assertThat(error != null).isEqualTo(i == 0 && status == 0);
            }
            assertThat(served).containsExactly(status, 200, 200);
        } finally {
            good.stop(0);
            bad.stop(0);
        }
    }

    @Test
    void requestsUseTheProxyOfTheEnvironmentWithItsPassword() throws Exception {
        HttpServer proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        proxy.createContext("/", exchange -> {
            boolean isKnown = "Basic dTpw".equals(exchange.getRequestHeaders().getFirst("Proxy-Authorization"));
            exchange.getResponseHeaders().add("Proxy-Authenticate", "Basic realm=\"p\"");
            exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"registry\"");
            exchange.sendResponseHeaders(isKnown ? 401 : 407, -1);
            exchange.close();
        });
        proxy.start();
        InMemoryDnsResolver names = new InMemoryDnsResolver();
        names.add("127.0.0.1", proxy.getAddress().getAddress());
        ServiceRoutes routes = new ServiceRoutes(
                Map.of("HTTP_PROXY", "u:p@127.0.0.1:" + proxy.getAddress().getPort()), new Properties());
        try (BoundedHttp client = new BoundedHttp(null, names, routes)) {
            URI url = URI.create("http://registry.invalid/subjects");
            assertThat(client.send(url, Map.of(), new byte[1], Duration.ofMinutes(1))
                            .status())
                    .as("the registry's own status")
                    .isEqualTo(401);
        } finally {
            proxy.stop(0);
        }
    }

    private static HttpServer serve(String host, int port, int status, List<Integer> served) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(host, port), 0);
        server.createContext("/", exchange -> {
            served.add(status);
            if (status != 0) {
                exchange.sendResponseHeaders(status, -1);
            }
            exchange.close();
        });
        server.start();
        return server;
    }

    @Test
    void aDeadFirstAddressIsSkippedAndTheConnectionIsReused() throws Exception {
        Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            connections.add(exchange.getRemoteAddress());
            exchange.sendResponseHeaders(200, 0);
            exchange.getRequestBody().transferTo(exchange.getResponseBody());
            exchange.close();
        });
        server.start();
        int port = server.getAddress().getPort();
        InMemoryDnsResolver names = new InMemoryDnsResolver();
        try (Socket dead = new Socket();
                BoundedHttp client = new BoundedHttp(null, names)) {
            dead.bind(new InetSocketAddress("127.0.0.2", port));
            names.add("localhost", dead.getLocalAddress(), InetAddress.getByName("127.0.0.1"));
            URI url = URI.create("http://user@localhost:" + port);
            for (byte i = 0; i < 2; i++) {
                assertThat(client.send(url, Map.of(), new byte[] {i}, Duration.ofMinutes(1))
                                .body())
                        .containsExactly(i);
            }
            assertThat(connections).hasSize(1);
        } finally {
            server.stop(0);
        }
    }
}
