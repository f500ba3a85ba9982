// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** TLS, SASL and ACLs on every listener. Nodes and the administrator use PLAIN; the applications use SCRAM and are no super users. */
record Security(Path directory) {
    static final String ADMIN = "admin";
    static final String APPLICATION = "application";
    static final String PASSWORD = "secret-password";

    static Security create(Path directory) throws IOException, InterruptedException {
        Security security = new Security(Files.createDirectories(directory));
        security.keytool(
                "-genkeypair -keyalg EC -validity 365 -dname CN=localhost -ext san=dns:localhost,ip:127.0.0.1");
        security.keytool("-exportcert -rfc -file " + security.certificate());
        Properties admin = new Properties();
        admin.putAll(security.admin());
        try (Writer writer = Files.newBufferedWriter(security.adminFile())) {
            admin.store(writer, null);
        }
        return security;
    }

    private void keytool(String words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(
                List.of((words + " -alias node -storepass " + PASSWORD + " -keystore " + keys()).split(" ", -1)));
        Command result = Command.exec(60, Map.of(), command);
        assertThat(result.code()).as(result.output()).isZero();
    }

    private Path keys() {
        return directory.resolve("node.p12");
    }

    Path certificate() {
        return directory.resolve("ca.pem");
    }

    Path adminFile() {
        return directory.resolve("admin.properties");
    }

    Map<String, String> server() {
        Map<String, String> settings = new HashMap<>(trust());
        settings.putAll(Map.of(
                "listener.security.protocol.map", "PLAINTEXT:SASL_SSL,CONTROLLER:SASL_SSL",
                "inter.broker.listener.name", "PLAINTEXT",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "sasl.mechanism.controller.protocol", "PLAIN",
                "ssl.keystore.type", "PKCS12",
                "ssl.keystore.location", keys().toString(),
                "ssl.keystore.password", PASSWORD,
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:node;User:" + ADMIN));
        String users = " user_node=\"%1$s\" user_%2$s=\"%1$s\";".formatted(PASSWORD, ADMIN);
        String plain = login(PlainLoginModule.class, "node").replace(";", users);
        settings.putAll(Map.of(
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.plaintext.sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-512",
                "listener.name.plaintext.scram-sha-512.sasl.jaas.config",
                ScramLoginModule.class.getName() + " required;",
                "listener.name.plaintext.plain.sasl.jaas.config",
                plain,
                "listener.name.controller.plain.sasl.jaas.config",
                plain));
        return settings;
    }

    Map<String, String> admin() {
        return client("PLAIN", login(PlainLoginModule.class, ADMIN));
    }

    Map<String, String> application() {
        return client("SCRAM-SHA-512", login(ScramLoginModule.class, APPLICATION));
    }

    void createApplicationUser(Admin admin) throws ExecutionException, InterruptedException {
        ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(APPLICATION, scram, PASSWORD)))
                .all()
                .get();
        AccessControlEntry all =
                new AccessControlEntry("User:" + APPLICATION, "*", AclOperation.ALL, AclPermissionType.ALLOW);
        admin.createAcls(Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                        .map(type -> new AclBinding(new ResourcePattern(type, "*", PatternType.LITERAL), all))
                        .toList())
                .all()
                .get();
    }

    private Map<String, String> client(String mechanism, String login) {
        Map<String, String> settings = new HashMap<>(trust());
        settings.putAll(
                Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", mechanism, "sasl.jaas.config", login));
        return settings;
    }

    private Map<String, String> trust() {
        return Map.of(
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                certificate().toString());
    }

    private static String login(Class<?> module, String user) {
        return "%s required username=\"%s\" password=\"%s\";".formatted(module.getName(), user, PASSWORD);
    }
}
