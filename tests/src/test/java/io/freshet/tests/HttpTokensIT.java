// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.tables.engine.store.ClientFiles;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.rest.HTTPClient;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.auth.AuthConfig;
import org.apache.iceberg.rest.auth.AuthSession;
import org.apache.iceberg.rest.auth.OAuth2Util;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Bearer tokens at the HTTP listener: those of an identity provider, and those that the broker issues to Kafka users. */
@Timeout(180)
@Slow.Security
class HttpTokensIT {
    private static final String TOKENS = "/iceberg/v1/oauth/tokens";
    private static final String EXCHANGE = "grant_type=urn:ietf:params:oauth:grant-type:token-exchange&subject_token=";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    @TempDir
    static Path directory;

    private static final Map<String, String> SETTINGS = new HashMap<>();
    private static TokenIssuer issuer;
    private static EmbeddedServer server;

    @BeforeAll
    static void start() throws Exception {
        issuer = new TokenIssuer();
        Path keys = directory.resolve("issuer.json");
        System.setProperty(TokenIssuer.ALLOWED_URLS, keys.toUri().toString());
        SETTINGS.putAll(issuer.trustedBy("login", keys));
        SETTINGS.put(
                "listeners", "PLAINTEXT://127.0.0.1:0,DEV://127.0.0.1:0,LOGIN://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        SETTINGS.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,DEV:SASL_PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        SETTINGS.put("listener.name.dev.sasl.enabled.mechanisms", "OAUTHBEARER");
        SETTINGS.put(
                "listener.name.dev.oauthbearer.sasl.server.callback.handler.class",
                OAuthBearerUnsecuredValidatorCallbackHandler.class.getName());
        SETTINGS.put("listener.name.login.sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,OAUTHBEARER");
        SETTINGS.put(
                "listener.name.login.oauthbearer.sasl.jaas.config",
                OAuthBearerLoginModule.class.getName() + " required ssl.truststore.type=\"PEM\";");
        SETTINGS.put(
                "listener.name.login.plain.sasl.jaas.config",
                PlainLoginModule.class.getName()
                        + " required user_admin=\"a+b %41\" user_eve=\"secret\" user_mallory=\"secret\";");
        SETTINGS.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        SETTINGS.put("super.users", "User:ANONYMOUS;User:admin;User:erin");
        SETTINGS.put("http.token.secret.key", "0123456789abcdef".repeat(2));
        // Tokens that are issued within 1.5 s of the password can be exchanged.
        SETTINGS.put(
                "http.token.max.lifetime.ms",
                String.valueOf(Duration.ofHours(2).plusMillis(1500).toMillis()));
        restart(Map.of());
    }

    private static void restart(Map<String, String> changes) {
        if (server != null) {
            server.close();
        }
        Map<String, String> values = new HashMap<>(SETTINGS);
        values.putAll(changes);
        server = EmbeddedServer.start(directory.resolve("data"), values);
    }

    @AfterAll
    static void stop() {
        System.clearProperty(TokenIssuer.ALLOWED_URLS);
        if (server != null) {
            server.close();
        }
    }

    private static String catalogUri() {
        return "http://" + server.http() + "/iceberg";
    }

    private static RESTCatalog catalog(String key, String value) {
        RESTCatalog catalog = new RESTCatalog();
        catalog.initialize("freshet", Map.of("uri", catalogUri(), "io-impl", ClientFiles.class.getName(), key, value));
        return catalog;
    }

    private static HttpResponse<String> post(String form, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + server.http() + TOKENS))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form));
        return CLIENT.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static HttpResponse<String> requestToken(String user, String password) throws Exception {
        return post("grant_type=client_credentials&client_id=" + user + "&client_secret=" + password);
    }

    private static String token(HttpResponse<String> response) throws Exception {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body()).get("access_token").asText();
    }

    private static void assertError(HttpResponse<String> response, int status, String code) throws Exception {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(JSON.readTree(response.body()).get("error").asText()).isEqualTo(code);
    }

    private static HttpVisitor bearer(String token) {
        return new HttpVisitor(server.http(), "Authorization", "Bearer " + token);
    }

    private static int status(String token) throws Exception {
        return bearer(token).get("/api/topics").statusCode();
    }

    private static String principal(String token) throws Exception {
        return JSON.readTree(bearer(token).get("/api/login").body()).get("user").asText();
    }

    private static String base64(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
    }

    private static JsonNode claims(String token) throws Exception {
        return JSON.readTree(Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]));
    }

    private static void alter(UserScramCredentialAlteration change) throws Exception {
        try (Admin admin = new Clients(PasswordServer.plainAddress(server)).admin()) {
            admin.alterUserScramCredentials(List.of(change)).all().get();
        }
    }

    /** Sets a SCRAM password and returns a token for it. */
    private static String createUser(String user, String password) throws Exception {
        alter(new UserScramCredentialUpsertion(
                user, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), password));
        return token(await().atMost(TIMEOUT)
                .until(() -> requestToken(user, password), response -> response.statusCode() == 200));
    }

    @Test
    void icebergClientsHaveTheAclsOfTheirUsers() throws Exception {
        try (RESTCatalog admin = catalog("credential", "admin:a+b %41");
                RESTCatalog erin = catalog("token", issuer.token());
                RESTCatalog eve = catalog("token", token(requestToken("eve", "secret")))) {
            admin.createNamespace(Namespace.of("one"));
            erin.createNamespace(Namespace.of("two"));
            assertThat(eve.listNamespaces()).contains(Namespace.of("one"), Namespace.of("two"));
            assertThatThrownBy(() -> eve.createNamespace(Namespace.of("three")))
                    .isInstanceOf(ForbiddenException.class)
                    .hasMessageContaining("User:eve lacks");
        }
    }

    @Test
    void icebergClientsCanParseAuthenticationErrors() throws Exception {
        assertThat(bearer("None").get("/iceberg/v1/config").body())
                .as("PyIceberg without credentials")
                .contains("NotAuthorizedException", "credential=USER:PASSWORD");
        assertThatThrownBy(() -> catalog("credential", "nobody:guess"))
                .isInstanceOf(NotAuthorizedException.class)
                .hasMessage("Not authorized: invalid_client: Wrong user or password");
        assertThatThrownBy(() -> catalog("token", "guess"))
                .isInstanceOf(NotAuthorizedException.class)
                .hasMessageStartingWith("Not authorized: The bearer token is invalid");
        assertThatThrownBy(() -> catalog("rest.auth.type", "none"))
                .isInstanceOf(NotAuthorizedException.class)
                .hasMessageStartingWith("Not authorized: Authenticate as a Kafka user");
    }

    @Test
    void theListenersOwnErrorsHaveTheFormatOfTheCatalog() throws Exception {
        HttpResponse<String> response = bearer(issuer.token()).send("PUT", "/iceberg/v1/config", "");
        assertThat(JSON.readTree(response.body()).at("/error/code").asInt()).isEqualTo(405);
        assertThat(response.headers().firstValue("Allow")).isPresent();
        assertError(post("", "Origin", "https://other.example"), 403, "invalid_request");
    }

    @Test
    void onlyValidSignedTokensOfTheIdentityProviderAreAccepted() throws Exception {
        long now = Instant.now().getEpochSecond();
        String unsigned = base64("{\"alg\":\"none\"}") + "."
                + base64("{\"sub\":\"admin\",\"iat\":" + now + ",\"exp\":" + (now + 600) + "}") + ".";
        assertThat(principal(issuer.token())).isEqualTo("User:erin");
        assertThat(status(unsigned)).isEqualTo(401);
        assertThat(status(new TokenIssuer().token())).isEqualTo(401);
        assertThat(status(issuer.token("account", Instant.now()))).isEqualTo(401);
        assertThat(status(issuer.token("freshet", Instant.now().minusSeconds(3600))))
                .isEqualTo(401);
        assertError(post(EXCHANGE + issuer.token()), 400, "invalid_grant");
    }

    @Test
    void icebergsClientRenewsByExchangeAndSendsItsPasswordBeforeTheMaximumLifetime() throws Exception {
        String credential = "admin:a+b %41";
        try (RESTClient client = HTTPClient.builder(Map.of())
                        .uri(catalogUri())
                        .withAuthSession(AuthSession.EMPTY)
                        .build();
                OAuth2Util.AuthSession parent = new OAuth2Util.AuthSession(
                        Map.of(), AuthConfig.builder().credential(credential).build());
                OAuth2Util.AuthSession session =
                        OAuth2Util.AuthSession.fromCredential(client, null, credential, parent)) {
            long firstMs = claims(session.token()).get("authenticatedAtMs").asLong();
            String[] last = new String[1];
            await().atMost(TIMEOUT).until(() -> {
                last[0] = session.token();
                assertThat(session.refresh(client)).as("the next renewal").isNotNull();
                return claims(session.token()).get("authenticatedAtMs").asLong() > firstMs;
            });

            assertThat(principal(session.token())).isEqualTo("User:admin");
            assertThat(principal(last[0])).isEqualTo("User:admin");
            assertError(post(EXCHANGE + last[0]), 400, "invalid_grant");
        }
    }

    @Test
    void aTokenEndsWithItsCredential() throws Exception {
        String first = createUser("bob", "one");
        assertThat(status(first)).isEqualTo(200);
        String second = createUser("bob", "two");
        await().atMost(TIMEOUT).until(() -> status(first) == 401);
        assertError(post(EXCHANGE + first), 400, "invalid_grant");
        assertThat(status(second)).isEqualTo(200);

        alter(new UserScramCredentialDeletion("bob", ScramMechanism.SCRAM_SHA_256));
        await().atMost(TIMEOUT).until(() -> status(second) == 401);
    }

    @Test
    void aUserNameMayContainAColon() throws Exception {
        assertThat(principal(createUser("team:app", "secret"))).isEqualTo("User:team:app");
        String basic = HttpVisitor.as("team%3Aapp", "secret", "").value();
        assertThat(principal(token(post("grant_type=client_credentials", "Authorization", basic))))
                .isEqualTo("User:team:app");
        try (RESTCatalog catalog = catalog("credential", "team%3Aapp:secret")) {
            assertThatThrownBy(() -> catalog.createNamespace(Namespace.of("team")))
                    .hasMessageContaining("User:team:app lacks");
        }
    }

    @Test
    void invalidRequestsGetOAuthErrors() throws Exception {
        String eve = token(requestToken("eve", "secret"));
        assertError(post(""), 400, "invalid_request");
        assertError(post("grant_type=%"), 400, "invalid_request");
        assertError(post("grant_type=a&grant_type=b"), 400, "invalid_request");
        assertError(post("grant_type=password"), 400, "unsupported_grant_type");
        assertError(post("grant_type=client_credentials", "Authorization", "Bearer " + eve), 401, "invalid_client");
        assertError(post(EXCHANGE + "freshet1.x"), 400, "invalid_grant");
        assertError(post(EXCHANGE + eve + "&client_id=mallory&client_secret=secret"), 400, "invalid_grant");
    }

    @Test
    void failuresAreRateLimitedPerTokenAndPerUser() throws Exception {
        String token = token(requestToken("mallory", "secret"));
        String altered = token.substring(0, token.lastIndexOf('.') + 1) + "A".repeat(128);
        assertError(requestToken("mallory", "guess"), 401, "invalid_client");
        assertError(requestToken("mallory", "guess"), 401, "invalid_client");
        await().atMost(TIMEOUT).until(() -> status(altered) == 429);
        assertThat(requestToken("mallory", "secret").statusCode()).isEqualTo(200);
        await().atMost(TIMEOUT).until(() -> requestToken("%256dallory", "guess").statusCode() == 429);
        assertThat(requestToken("eve", "secret").statusCode()).isEqualTo(200);
    }

    @Test
    void tokensSurviveARestartAndABrokerWithOnlyOAuthCanRequireThem() throws Exception {
        String scram = createUser("carol", "secret");
        String plain = token(requestToken("eve", "secret"));
        restart(Map.of("listener.name.login.sasl.enabled.mechanisms", "OAUTHBEARER", "http.login", "required"));
        try {
            assertThat(server.status("/api/topics")).isEqualTo(401);
            assertThat(status(issuer.token())).isEqualTo(200);
            assertThat(status(scram)).isEqualTo(401);
        } finally {
            restart(Map.of());
        }
        assertThat(principal(scram)).isEqualTo("User:carol");
        assertThat(principal(plain)).isEqualTo("User:eve");
    }
}
