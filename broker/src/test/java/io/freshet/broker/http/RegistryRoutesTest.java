// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Threads;
import io.freshet.http.ConsoleServer;
import io.freshet.http.HealthSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLDecoder;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What clients get from the listeners themselves, before any request reaches the registry. */
@Timeout(60)
class RegistryRoutesTest {
    private static final ConsoleServer.Address ANY_PORT = new ConsoleServer.Address("127.0.0.1", 0, null);
    private static final HealthSource HEALTHY = new HealthSource() {
        @Override
        public List<String> notReadyReasons() {
            return List.of();
        }

        @Override
        public boolean isLive() {
            return true;
        }
    };

    @Test
    void errorsOfTheListenersHaveTheFormatOfTheApi() throws IOException {
        RegistryRoutes registry = new RegistryRoutes(true);
        try (Threads.SchedulerThread scheduler = Threads.scheduler("test");
                HttpGate gate = new HttpGate(
                        HttpAuthenticationMode.AUTO,
                        new HttpGate.Parts(1, Clock.system(), scheduler, Randomness.secure(), null))) {
            HttpRoutes routes = HttpRoutes.create(gate, () -> false);
            registry.addTo(routes);
            try (ConsoleServer shared = ConsoleServer.start(ANY_PORT, HEALTHY, routes.router());
                    ConsoleServer own =
                            ConsoleServer.startApi("registry.listener", ANY_PORT, HEALTHY, registry.newRouter(gate))) {
                assertErrors(shared, "/registry");
                assertErrors(own, "");
                assertThat(send(own, "GET /livez", "Host: localhost")).contains(" 200 ", "text/plain");
            }
        }
    }

    @Test
    void aPathThatIsNotUtf8IsRejected() {
        assertThat(RegistryRoutes.path(segments("/registry/subjects/gr%C3%B6%C3%9Fe"), 1))
                .containsExactly("subjects", "größe");
        assertThatThrownBy(() -> RegistryRoutes.path(segments("/registry/subjects/gr%F6%DFe"), 1))
                .hasMessageContaining("not valid UTF-8");
    }

    @Test
    void aBodyThatIsNotUtf8IsRejected() {
        assertThat(RegistryRoutes.text("größe".getBytes(UTF_8))).isEqualTo("größe");
        assertThatThrownBy(() -> RegistryRoutes.text("größe".getBytes(ISO_8859_1)))
                .hasMessageContaining("not valid UTF-8");
    }

    private static List<String> segments(String path) {
        return Stream.of(path.substring(1).split("/"))
                .map(segment -> URLDecoder.decode(segment, UTF_8))
                .toList();
    }

    private static void assertErrors(ConsoleServer server, String root) throws IOException {
        String register = "POST " + root + "/subjects/a/versions";
        assertThat(send(server, register, "Host: localhost", "Content-Length: 100000"))
                .startsWith("HTTP/1.1 503")
                .contains("application/vnd.schemaregistry.v1+json", "\"error_code\":503", "still starting");
        assertThat(send(server, "GET " + root + "/", "Host: localhost", "Accept: application/json"))
                .containsIgnoringCase("Content-Type: application/json")
                .contains("\"error_code\":503");
        assertThat(send(server, register, "Host: localhost", "Content-Length: 5000000"))
                .startsWith("HTTP/1.1 413")
                .contains("\"error_code\":413");
        assertThat(send(server, register, "Host: other.example")).contains("\"error_code\":40301");
        for (String url : List.of("/subjects/100%/versions", "/subjects?subjectPrefix=%zz")) {
            assertThat(send(server, "GET " + root + url, "Host: localhost"))
                    .startsWith("HTTP/1.1 400")
                    .contains("\"error_code\":400", "percent-encoding");
        }
        assertThat(send(server, "PATCH " + root + "/config", "Host: localhost")).contains("\"error_code\":405");
    }

    private static String send(ConsoleServer server, String line, String... headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.boundPort())) {
            String head = line + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
