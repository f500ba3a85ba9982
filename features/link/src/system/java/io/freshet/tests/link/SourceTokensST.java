// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static io.freshet.tests.link.LinkCommandLine.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.freshet.link.source.AllowedTargets;
import io.freshet.tests.LongRun;
import io.freshet.tests.Slow;
import io.freshet.tests.kit.KafkaProcess;
import io.freshet.tests.kit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Links to Apache Kafka with OAUTHBEARER and with MSK's IAM. The token endpoint, STS and the IAM server are mocks that verify no signatures. */
@LongRun
@Slow.Link
class SourceTokensST {
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.";
    private static final String ROLE = "arn:aws:iam::000000000000:role/link";
    private static final int TOKEN_SECONDS = 8;
    private static final AtomicInteger TOKENS = new AtomicInteger();
    private static final AtomicInteger ROLE_SESSIONS = new AtomicInteger();

    @TempDir
    static Path directory;

    private static Properties saved;
    private static HttpServer http;
    private static SaslFront oauth;
    private static SaslFront iam;
    private static KafkaProcess source;
    private static Admin admin;
    private static LinkedCluster cluster;
    private static LinkCommandLine link;

    @BeforeAll
    static void start() throws Exception {
        saved = (Properties) System.getProperties().clone();
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/token", SourceTokensST::issueToken);
        http.createContext("/", SourceTokensST::assumeRole);
        http.start();
        Map.of(
                        "aws.disableEc2Metadata",
                        "true",
                        "aws.region",
                        "us-east-1",
                        "aws.accessKeyId",
                        "BROKERKEY",
                        "aws.secretAccessKey",
                        "secret",
                        "aws.endpointUrlSts",
                        url(""))
                .forEach(System::setProperty);
        oauth = new SaslFront(false);
        iam = new SaslFront(true);
        String prefix = "listener.name.oauth.oauthbearer.";
        String plain = "INTERNAL://127.0.0.1:" + Ports.free();
        source = KafkaProcess.start(
                directory.resolve("kafka"),
                Map.of(
                        "listeners",
                        plain + ",OAUTH://127.0.0.1:" + oauth.kafkaPort + ",IAM://127.0.0.1:" + iam.kafkaPort,
                        "advertised.listeners",
                        plain + ",OAUTH://" + oauth.address() + ",IAM://" + iam.address(),
                        "inter.broker.listener.name",
                        "INTERNAL",
                        "listener.security.protocol.map",
                        "PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,IAM:PLAINTEXT,OAUTH:SASL_PLAINTEXT",
                        "sasl.enabled.mechanisms",
                        "OAUTHBEARER",
                        prefix + "sasl.jaas.config",
                        OAUTH + "OAuthBearerLoginModule required;",
                        prefix + "sasl.server.callback.handler.class",
                        OAUTH + "OAuthBearerValidatorCallbackHandler",
                        // Kafka then ends a session when its token expires.
                        prefix + "connections.max.reauth.ms",
                        "3600000",
                        "sasl.oauthbearer.jwt.validator.class",
                        OAUTH + "ClientJwtValidator",
                        "super.users",
                        "User:ANONYMOUS;User:link"));
        admin = Admin.create(Map.of("bootstrap.servers", plain));
        cluster = new LinkedCluster(directory.resolve("freshet"), 1, Map.of());
        link = new LinkCommandLine(cluster.bootstrap());
    }

    @AfterEach
    void deleteLink() throws Exception {
        link.run("delete", "--delete-topics", "--accept", "groups,history");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        admin.close();
        source.close();
        oauth.close();
        iam.close();
        http.stop(0);
        System.setProperties(saved);
    }

    @Test
    void oauthTokensAreRenewed() throws Exception {
        assertThat(connect("create", oauth, oauthFile("hunter2"))).contains("-D" + AllowedTargets.TOKEN_URLS);
        assertThat(TOKENS).hasValue(0);
        System.setProperty(AllowedTargets.TOKEN_URLS, url("/token"));
        assertThat(connect("create", oauth, oauthFile("hunter3"))).contains("invalid_client");
        assertThat(connect("create", oauth, oauthFile("hunter2"))).contains("Created link");
        copy("oauth");

        int before = TOKENS.get();
        writeUntil("oauth", () -> TOKENS.get() >= before + 3);
        link.succeed("switch", "--quiet-period", "1s");
        writeUntil("oauth", () -> true);
        link.succeed("finish");

        assertThat(oauth.messages).isNotEmpty().allMatch(message -> message.contains("logicalCluster=lkc-1"));
        assertThat(link.transcript()).doesNotContain("hunter");
    }

    @Test
    void iamUsesOnlyAllowedIdentities() throws Exception {
        assertThat(connect("create", iam, iamFile(""))).contains("-D" + AllowedTargets.AWS_SOURCES);
        assertThat(iam.messages).isEmpty();
        System.setProperty(AllowedTargets.AWS_SOURCES, iam.address());
        assertThat(connect("create", iam, iamFile(""))).contains("Created link");
        copy("iam");
        writeUntil("iam", () -> true);
        assertThat(iam.messages)
                .isNotEmpty()
                .allSatisfy(message -> assertThat(message).contains("kafka-cluster:Connect", "x-amz-signature"));

        List<String> role = iamFile("awsRoleArn='" + ROLE + "'");
        assertThat(connect("update", iam, role)).contains("-D" + AllowedTargets.AWS_ROLES);
        assertThat(ROLE_SESSIONS).hasValue(0);
        System.setProperty(AllowedTargets.AWS_ROLES, ROLE);
        assertThat(connect("update", iam, role)).contains("Updated link");
        writeUntil("iam", () -> true);
        // More sessions than the link has clients.
        int renewed = ROLE_SESSIONS.get() + 8;
        writeUntil("iam", () -> ROLE_SESSIONS.get() > renewed);
        assertThat(iam.messages).last().asString().contains("ROLEKEY");
        assertThat(link.run("check").output()).contains("IAM policies");
    }

    private static List<String> oauthFile(String secret) {
        return List.of(
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=OAUTHBEARER",
                "sasl.oauthbearer.token.endpoint.url=" + url("/token"),
                "sasl.login.callback.handler.class=" + OAUTH + "OAuthBearerLoginCallbackHandler",
                "sasl.jaas.config=" + OAUTH + "OAuthBearerLoginModule required clientId='link' clientSecret='" + secret
                        + "' scope='kafka' extension_logicalCluster='lkc-1';");
    }

    private static List<String> iamFile(String options) {
        return List.of(
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=AWS_MSK_IAM",
                "sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler",
                "sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required " + options + ";");
    }

    private static String connect(String command, SaslFront front, List<String> lines) throws Exception {
        Path file = Files.write(directory.resolve("source.properties"), lines);
        return link.run(command, "--source", front.address(), "--source-config", file.toString(), "--allow-open-access")
                .output();
    }

    private static void copy(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        link.succeed("add", "--topics", topic);
        eventually(() -> assertThat(cluster.admin().listTopics().names().get()).contains(topic));
    }

    private static void writeUntil(String topic, BooleanSupplier isDone) {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
                new StringSerializer(),
                new StringSerializer())) {
            await().atMost(Duration.ofSeconds(60)).until(() -> {
                producer.send(new ProducerRecord<>(topic, "value")).get();
                return isDone.getAsBoolean();
            });
        }
        Batches.awaitEqual(admin, cluster.admin(), topic);
    }

    private static void issueToken(HttpExchange exchange) throws IOException {
        String expected = "Basic " + Base64.getEncoder().encodeToString("link:hunter2".getBytes(UTF_8));
        if (!expected.equals(exchange.getRequestHeaders().getFirst("Authorization"))
                || !new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("scope=kafka")) {
            respond(exchange, 401, "{\"error\":\"invalid_client\"}");
            return;
        }
        TOKENS.incrementAndGet();
        long now = Instant.now().getEpochSecond();
        String token = Stream.of(
                        "{\"alg\":\"RS256\"}",
                        "{\"sub\":\"link\",\"iat\":" + now + ",\"exp\":" + (now + TOKEN_SECONDS) + "}",
                        "signature")
                .map(part -> Base64.getUrlEncoder().withoutPadding().encodeToString(part.getBytes(UTF_8)))
                .collect(Collectors.joining("."));
        respond(exchange, 200, "{\"access_token\":\"" + token + "\"}");
    }

    /** The SDK renews credentials a minute before they expire. */
    private static void assumeRole(HttpExchange exchange) throws IOException {
        respond(
                exchange,
                200,
                "<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>ROLEKEY"
                        + ROLE_SESSIONS.incrementAndGet()
                        + "</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken><Expiration>"
                        + Instant.now().plusSeconds(62)
                        + "</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>");
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private static String url(String path) {
        return "http://127.0.0.1:" + http.getAddress().getPort() + path;
    }
}
