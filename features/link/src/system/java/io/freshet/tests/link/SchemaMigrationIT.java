// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.freshet.schemas.cli.SchemasCommand;
import io.freshet.tests.kit.cluster.EmbeddedCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code freshet schemas} and a link that follows a registry, with a second Freshet as the source. */
class SchemaMigrationIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, String> HTTP = Map.of("http.listener", "127.0.0.1:0");

    @TempDir
    Path directory;

    private final HttpClient client = HttpClient.newHttpClient();
    private String from = "";
    private String to = "";

    @Test
    void schemasAreImportedAndThenFollowed() throws Exception {
        try (EmbeddedCluster source = new EmbeddedCluster(directory.resolve("source"), 1, HTTP)) {
            from = source.server(1).registryUrl().orElseThrow();
            Map<String, String> settings = new HashMap<>(HTTP);
            settings.put("schema.registry.allowed.urls", from);
            try (EmbeddedCluster target = new EmbeddedCluster(directory.resolve("target"), 1, settings)) {
                to = target.server(1).registryUrl().orElseThrow();
                fillSource();
                importAndRepeat();
                source.createTopic("orders", 1, 1);
                follow(source.bootstrap(), target.bootstrap());
            }
        }
    }

    private void fillSource() throws Exception {
        schemas(0, from, "register", "types", file("Money", ""));
        String price = "{'name':'price','type':'Money'}";
        schemas(0, from, "register", "orders-value", file("Order", price), "--reference", "Money=types");
        String invalid = file("Order", price + ",{'name':'note','type':'string'}");
        assertThat(schemas(1, from, "check", "orders-value", invalid, "--reference", "Money=types@1"))
                .contains("not compatible", "note");
        send("PUT", from + "/config/orders-value", "{'compatibility':'NONE'}");
        assertThat(schemas(0, from, "register", "orders-value", invalid, "--reference", "Money=types"))
                .contains("version 2", "ID 3");
        send("DELETE", from + "/subjects/orders-value/versions/1", "");
        send("PUT", from + "/config", "{'compatibility':'FULL'}");
        send(
                "POST",
                from + "/subjects/:.eu:a%2Fb/versions?import=true",
                "{'id':1,'schema':'\\'int\\'','metadata':{'properties':{'owner':'x'}},"
                        + "'ruleSet':{'domainRules':[{'name':'r','kind':'CONDITION','mode':'WRITE','type':'CEL','expr':'true'}]}}");
        schemas(0, from, "register", "gone", file("Gone", ""));
        send("DELETE", from + "/subjects/gone", "");
        send("DELETE", from + "/subjects/gone?permanent=true", "");
    }

    private void importAndRepeat() throws Exception {
        assertThat(schemas(0, to, "import", "--from", from)).contains("Verified 4 of 4 versions", "4 were copied");
        assertThat(schemas(0, to, "import", "--from", from))
                .contains("0 were copied")
                .doesNotContain("Note");
        assertThat(withoutTimes(to)).hasSize(4).isEqualTo(withoutTimes(from));
        for (String path : List.of("/config", "/config/orders-value", "/mode")) {
            assertThat(send("GET", to + path, "")).isEqualTo(send("GET", from + path, ""));
        }
        assertThat(schemas(1, to + "/other", "list")).contains("http.listener");
        assertThat(schemas(0, to, "list")).contains("orders-value", ":.eu:a/b");
        assertThat(schemas(0, to, "list", "orders-value", "--deleted")).contains("(deleted)");
        assertThat(schemas(0, to, "show", "orders-value")).contains("ID 3", "Money=types@1", "note");

        // The source's deleted ID 4 is reserved. Then both assign 5.
        assertThat(schemas(0, to, "register", "local", file("Local", ""))).contains("ID 5");
        schemas(0, from, "register", "late", file("Late", ""));
        assertThat(schemas(1, to, "import", "--from", from))
                .contains("Version 1 of subject late (ID 5) was not copied");
        assertThat(schemas(0, to, "show", "--id", "5")).contains("Local");
    }

    private void follow(String source, String target) throws Exception {
        LinkCommandLine link = new LinkCommandLine(target);
        assertThat(link.run("create", "--source", source, "--source-registry", from + "/other")
                        .output())
                .contains("not listed in the broker's schema.registry.allowed.urls");
        link.succeed("create", "--source", source, "--source-registry", from);
        link.succeed("add", "--topics", "orders");
        assertThat(schemas(0, to, "register", "unrelated", file("Unrelated", "")))
                .contains("ID 100000001");
        link.awaitStatus("Schemas from " + from + ": failing", "subject late", "copying");
        assertThat(link.run("switch", "--quiet-period", "0s").output())
                .containsPattern("These gates failed:.* schemas");

        // A lookup does not wait for the next pass.
        schemas(0, from, "register", "orders-value", file("Third", ""));
        assertThat(schemas(0, to, "show", "--id", "6")).contains("Third");
        assertThat(schemas(1, to, "show", "--id", "99")).contains("not found");
        assertThat(schemas(0, to, "register", "orders-value", file("Third", "")))
                .contains("ID 6");
        assertThat(schemas(1, to, "register", "orders-value", file("Fourth", "")))
                .contains("Register the schema there");

        send("DELETE", from + "/subjects/late", "");
        send("DELETE", from + "/subjects/late?permanent=true", "");
        link.succeed("switch", "--quiet-period", "0s");
        schemas(0, from, "register", "orders-value", file("Fourth", ""));
        send("DELETE", from + "/subjects/orders-value/versions/2", "");
        link.succeed("finish");
        assertThat(send("GET", to + "/subjects/orders-value/versions", "")).hasToString("[3,4]");
        link.awaitStatus("Schemas from " + from + ": ended");
        assertThat(schemas(0, to, "register", "orders-value", file("Fifth", "")))
                .contains("version 5", "ID 100000002");
    }

    private JsonNode withoutTimes(String registry) throws Exception {
        JsonNode all = send("GET", registry + "/schemas?deleted=true", "");
        all.forEach(version -> ((ObjectNode) version).remove("ts"));
        return all;
    }

    private String file(String name, String fields) throws IOException {
        String text = "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
        return Files.writeString(Files.createTempFile(directory, name, ".avsc"), text.replace('\'', '"'))
                .toString();
    }

    private JsonNode send(String method, String url, String body) throws Exception {
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(URI.create(url))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    /** The output and the errors. */
    private static String schemas(int exitCode, String registry, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--http", registry));
        StringWriter out = new StringWriter();
        int code = new CommandLine(new SchemasCommand())
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(out))
                .execute(all.toArray(String[]::new));
        assertThat(code).as(out.toString()).isEqualTo(exitCode);
        return out.toString();
    }
}
