// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.api.SchemaId;
import io.freshet.schemas.formats.RegisteredSchema;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Contexts, soft deletes, GUIDs and tokens, against a server that responds to exact requests only. */
class RegistryDialectsTest {
    private static final SchemaId ONE = new SchemaId(1, null);
    private static final String NOT_FOUND = "{\"error_code\": 40403}";

    private final Map<String, String> responses = new ConcurrentHashMap<>();
    private final List<String> tokenRequests = new CopyOnWriteArrayList<>();
    private volatile String requiredHeaders = "null null";
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/token", exchange -> {
            tokenRequests.add(exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            send(exchange, 200, "{\"access_token\": \"t" + tokenRequests.size() + "\", \"expires_in\": 100}");
        });
        server.createContext("/", exchange -> {
            String headers = exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + exchange.getRequestHeaders().getFirst("target-sr-cluster");
            String query = exchange.getRequestURI().getQuery();
            String path = exchange.getRequestURI().getPath();
            String body = responses.get(path + (query == null ? "" : "?" + query));
            if (!headers.equals(requiredHeaders)) {
                send(exchange, 401, "{}");
            } else if (body == null) {
                send(
                        exchange,
                        404,
                        path.startsWith("/schemas/ids/") || path.startsWith("/subjects/") ? NOT_FOUND : "{}");
            } else {
                send(exchange, 200, body.replace('\'', '"'));
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static SchemaRegistry client(String address) {
        return SchemaRegistry.withoutRetries(RegistryAddress.parse(address), Duration.ofSeconds(10));
    }

    @Test
    void anIdAndItsSoftDeletedReferencesAreFoundInTheContextOfTheSubject() {
        responses.put("/schemas/ids/1", "{'schema': 'of the default context'}");
        responses.put(
                "/schemas/ids/1?subject=t-value",
                "{'schema': 'staged', 'references': [{'name': 'a', 'subject': 'address', 'version': 2}]}");
        String versions = "[{'subject': ':.staging:t-value', 'version': 1}]";
        responses.put("/schemas/ids/1/versions?subject=t-value", versions);
        responses.put("/schemas/ids/1/versions?deleted=true&subject=t-value", versions);
        responses.put("/subjects/:.staging:address/versions/2?deleted=true", "{'schema': 'used'}");

        assertThat(client(url()).byId(ONE, "t-value"))
                .isEqualTo(
                        new RegisteredSchema("AVRO", "staged", List.of(new RegisteredSchema.Reference("a", "used"))));
        assertThat(client(url()).isRegisteredUnder(ONE, "t-value")).isTrue();
    }

    @Test
    void aSchemaUnderAnotherSubjectIsFoundWhereTheSubjectIsAFilter() {
        responses.put("/schemas/ids/1", "{'schema': 'named after its record'}");
        responses.put("/schemas/ids/1/versions", "[{'subject': 'shop.Order', 'version': 1}]");

        assertThat(client(url()).byId(ONE, "t-value").text()).isEqualTo("named after its record");
        assertThat(client(url()).isRegisteredUnder(ONE, "t-value")).isFalse();
    }

    @Test
    void anIdUnderARecordNameInAnotherContextIsAmbiguous() {
        String versions = "/schemas/ids/1/versions?deleted=true&subject=:.eu:t-value";
        responses.put("/contexts", "['.', '.eu']");
        responses.put("/schemas/ids/1", "{'schema': 'login'}");
        responses.put("/schemas/ids/1?subject=:.eu:", "{'schema': 'order'}");
        for (String unrelated : List.of("u-value", "t-key", "t-2-shop.Order", "shop.proto")) {
            responses.put(versions, "[{'subject': ':.eu:" + unrelated + "'}]");
            assertThat(client(url()).byId(ONE, "t-value").text()).isEqualTo("login");
        }

        responses.put(versions, "[{'subject': ':.eu:t-shop.Order'}]");
        assertThat(client(url()).byId(ONE, "t-value").text()).isEqualTo("order");

        responses.put(versions, "[{'subject': ':.eu:shop.Order'}]");
        assertThatThrownBy(() -> client(url()).byId(ONE, "t-value")).hasMessageContaining("ambiguous");
        responses.put("/contexts/:.:/schemas/ids/1", "{'schema': 'login'}");
        assertThat(client(url() + "/contexts/:.:").byId(ONE, "t-value").text()).isEqualTo("login");
    }

    @Test
    void aReadOnlyArchiveDoesNotExcludeTheDefaultContext() {
        responses.put("/contexts", "['.', '.old']");
        responses.put("/schemas/ids/1/versions?subject=t-value", "[{'subject': 't-value'}]");
        responses.put("/subjects/:.old:t-value/versions", "[1]");
        responses.put("/mode/:.old:t-value?defaultToGlobal=true", "{'mode': 'READONLY'}");
        assertThat(client(url()).isRegisteredUnder(ONE, "t-value")).isTrue();

        responses.put("/mode/:.old:t-value?defaultToGlobal=false", "{'mode': 'READONLY'}");
        assertThatThrownBy(() -> client(url()).isRegisteredUnder(ONE, "t-value"))
                .hasMessageContaining("read-only");
    }

    @Test
    void aGuidIsResolvedInEachOfItsContexts() {
        SchemaId id = new SchemaId(-1, new UUID(1, 2));
        responses.put("/schemas/guids/" + id, "{'schema': 'global'}");
        responses.put("/schemas/guids/" + id + "/ids", "[{'context': '.', 'id': 4}, {'context': '.eu', 'id': 9}]");
        responses.put("/schemas/ids/9/versions?subject=:.eu:", "[{'subject': ':.eu:t-value', 'version': 1}]");

        assertThat(client(url()).byId(id, "t-value").text()).isEqualTo("global");
        assertThat(client(url()).isRegisteredUnder(id, "t-value")).isTrue();
        assertThat(client(url()).isRegisteredUnder(id, "u-value")).isFalse();
    }

    @Test
    void theReferencesOfAGuidAreResolvedInTheContextOfTheSubject() {
        SchemaId id = new SchemaId(-1, new UUID(1, 2));
        responses.put(
                "/schemas/guids/" + id,
                "{'schema': 'box', 'references': [{'name': 'a', 'subject': 'size', 'version': 1}]}");
        responses.put("/schemas/guids/" + id + "/ids", "[{'context': '.', 'id': 4}, {'context': '.us', 'id': 9}]");
        responses.put("/schemas/ids/9/versions?deleted=true&subject=:.us:t-value", "[{'subject': ':.us:t-value'}]");
        responses.put("/subjects/size/versions/1?deleted=true", "{'schema': 'meters'}");
        responses.put("/subjects/:.us:size/versions/1?deleted=true", "{'schema': 'feet'}");

        assertThat(client(url()).byId(id, "t-value").references())
                .containsExactly(new RegisteredSchema.Reference("a", "feet"));
        assertThatThrownBy(() -> client(url()).byId(id, "u-value")).hasMessageContaining("ambiguous");
    }

    @Test
    void aGuidIsMissingInARegistryWithoutGuidsButNotBehindAWrongUrl() {
        SchemaId id = new SchemaId(-1, new UUID(1, 2));
        assertThatThrownBy(() -> client(url()).byId(id, "t-value")).hasMessageContaining("no schema with GUID");
        assertThatThrownBy(() -> client(url() + "/wrong").byId(id, "t-value"))
                .hasMessageContaining("check the path")
                .isInstanceOfSatisfying(
                        FreshetException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.UNAVAILABLE));
    }

    @Test
    void aStaticTokenIsSent() {
        responses.put("/schemas/ids/1", "{'schema': 's'}");
        requiredHeaders = "Bearer a.b-c null";

        assertThat(client(url().replace("//", "//a.b-c@")).byId(ONE, "t").text())
                .isEqualTo("s");
        assertThat(client(url() + " bearer.auth.token=a.b-c").byId(ONE, "t").text())
                .isEqualTo("s");
        assertThatThrownBy(() -> client(url()).byId(ONE, "t"))
                .hasMessageContaining("401 (add a valid password or token");
    }

    @Test
    void anOAuthTokenIsReusedUntilTheRegistryRejectsIt() {
        responses.put("/schemas/ids/1", "{'schema': 's'}");
        List<String> events = new ArrayList<>();
        RegistryWaits waits = new RegistryWaits() {
            @Override
            public boolean isStopped() {
                return events.size() > 2;
            }

            @Override
            public void waiting(String reason) {
                events.add(reason);
            }

            @Override
            public void resumed() {
                events.add("resumed");
            }
        };
        SchemaRegistry registry = new SchemaRegistry(
                RegistryAddress.parse(url() + " bearer.auth.credentials.source=OAUTHBEARER bearer.auth.client.id=me"
                        + " bearer.auth.client.secret=a+b= bearer.auth.scope=x,y bearer.auth.logical.cluster=lsrc-1"
                        + " bearer.auth.issuer.endpoint.url=" + url() + "/token"),
                waits);

        requiredHeaders = "Bearer t1 lsrc-1";
        registry.byId(ONE, "t");
        registry.byId(ONE, "t");
        String basic = Base64.getEncoder().encodeToString("me:a%2Bb%3D".getBytes(StandardCharsets.UTF_8));
        assertThat(tokenRequests).containsExactly("Basic " + basic + " grant_type=client_credentials&scope=x+y");

        requiredHeaders = "Bearer t2 lsrc-1";
        assertThat(registry.byId(ONE, "t").text()).isEqualTo("s");
        assertThat(events).hasSize(2).endsWith("resumed");
        assertThat(events.get(0)).contains("401").doesNotContain("a+b");
    }

    @Test
    void aMalformedAddressIsRejectedWithoutQuotingIt() {
        for (String rest : List.of(
                " secret",
                " bearer.auth.tokn=secret",
                " bearer.auth.token=secret\u00e4",
                " bearer.auth.client.secret=secret",
                " bearer.auth.token=secret basic.auth.user.info=a:b",
                " bearer.auth.client.id=a bearer.auth.client.secret=b bearer.auth.issuer.endpoint.url=file:///x")) {
            assertThatThrownBy(() -> RegistryAddress.parse(url() + rest))
                    .hasMessageStartingWith("The URL of the schema registry")
                    .message()
                    .doesNotContain("=secret", " secret", "file:");
        }
    }
}
