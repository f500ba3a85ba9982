// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.freshet.command.client.BrokerCommands;
import io.freshet.command.client.ClientFile;
import io.freshet.link.admin.LinkRequests;
import io.freshet.link.cli.LinkCommand;
import io.freshet.tests.kit.cluster.EmbeddedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code freshet link} for users who authenticate with a password. */
class LinkPermissionsIT {
    @TempDir
    Path directory;

    private String address = "";

    @Test
    void onlyStatusIsAllowedWithoutAlter() throws Exception {
        try (EmbeddedServer server = PasswordServer.start(directory.resolve("data"));
                Admin admin = Admin.create(Map.of("bootstrap.servers", PasswordServer.plainAddress(server)))) {
            address = server.bootstrap().split(",", -1)[1];
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
                            new AccessControlEntry("User:alice", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
                    .all()
                    .get();

            assertThat(run("alice", "status --output json")).contains("\"links\"");
            assertThat(run("alice", "status" + " --topics a".repeat(6))).contains("the maximum is 5");
            assertThat(run("eve", "status")).contains("not authorized to DESCRIBE the cluster");
            for (String command : List.of(
                    "create old --source " + PasswordServer.plainAddress(server),
                    "update old --max-bytes-per-second 1",
                    "add old --topics a",
                    "remove old --topics a",
                    "exclude old --topics a",
                    "check old",
                    "switch old",
                    "return old",
                    "finish old",
                    "delete old")) {
                assertThat(run("alice", command)).as(command).contains("User:alice is not authorized to ALTER");
                assertThat(run("admin", command))
                        .as(command)
                        .containsAnyOf("There is no link old", "this cluster's ID");
            }
            BrokerCommands alice =
                    new BrokerCommands(ClientFile.read(config("alice")).forKafka(address));
            assertThatThrownBy(() -> alice.run(LinkRequests.encode("users", Map.of()), Object.class))
                    .hasMessageContaining("User:alice is not authorized to ALTER");
        }
    }

    @Test
    void everyCommandTakesTheCommonOptions() {
        assertThat(new CommandLine(new LinkCommand()).getSubcommands().values())
                .isNotEmpty()
                .allSatisfy(command -> assertThat(command.getCommandSpec().optionsMap())
                        .containsKeys("--bootstrap-server", "--command-config", "--output"));
    }

    private Path config(String user) throws IOException {
        return Files.write(
                directory.resolve(user + ".properties"),
                List.of(
                        "security.protocol=SASL_PLAINTEXT",
                        "sasl.mechanism=PLAIN",
                        "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username='"
                                + user + "' password='" + user + "s secret';"));
    }

    /** The output or the error. */
    private String run(String user, String command) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.addAll(List.of(
                "--bootstrap-server", address, "--command-config", config(user).toString()));
        StringWriter out = new StringWriter();
        new CommandLine(new LinkCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(arguments.toArray(String[]::new));
        return out.toString();
    }
}
