// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import io.freshet.common.EditDistance;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.objectstore.azure.AzureCredentials;
import io.freshet.objectstore.gcs.GoogleCredentials;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * {@code scheme:[//]target?name=value&…} taken apart. Whatever is unknown or malformed is INVALID, with the nearest
 * valid word; values are never repeated in messages about names that may be secrets.
 *
 * @param scheme in lower case
 * @param target what stands between scheme and parameters
 * @param parameters decoded, in order
 */
record StoreUri(String scheme, String target, Map<String, String> parameters) {
    static final String GOOGLE = "gs";
    static final String AZURE = "abfss";

    private static final List<String> SCHEMES = List.of("file", "s3", GOOGLE, AZURE, "memory");
    private static final Pattern SECRET_NAME =
            Pattern.compile("accesskey|accountkey|secret|token|password|credential|^sas$|^sig$");

    static StoreUri parse(String uri) {
        int colon = uri.indexOf(':');
        String scheme = colon < 0 ? "" : uri.substring(0, colon).toLowerCase(Locale.ROOT);
        if (!SCHEMES.contains(scheme)) {
            throw invalid("Object store URI has an unknown scheme '" + scheme + "'" + suggestion(scheme, SCHEMES)
                    + "; use file:///path, s3://bucket?endpoint=…&region=…, gs://bucket/prefix,"
                    + " abfss://container@account.dfs.core.windows.net/prefix or memory:name");
        }
        String rest = uri.substring(colon + 1);
        int query = rest.indexOf('?');
        String target = query < 0 ? rest : rest.substring(0, query);
        String parameters = query < 0 ? "" : rest.substring(query + 1);
        return new StoreUri(scheme, target.startsWith("//") ? target.substring(2) : target, parametersOf(parameters));
    }

    private static Map<String, String> parametersOf(String query) {
        Map<String, String> found = new LinkedHashMap<>();
        for (String pair : query.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            int equals = pair.indexOf('=');
            String name = equals < 0 ? pair : pair.substring(0, equals);
            String value = equals < 0 ? "" : decode(name, pair.substring(equals + 1));
            if (found.put(name, value) != null) {
                throw invalid(
                        "Object store parameter '" + name + "' is specified more than once; remove the duplicate");
            }
        }
        return found;
    }

    private static String decode(String name, String value) {
        try {
            return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw invalid("Object store parameter '" + name + "' has an invalid %-escape; write '%' as %25");
        }
    }

    /** With {@code value} for a parameter that is not set. */
    StoreUri withDefault(String name, String value) {
        Map<String, String> all = new LinkedHashMap<>(parameters);
        all.put(name, text(name).orElse(value));
        return new StoreUri(scheme, target, all);
    }

    /** Rejects any parameter that is not in {@code known}. */
    void requireOnly(Set<String> known) {
        List<String> unknown = parameters.keySet().stream()
                .filter(name -> !known.contains(name))
                .toList();
        for (String name : unknown) {
            if (SECRET_NAME
                    .matcher(name.toLowerCase(Locale.ROOT).replaceAll("[_-]", ""))
                    .find()) {
                throw invalid("Object store URI contains the parameter '" + name + "'; " + credentialsAdvice());
            }
        }
        if (!unknown.isEmpty()) {
            throw invalid("Object store parameter '" + unknown.get(0) + "' is unknown for " + scheme
                    + suggestion(unknown.get(0), known) + "; valid parameters are " + String.join(", ", known));
        }
    }

    String credentialsAdvice() {
        return "credentials are not allowed in the URI: use "
                + switch (scheme) {
                    case GOOGLE -> "workload identity or " + GoogleCredentials.KEY_FILE;
                    case AZURE ->
                        "a workload or managed identity, " + AzureCredentials.SHARED_KEY + " or "
                                + AzureCredentials.SAS;
                    default -> "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile or a role";
                }
                + "; profile=NAME selects other credentials for this store";
    }

    /** What the keys of a store at {@code path} begin with, including the final slash. */
    static String keyPrefix(String path) {
        String bare = path.replaceAll("^/|/$", "");
        if (!bare.matches("[A-Za-z0-9._/-]*")) {
            // Other programs would decode an escape. The value is not repeated, because it may be a misplaced
            // parameter.
            throw invalid("Object store URI has an invalid prefix; use only A-Z a-z 0-9 . _ - /");
        }
        StoreArguments.requireKey(bare);
        return bare + '/';
    }

    Optional<String> text(String name) {
        return Optional.ofNullable(parameters.get(name)).filter(value -> !value.isEmpty());
    }

    boolean flag(String name, boolean absent) {
        return text(name)
                .map(value -> switch (value) {
                    case "true" -> true;
                    case "false" -> false;
                    default ->
                        throw invalid(
                                "Object store parameter " + name + " is '" + value + "'; it must be true or false");
                })
                .orElse(absent);
    }

    int number(String name, int absent, int min, int max) {
        return text(name).map(value -> inRange(name, value, min, max)).orElse(absent);
    }

    private static int inRange(String name, String value, int min, int max) {
        try {
            int number = Integer.parseInt(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, with the valid range.
        }
        throw invalid("Object store parameter " + name + " is '" + value + "'; it must be an integer from " + min
                + " to " + max);
    }

    String choice(String name, String absent, List<String> choices) {
        String value = text(name).orElse(absent);
        if (!choices.contains(value)) {
            throw invalid("Object store parameter " + name + " is '" + value + "'" + suggestion(value, choices)
                    + "; it must be one of " + String.join(", ", choices));
        }
        return value;
    }

    Optional<URI> endpoint(String name) {
        return text(name).map(value -> {
            try {
                URI uri = URI.create(value);
                if (uri.getHost() != null && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
                    return uri;
                }
                if (uri.getHost() == null && String.valueOf(uri.getAuthority()).contains("_")) {
                    throw invalid("Object store parameter " + name + " is '" + value
                            + "'; a host name must not contain '_': use another host name or the server's IP address");
                }
            } catch (IllegalArgumentException e) {
                // Reported below, with an example.
            }
            throw invalid(
                    "Object store parameter " + name + " is '" + value + "'; use http://host:port or https://host");
        });
    }

    static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }

    private static String suggestion(String word, Collection<String> valid) {
        String nearest = "";
        int best = Math.max(3, word.length() / 2);
        for (String candidate : valid) {
            int distance = EditDistance.between(word.toLowerCase(Locale.ROOT), candidate.toLowerCase(Locale.ROOT));
            if (distance < best) {
                best = distance;
                nearest = candidate;
            }
        }
        return nearest.isEmpty() ? "" : ", did you mean '" + nearest + "'?";
    }
}
