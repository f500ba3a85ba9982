// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the resources that features have below {@code io/freshet/ui}. Each is read on first use and then
 * cached. Browsers ask each time whether a file has changed, so that an upgrade never mixes two versions. Confined to the console's
 * event loop.
 */
final class UiFiles {
    private static final Pattern NAME = Pattern.compile("/(ui/(?:[a-z0-9-]+/)*[a-z0-9.-]*[a-z0-9-]\\.([a-z]+))");
    private static final Pattern IMPORT_MAP =
            Pattern.compile("<script type=\"importmap\">(.*?)</script>", Pattern.DOTALL);
    private static final String INDEX = "/ui/index.html";
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "mjs", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml",
            "txt", "text/plain; charset=utf-8");

    private final Map<String, WebResponse> files = new HashMap<>();

    void addTo(WebRoutes routes) {
        WebRoute files = request ->
                CompletableFuture.completedFuture(page(request).orElseGet(() -> WebResponse.text(404, "Not found")));
        routes.add(Route.open("/", files));
        routes.add(Route.open("/ui/*", files));
    }

    /** The file at {@code path}; {@code /} is the page itself. */
    Optional<WebResponse> page(WebRequest request) {
        String path = request.path().equals("/") ? INDEX : request.path();
        WebResponse file = files.get(path);
        if (file == null) {
            file = read(path);
            if (file == null) {
                return Optional.empty();
            }
            files.put(path, file);
        }
        boolean isKnown = Optional.ofNullable(file.headers().get("ETag")).equals(request.header("If-None-Match"));
        return Optional.of(isKnown ? new WebResponse(304, file.type(), file.headers(), new byte[0]) : file);
    }

    private static @Nullable WebResponse read(String path) {
        Matcher name = NAME.matcher(path);
        String type = name.matches() ? TYPES.get(name.group(2)) : null;
        if (type == null) {
            return null;
        }
        try (InputStream in = UiFiles.class.getResourceAsStream("/io/freshet/" + name.group(1))) {
            if (in == null) {
                return null;
            }
            byte[] bytes = in.readAllBytes();
            Map<String, String> headers = new HashMap<>();
            headers.put("Cache-Control", "no-cache");
            headers.put("ETag", "W/\"" + digest(bytes).substring(0, 16) + "\"");
            if (type.startsWith("text/html")) {
                headers.put("Content-Security-Policy", policy(new String(bytes, StandardCharsets.UTF_8)));
                headers.put("Referrer-Policy", "no-referrer");
            }
            return new WebResponse(200, type, headers, bytes);
        } catch (IOException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot read the resource " + path, e);
        }
    }

    /** Allows no external resources, and no inline script except the import map. */
    private static String policy(String page) {
        Matcher map = IMPORT_MAP.matcher(page);
        String allowed = map.find() ? " 'sha256-" + digest(map.group(1).getBytes(StandardCharsets.UTF_8)) + "'" : "";
        return "default-src 'none'; script-src 'self'" + allowed
                + "; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";
    }

    private static String digest(byte[] bytes) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "This JVM has no SHA-256", e);
        }
    }
}
