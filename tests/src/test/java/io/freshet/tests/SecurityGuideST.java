// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import io.freshet.tests.kit.FreshetProcess;
import io.freshet.tests.kit.Ports;
import io.freshet.tests.kit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of {@code docs/guides/security.md}, and the first ones of {@code http-security.md}, verbatim except for their ports.
 * The server starts with the settings of later sections already applied.
 */
@Slow.Security
class SecurityGuideST {
    private static final String START = "bin/freshet-server-start.sh secure.properties\n";
    private static final String FORMAT = "bin/kafka-storage.sh format";
    private static final List<String> DISTRIBUTED = List.of("bin", "lib", "config");

    @TempDir
    Path directory;

    private String page;
    private String httpPage;

    @BeforeEach
    void unpack() throws IOException {
        Path distribution = FreshetProcess.distribution();
        for (String part : DISTRIBUTED) {
            Files.createSymbolicLink(directory.resolve(part), distribution.resolve(part));
        }
        page = Files.readString(distribution.resolve("docs/guides/security.md"));
        httpPage = Files.readString(distribution.resolve("docs/guides/http-security.md"))
                .replace(":8443", ":" + Ports.free())
                .replace("-u admin", "-u admin:admin-secret");
        for (String port : List.of("9092", "9093", "9094")) {
            page = page.replace(":" + port, ":" + Ports.free());
        }
    }

    @AfterEach
    void unlink() throws IOException {
        for (String part : DISTRIBUTED) {
            Files.deleteIfExists(directory.resolve(part));
        }
    }

    @Test
    void aReaderComesFromNothingToASecuredCluster() throws Exception {
        List<String> first = blocks("Set up a secured listener");
        assertThat(run(first.get(0)).code()).isZero();
        assertThat(first.get(1)).endsWith(START);
        run(first.get(1).replace(START, "").replace(FORMAT, settings() + FORMAT));
        ServerProcess server = ServerProcess.startInShell(directory, START, directory.resolve("server.log"), "Ready: ");
        try {
            assertThat(run(first.get(2)).output()).contains("Created topic hello");
            assertThat(run(blocks(httpPage, "Authentication").get(0)).output()).contains("\"hello\"");
            assertThat(run(blocks("Delegation tokens").get(0)).output()).contains("User:admin", "User:scheduler");
            assertThat(run(blocks("Enable ACLs").get(1)).output())
                    .contains("name=sales-, patternType=PREFIXED", "principal=User:report", "operation=READ");
            assertThat(run(blocks("Restrict anonymous clients").get(0)).output())
                    .contains("principal=User:ANONYMOUS, host=127.0.0.1");
        } finally {
            server.stop();
        }
    }

    /** The settings from later sections of the guide. Startup fails if one of them is unknown. */
    private String settings() {
        return String.join(
                "\n",
                "cat >> secure.properties <<END",
                blocks("Enable ACLs").get(0).strip(),
                "delegation.token.secret.key=secret",
                "log.dirs=" + directory.resolve("data"),
                blocks(httpPage, "HTTPS").get(0).strip(),
                "END",
                "");
    }

    private List<String> blocks(String heading) {
        return blocks(page, heading);
    }

    /** The commands and settings below a heading of the page, up to the next one. */
    private static List<String> blocks(String page, String heading) {
        String section = page.split("\n#+ " + heading + "\n", 2)[1].split("\n#+ ", 2)[0];
        List<String> parts = Arrays.asList(section.split("(?m)^```\n"));
        List<String> blocks = new ArrayList<>();
        for (int i = 1; i < parts.size(); i += 2) {
            blocks.add(parts.get(i));
        }
        return blocks;
    }

    private Command run(String commands) throws Exception {
        String path = Path.of(System.getProperty("java.home"), "bin") + ":" + System.getenv("PATH");
        Command done = Command.exec(
                90, Map.of("PATH", path), List.of("bash", "-ec", "cd \"$0\"\n" + commands, directory.toString()));
        assertThat(done.code()).as(commands + done).isZero();
        return done;
    }
}
