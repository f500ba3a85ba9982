// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests role credentials against a local endpoint that acts as STS and as an empty bucket. */
class S3RoleTest {
    private final StoreFixture fixture = new StoreFixture();
    private final Map<String, Optional<String>> before = new HashMap<>();
    private final BlockingQueue<String> requested = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> signed = new LinkedBlockingQueue<>();

    @TempDir
    Path directory;

    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        assumeThat(System.getenv()).doesNotContainKey("AWS_ACCESS_KEY_ID"); // it would come first
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        List.of("aws.accessKeyId", "aws.secretAccessKey", "aws.sessionToken")
                .forEach(this::clear); // they would come first
        set("aws.region", "us-east-1");
        set("aws.endpointUrlSts", endpoint());
        set("aws.disableEc2Metadata", "true");
    }

    @AfterEach
    void stop() {
        fixture.close();
        server.stop(0);
        before.forEach((name, value) ->
                value.ifPresentOrElse(old -> System.setProperty(name, old), () -> System.clearProperty(name)));
    }

    private String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void set(String name, String value) {
        before.putIfAbsent(name, Optional.ofNullable(System.getProperty(name)));
        System.setProperty(name, value);
    }

    private void clear(String name) {
        before.putIfAbsent(name, Optional.ofNullable(System.getProperty(name)));
        System.clearProperty(name);
    }

    private void respond(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        boolean isSts = exchange.getRequestMethod().equals("POST");
        if (!isSts) {
            signed.add(exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + exchange.getRequestHeaders().getFirst("X-Amz-Security-Token"));
            exchange.sendResponseHeaders(404, -1);
            exchange.close();
            return;
        }
        requested.add(body);
        String action = body.contains("AssumeRoleWithWebIdentity") ? "AssumeRoleWithWebIdentity" : "AssumeRole";
        byte[] response = ("<" + action + "Response xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"><" + action
                        + "Result><Credentials><AccessKeyId>ASIAROLE</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>"
                        + "<SessionToken>session</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></"
                        + action + "Result></" + action + "Response>")
                .getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "text/xml");
        exchange.sendResponseHeaders(200, response.length);
        exchange.getResponseBody().write(response);
        exchange.close();
    }

    private void requireSignedByRole(String action) throws InterruptedException {
        try (ObjectStore store = fixture.open("s3://bucket?region=us-east-1&pathStyle=true&endpoint=" + endpoint())) {
            assertThat(ObjectStoreContract.get(store.stat("a"))).isEmpty();
        }
        assertThat(requested.poll(30, TimeUnit.SECONDS)).contains("Action=" + action + "&", "role%2Ffreshet");
        assertThat(signed.poll(30, TimeUnit.SECONDS))
                .contains("Credential=ASIAROLE/")
                .endsWith(" session");
    }

    @Test
    void aTokenFileGivesTheRole() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), "a-token");
        set("aws.webIdentityTokenFile", token.toString());
        set("aws.roleArn", "arn:aws:iam::123456789012:role/freshet");
        set("aws.roleSessionName", "test");
        requireSignedByRole("AssumeRoleWithWebIdentity");
    }

    @Test
    void aProfileGivesTheRole() throws Exception {
        Path config = Files.writeString(
                directory.resolve("config"),
                "[profile freshet]\nrole_arn = arn:aws:iam::123456789012:role/freshet\nsource_profile = base\n"
                        + "[profile base]\naws_access_key_id = AKIABASE\naws_secret_access_key = secret\n");
        set("aws.configFile", config.toString());
        set("aws.sharedCredentialsFile", directory.resolve("none").toString());
        set("aws.profile", "freshet");
        requireSignedByRole("AssumeRole");
    }
}
