// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The address of a schema registry and the credentials for it. One setting holds both, so that users cannot redirect credentials that they
 * cannot read: the URL, optionally followed by properties of Confluent's client, separated by spaces.
 *
 * @param url without credentials
 */
public record RegistryAddress(URI url, Map<String, String> properties) {
    public static final String USER_INFO = "basic.auth.user.info";
    public static final String TOKEN = "bearer.auth.token";
    public static final String TOKEN_URL = "bearer.auth.issuer.endpoint.url";
    public static final String CLIENT_ID = "bearer.auth.client.id";
    public static final String CLIENT_SECRET = "bearer.auth.client.secret";
    public static final String SCOPE = "bearer.auth.scope";
    public static final String LOGICAL_CLUSTER = "bearer.auth.logical.cluster";
    public static final String IDENTITY_POOL = "bearer.auth.identity.pool.id";

    private static final List<String> NAMES =
            List.of(USER_INFO, TOKEN, TOKEN_URL, CLIENT_ID, CLIENT_SECRET, SCOPE, LOGICAL_CLUSTER, IDENTITY_POOL);

    /** Users copy these from a client's configuration. The other properties imply their values. */
    private static final List<String> IGNORED =
            List.of("basic.auth.credentials.source", "bearer.auth.credentials.source");

    public RegistryAddress {
        properties = Map.copyOf(properties);
    }

    /** INVALID if {@code text} is malformed. The message does not quote the text, which may contain secrets. */
    public static RegistryAddress parse(String text) {
        List<String> words = List.of(text.strip().split("\\s+"));
        URI url = httpUrl(words.get(0))
                .orElseThrow(() -> invalid(
                        "must be an HTTP or HTTPS URL without a query or a fragment, such as http://registry:8081"));
        Map<String, String> properties = properties(words.subList(1, words.size()));
        String userInfo = url.getUserInfo();
        if (userInfo != null
                && !userInfo.isEmpty()
                && properties.put(userInfo.contains(":") ? USER_INFO : TOKEN, userInfo) != null) {
            throw invalid("has credentials both in the URL and in a property; remove one");
        }
        check(properties);
        String port = url.getPort() < 0 ? "" : ":" + url.getPort();
        return new RegistryAddress(
                URI.create(url.getScheme() + "://" + url.getHost() + port + url.getRawPath()), properties);
    }

    private static Map<String, String> properties(List<String> words) {
        Map<String, String> properties = new HashMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            String name = word.substring(0, Math.max(0, equals));
            if (IGNORED.contains(name)) {
                continue;
            }
            if (!NAMES.contains(name) || equals == word.length() - 1) {
                throw invalid("may be followed only by properties of the form NAME=VALUE, with the names "
                        + String.join(", ", NAMES));
            }
            properties.put(name, word.substring(equals + 1));
        }
        return properties;
    }

    private static void check(Map<String, String> properties) {
        if (Stream.of(USER_INFO, TOKEN, TOKEN_URL)
                        .filter(properties::containsKey)
                        .count()
                > 1) {
            throw invalid("may have only one of a password, a token and " + TOKEN_URL);
        }
        if (Stream.of(TOKEN_URL, CLIENT_ID, CLIENT_SECRET)
                                .filter(properties::containsKey)
                                .count()
                        % 3
                != 0) {
            throw invalid("needs all of " + TOKEN_URL + ", " + CLIENT_ID + " and " + CLIENT_SECRET + " for OAuth");
        }
        String tokenUrl = properties.get(TOKEN_URL);
        if (tokenUrl != null
                && httpUrl(tokenUrl).filter(url -> url.getRawUserInfo() == null).isEmpty()) {
            throw invalid("needs an HTTP or HTTPS URL without credentials, a query or a fragment in " + TOKEN_URL);
        }
        if (!Stream.of(TOKEN, LOGICAL_CLUSTER, IDENTITY_POOL)
                .map(properties::get)
                .allMatch(value -> value == null || isHeaderValue(value))) {
            throw invalid("has a token, cluster or identity pool with characters other than printable ASCII");
        }
    }

    /** Whether {@code text} can be sent in an HTTP header as it is. */
    public static boolean isHeaderValue(String text) {
        return !text.isEmpty() && text.chars().allMatch(c -> c > ' ' && c <= '~');
    }

    /** Empty unless it is an HTTP or HTTPS URL with a host. A query or a fragment would displace the paths that are appended to it. */
    public static Optional<URI> httpUrl(String text) {
        try {
            URI url = new URI(text);
            boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            return isHttp && url.getHost() != null && url.getRawQuery() == null && url.getRawFragment() == null
                    ? Optional.of(url)
                    : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    private static FreshetException invalid(String problem) {
        return new FreshetException(ErrorKind.INVALID, "The URL of the schema registry " + problem);
    }

    public Optional<String> property(String name) {
        return Optional.ofNullable(properties.get(name));
    }

    /** The OAuth token endpoint, the only other address that a client of this registry connects to. */
    public Optional<URI> tokenUrl() {
        return property(TOKEN_URL).map(URI::create);
    }

    /** Without the credentials. */
    @Override
    public String toString() {
        return url.toString();
    }
}
