// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class UiFilesTest {
    private static final String RESOURCES = "/src/main/resources/io/freshet";
    private static final long MAX_BYTES = 150_000;

    private final UiFiles files = new UiFiles();

    private static List<String> all() throws IOException {
        try (Stream<Path> found = Files.walk(Path.of("..", "features"))) {
            return found.filter(Files::isRegularFile)
                    .map(Path::toString)
                    .filter(file -> file.contains(RESOURCES + "/ui/"))
                    .map(file -> file.substring(file.indexOf(RESOURCES) + RESOURCES.length()))
                    .toList();
        }
    }

    private WebResponse get(String path) {
        return files.page(new WebRequest("GET", path, Map.of(), Map.of(), Map.of(), new byte[0], RemoteClient.local()))
                .orElseThrow(() -> new AssertionError(path + " is not served"));
    }

    @Test
    void everyFileIsServedAndAllOfThemAreSmall() throws Exception {
        long sum = 0;
        for (String path : all()) {
            ByteArrayOutputStream compressed = new ByteArrayOutputStream();
            try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
                gzip.write(get(path).body());
            }
            sum += compressed.size();
        }
        assertThat(sum).isBetween(10_000L, MAX_BYTES);
    }

    /** A typing error in an import would be seen in a browser only. */
    @Test
    void whatFilesNameIsThere() throws Exception {
        Pattern names = Pattern.compile("(?:from \"|href=\"|src=\")(\\.{0,2}/?[\\w./-]+\\.(?:js|mjs|css|svg))\"");
        for (String path : all()) {
            if (path.contains("/vendor/")) {
                continue;
            }
            var found = names.matcher(new String(get(path).body(), StandardCharsets.UTF_8));
            while (found.find()) {
                String target = found.group(1);
                Path named = target.startsWith(".") ? Path.of(path).resolveSibling(target) : Path.of("/", target);
                assertThat(get(named.normalize().toString()).status())
                        .as("%s, named in %s", target, path)
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void onlyTheMapOfModulesMayStandInThePage() {
        assertThat(get("/").headers().get("Content-Security-Policy"))
                .contains("default-src 'none'", "script-src 'self' 'sha256-", "style-src 'self';")
                .doesNotContain("unsafe");
    }

    @Test
    void theIndexListsTheProbesAndTheMetrics() {
        assertThat(new String(get("/").body(), StandardCharsets.UTF_8)).contains("/livez", "/readyz", "/metrics");
    }
}
