// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import static io.freshet.objectstore.ObjectStoreContract.assertFails;
import static io.freshet.objectstore.ObjectStoreContract.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.aad.msal4j.ManagedIdentityApplication;
import io.freshet.common.ErrorKind;
import io.freshet.common.runtime.Clock;
import io.freshet.objectstore.azure.AzureCredentials;
import io.freshet.objectstore.gcs.GoogleCredentials;
import io.freshet.objectstore.http.RestRequest;
import io.freshet.objectstore.rest.Json;
import io.freshet.objectstore.testing.LoopbackServer;
import io.freshet.objectstore.testing.LoopbackServer.Request;
import io.freshet.objectstore.testing.LoopbackServer.Response;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Token endpoints and stores are mocks on the loopback interface, and time is manual. */
class CloudCredentialsTest implements Clock {
    private static final String GOOGLE = "gs://bucket";
    private static final String AZURE = "abfss://container@account.dfs.core.windows.net";
    private static final long NOW_SECONDS = 1_800_000_000;

    private final StoreFixture fixture = new StoreFixture();
    private final List<Request> issued = new CopyOnWriteArrayList<>();
    private final List<String> presented = new CopyOnWriteArrayList<>();
    private final LoopbackServer tokens = new LoopbackServer(this::issue);
    private final LoopbackServer server = new LoopbackServer(this::serve);
    private volatile int tokenStatus = 200;
    private volatile Predicate<Request> isRejected = request -> false;
    private volatile String revoked = "";
    private volatile long elapsedSeconds;
    private ObjectStore store = fixture.open("memory:unused");

    @TempDir
    Path directory;

    CloudCredentialsTest() throws IOException {}

    @Override
    public long wallMs() {
        return (NOW_SECONDS + elapsedSeconds) * 1_000;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.SECONDS.toNanos(elapsedSeconds);
    }

    private Response issue(Request request) {
        int status = isRejected.test(request) ? 400 : tokenStatus;
        issued.add(request);
        return Response.json(
                status,
                status == 200
                        ? Json.object()
                                .put("access_token", "t" + issued.size())
                                .put("expires_in", 3_600)
                                .put("expires_on", String.valueOf(System.currentTimeMillis() / 1_000 + 3_600))
                        : Json.object().put("error", "invalid_client").put("error_description", "No match\r\nTrace"));
    }

    private Response serve(Request request) {
        presented.add(request.header("Authorization"));
        return Response.of(
                request.header("Authorization").equals(revoked) ? 401 : 201, Map.of("ETag", "e"), "{\"name\":\"k\"}");
    }

    private void open(String location, Map<String, String> environment) {
        Map<String, String> mocked = new HashMap<>(Map.of(
                GoogleCredentials.METADATA_HOST,
                tokens.address(),
                AzureCredentials.METADATA_HOST,
                tokens.url(),
                AzureCredentials.AUTHORITY_HOST,
                tokens.url(),
                AzureCredentials.SELECTION,
                "prod"));
        mocked.putAll(environment);
        store = ObjectStores.open(
                location + (location.contains("?") ? "&" : "?") + "maxAttempts=1&endpoint=" + server.url(),
                mocked,
                fixture.meters,
                this,
                fixture.scheduler,
                fixture.randomness);
    }

    /** Sends a request, and returns the token that the store accepted. */
    private String use() {
        get(store.put("k", List.of()));
        return presented.get(presented.size() - 1);
    }

    @AfterEach
    void close() {
        store.close();
        tokens.close();
        server.close();
        fixture.close();
    }

    @Test
    void aTokenIsRenewedInTheBackgroundAndOutlastsAnOutageOfItsEndpoint() {
        open(GOOGLE, Map.of(GoogleCredentials.METADATA_HOST, tokens.address()));
        assertThat(use()).isEqualTo("Bearer t1");
        assertThat(issued.get(0).header("Metadata-Flavor")).isEqualTo("Google");

        tokenStatus = 503;
        elapsedSeconds = 1_800;
        assertThat(use()).isEqualTo("Bearer t1");
        await().until(() -> issued.size() == 2);
        for (int i = 0; i < 20; i++) {
            assertThat(use()).isEqualTo("Bearer t1");
        }
        assertThat(issued)
                .as("a failed renewal is not retried for each request")
                .hasSize(2);

        tokenStatus = 200;
        elapsedSeconds = 2_000;
        await().until(() -> use().equals("Bearer t3"));

        tokenStatus = 503;
        elapsedSeconds = 6_000;
        assertFails(store.put("k", List.of()), ErrorKind.UNAVAILABLE);
    }

    @Test
    void aProfileHasItsOwnCredentialsAndNeverFallsBack() {
        Map<String, String> environment = Map.of(
                GoogleCredentials.METADATA_HOST,
                tokens.address(),
                GoogleCredentials.ACCESS_TOKEN,
                "usual",
                GoogleCredentials.ACCESS_TOKEN + "_OFF_SITE",
                "own",
                AzureCredentials.METADATA_HOST,
                tokens.url(),
                AzureCredentials.SHARED_KEY,
                "a2V5",
                AzureCredentials.CLIENT_ID + "_OFF_SITE",
                "client");
        open(GOOGLE + "?profile=off-site", environment);
        assertThat(use()).isEqualTo("Bearer own");
        store.close();
        open(AZURE + "?profile=off-site", environment);
        assertThat(use()).isEqualTo("Bearer t1");

        assertThatThrownBy(() -> open(GOOGLE + "?profile=other", environment))
                .hasMessageContaining("set GOOGLE_APPLICATION_CREDENTIALS_OTHER");
        assertThatThrownBy(() -> open(AZURE + "?profile=other", environment))
                .hasMessageContaining("set AZURE_STORAGE_KEY_OTHER");
    }

    @Test
    void aRejectedTokenIsReplaced() {
        open(AZURE, Map.of(AzureCredentials.METADATA_HOST, tokens.url(), AzureCredentials.CLIENT_ID, "client"));
        revoked = "Bearer t1";

        assertThat(use()).isEqualTo("Bearer t2");
        assertThat(issued.get(0).path()).isEqualTo("/metadata/identity/oauth2/token");
        assertThat(issued.get(0).header("Metadata")).isEqualTo("true");
        assertThat(issued.get(0).query()).containsEntry("client_id", "client");
    }

    @Test
    void workloadIdentityExchangesTheCurrentTokenOfThePod() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "first\n");
        open(
                AZURE,
                Map.of(
                        AzureCredentials.TOKEN_FILE,
                        file.toString(),
                        AzureCredentials.CLIENT_ID,
                        "client",
                        AzureCredentials.TENANT_ID,
                        "tenant",
                        AzureCredentials.AUTHORITY_HOST,
                        tokens.url() + "/"));
        use();
        Files.writeString(file, "second");
        elapsedSeconds = 4_000;
        use();

        assertThat(issued.get(0).path()).isEqualTo("/tenant/oauth2/v2.0/token");
        assertThat(RestRequest.queryOf(issued.get(0).text()))
                .containsEntry("client_assertion", "first")
                .containsEntry("client_id", "client")
                .containsEntry("scope", "https://storage.azure.com/.default+openid+profile+offline_access");
        assertThat(RestRequest.queryOf(issued.get(1).text())).containsEntry("client_assertion", "second");

        tokenStatus = 401;
        elapsedSeconds = 8_000;
        assertFails(store.put("k", List.of()), ErrorKind.DENIED);
        assertThatThrownBy(this::use).hasMessageContaining("invalid_client No match; check that identity client has");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8", "UTF-16"})
    void aKeyFileSignsAnAssertion(String encoding) throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("RSA").generateKeyPair();
        String pem = Base64.getMimeEncoder().encodeToString(pair.getPrivate().getEncoded());
        JsonNode key = Json.object()
                .put("type", "service_account")
                .put("client_email", "freshet@project.example")
                .put("private_key", "-----BEGIN PRIVATE KEY-----\n" + pem + "\n-----END PRIVATE KEY-----\n")
                .put("token_uri", tokens.url() + "/token");
        Path file = Files.write(directory.resolve("key.json"), key.toString().getBytes(Charset.forName(encoding)));
        open(GOOGLE, Map.of(GoogleCredentials.KEY_FILE, file.toString()));

        assertThat(use()).isEqualTo("Bearer t1");

        String[] jwt = RestRequest.queryOf(issued.get(0).text())
                .getOrDefault("assertion", "")
                .split("\\.");
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initVerify(pair.getPublic());
        signature.update((jwt[0] + "." + jwt[1]).getBytes(StandardCharsets.US_ASCII));
        assertThat(signature.verify(Base64.getUrlDecoder().decode(jwt[2]))).isTrue();
        JsonNode claims = Json.orMissing(new String(Base64.getUrlDecoder().decode(jwt[1]), StandardCharsets.UTF_8));
        assertThat(claims.path("iss").asText()).isEqualTo("freshet@project.example");
        assertThat(claims.path("scope").asText()).endsWith("/devstorage.read_write");
        assertThat(claims.path("exp").asLong() - claims.path("iat").asLong()).isEqualTo(3_600);
        assertThat(issued.get(0).path()).isEqualTo("/token");
    }

    @Test
    void theUserOfGcloudIsFoundAndItsRejectedTokenIsReplaced() throws IOException {
        open(GOOGLE, Map.of("CLOUDSDK_CONFIG", gcloudUser(tokens.url())));
        isRejected = request -> request.method().equals("GET");
        revoked = "Bearer t2";
        assertThat(use()).isEqualTo("Bearer t3");
        assertThat(RestRequest.queryOf(issued.get(2).text())).containsEntry("refresh_token", "refresh");
    }

    @Test
    void aFileOfGcloudNeverReplacesTheIdentityOfTheMachine() throws IOException {
        open(GOOGLE, Map.of("CLOUDSDK_CONFIG", gcloudUser(tokens.url())));
        tokenStatus = 503;
        assertFails(store.put("k", List.of()), ErrorKind.UNAVAILABLE);
        tokenStatus = 200;
        elapsedSeconds = 2;
        use();
        tokenStatus = 403;
        elapsedSeconds = 4_000;
        assertFails(store.put("k", List.of()), ErrorKind.DENIED);
        assertThat(issued).allMatch(request -> request.path().startsWith("/computeMetadata/"));
    }

    @ParameterizedTest
    @CsvSource({"AZURE_CLIENT_SECRET, false", "AZURE_CLIENT_SECRET, true", "AZURE_CLIENT_CERTIFICATE_PATH, false"})
    void aStaleSecretDoesNotHideTheIdentityOfTheMachineOrPod(String variable, boolean isPod) throws IOException {
        String file =
                isPod ? Files.writeString(directory.resolve("token"), "pod").toString() : "";
        open(
                AZURE,
                Map.of(
                        AzureCredentials.TENANT_ID,
                        "tenant",
                        AzureCredentials.CLIENT_ID,
                        "client",
                        AzureCredentials.TOKEN_FILE,
                        file,
                        variable,
                        "stale"));
        isRejected = request -> request.text().contains("stale");
        use();
        assertThat(issued.get(issued.size() - 1).method()).isEqualTo(isPod ? "POST" : "GET");
    }

    @ParameterizedTest
    @CsvSource({"dev, false", "dev, true", "EnvironmentCredential, false", "ManagedIdentityCredential, true"})
    void aSelectionDoesNotHideTheIdentityOfTheMachineOrPod(String selection, boolean isPod) throws IOException {
        String file =
                isPod ? Files.writeString(directory.resolve("token"), "pod").toString() : "";
        open(
                AZURE,
                Map.of(
                        AzureCredentials.TENANT_ID,
                        "tenant",
                        AzureCredentials.CLIENT_ID,
                        "client",
                        AzureCredentials.TOKEN_FILE,
                        file,
                        AzureCredentials.SELECTION,
                        selection));

        assertThat(use()).isEqualTo("Bearer t1");
        assertThat(
                        isPod
                                ? RestRequest.queryOf(issued.get(0).text())
                                : issued.get(0).query())
                .containsEntry("client_id", "client");
    }

    @ParameterizedTest
    @CsvSource({"200, Bearer machine", "400, Bearer t1", "404, Bearer t1"})
    void anIdentityEndpointIsUsedOnlyIfTheMachineHasNoIdentity(int status, String expected) throws Exception {
        // MSAL reads the environment of the process unless this field is set.
        Field variables = ManagedIdentityApplication.class.getDeclaredField("environmentVariables");
        variables.setAccessible(true);
        Class<?> type = variables.getType();
        try (LoopbackServer machine = new LoopbackServer(
                request -> Response.json(status, Json.object().put("access_token", "machine")))) {
            Map<String, String> environment = Map.of(
                    "IDENTITY_ENDPOINT",
                    tokens.url() + "/token",
                    "IDENTITY_HEADER",
                    "secret",
                    AzureCredentials.METADATA_HOST,
                    machine.url());
            variables.set(
                    null,
                    Proxy.newProxyInstance(
                            type.getClassLoader(),
                            new Class<?>[] {type},
                            (proxy, method, names) -> environment.get((String) names[0])));
            open(AZURE, environment);

            assertThat(use()).isEqualTo(expected);
        } finally {
            variables.set(null, null);
        }
    }

    private String gcloudUser(String tokenUri) throws IOException {
        JsonNode user = Json.object()
                .put("type", "authorized_user")
                .put("client_id", "client")
                .put("client_secret", "secret")
                .put("refresh_token", "refresh")
                .put("token_uri", tokenUri);
        Files.writeString(directory.resolve("application_default_credentials.json"), user.toString());
        return directory.toString();
    }

    @Test
    void aClientSecretIsUsedButNotInheritedByAProfile() {
        Map<String, String> environment = Map.of(
                AzureCredentials.TENANT_ID,
                "tenant",
                AzureCredentials.CLIENT_ID,
                "client",
                AzureCredentials.CLIENT_SECRET,
                "secret",
                AzureCredentials.CLIENT_ID + "_BACKUP",
                "other");
        open(AZURE, environment);
        revoked = "Bearer t1";
        assertThat(use()).isEqualTo("Bearer t2");
        assertThat(RestRequest.queryOf(issued.get(0).text())).containsEntry("client_secret", "secret");

        store.close();
        open(AZURE + "?profile=backup", environment);
        use();
        assertThat(issued.get(2).query()).containsEntry("client_id", "other");
    }

    @ParameterizedTest
    @CsvSource({
        AZURE + ", 410, UNAVAILABLE",
        AZURE + ", 400, DENIED",
        GOOGLE + ", 404, UNAVAILABLE",
        GOOGLE + ", 403, DENIED"
    })
    void aFailureOfTheIdentityServiceIsNeitherRetriedByTheLibraryNorRemembered(
            String location, int status, ErrorKind kind) {
        open(location, Map.of());
        tokenStatus = status;
        assertFails(store.put("k", List.of()), kind);

        tokenStatus = 200;
        elapsedSeconds = 2;
        assertThat(use()).isEqualTo("Bearer t2");
    }

    @ParameterizedTest
    @CsvSource({GOOGLE, AZURE})
    void tokenRequestsUseTheProxy(String location) throws IOException {
        String service = "https://" + tokens.address();
        tokenStatus = 400; // the machine has no identity
        CompletableFuture<?> put;
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            proxy.setSoTimeout(60_000);
            open(
                    location,
                    Map.of(
                            "HTTPS_PROXY",
                            "127.0.0.1:" + proxy.getLocalPort(),
                            GoogleCredentials.KEY_FILE,
                            gcloudUser(service) + "/application_default_credentials.json",
                            AzureCredentials.AUTHORITY_HOST,
                            service,
                            AzureCredentials.TENANT_ID,
                            "tenant",
                            AzureCredentials.CLIENT_ID,
                            "client",
                            AzureCredentials.CLIENT_SECRET,
                            "secret"));
            put = store.put("k", List.of());
            try (Socket tunnel = proxy.accept()) {
                String expected = "CONNECT " + tokens.address();
                assertThat(tunnel.getInputStream().readNBytes(expected.length()))
                        .asString(StandardCharsets.UTF_8)
                        .isEqualTo(expected);
            }
        }
        assertFails(put, ErrorKind.UNAVAILABLE);
    }

    @ParameterizedTest
    @CsvSource({
        GOOGLE + ", GOOGLE_APPLICATION_CREDENTIALS, FILE, type service_account",
        GOOGLE + ", GOOGLE_APPLICATION_CREDENTIALS, {\"private_key\": \"hunter2\"}, save the key in a file",
        GOOGLE + ", CLOUDSDK_AUTH_ACCESS_TOKEN, Bearer hunter2, print-access-token",
        GOOGLE + ", GCE_METADATA_HOST, user:hunter2@localhost, valid address",
        AZURE + ", AZURE_STORAGE_KEY, AccountName=a;AccountKey=hunter2, connection string",
        AZURE + ", AZURE_STORAGE_SAS_TOKEN, sv=hunter2, quote it",
        AZURE + ", AZURE_FEDERATED_TOKEN_FILE, FILE, AZURE_CLIENT_ID is not"
    })
    void malformedCredentialsAreReportedWithoutTheirValue(String location, String variable, String value, String advice)
            throws IOException {
        Path file = Files.writeString(directory.resolve("key.json"), "{\"type\": \"authorized_user\", \"s\": hunter2");

        assertThatThrownBy(() -> open(location, Map.of(variable, value.replace("FILE", file.toString()))))
                .hasMessageContaining(advice)
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }
}
