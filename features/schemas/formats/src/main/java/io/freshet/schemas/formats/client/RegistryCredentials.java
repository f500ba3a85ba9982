// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.client;

import io.freshet.common.runtime.Clock;
import io.freshet.schemas.api.RegistryAddress;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The headers that authenticate requests to one registry. It obtains and renews OAuth tokens. Thread-safe. */
final class RegistryCredentials {
    private static final long DEFAULT_LIFETIME_SECONDS = 300;
    private static final long MAX_LIFETIME_SECONDS = 86_400;

    private final RegistryAddress address;
    private final Clock clock;
    private volatile @Nullable Token token;

    private record Token(String value, long renewAtNs) {}

    RegistryCredentials(RegistryAddress address, Clock clock) {
        this.address = address;
        this.clock = clock;
    }

    Map<String, String> headers(Duration timeout) throws RegistryHttp.Failure {
        Map<String, String> headers = new HashMap<>();
        address.property(RegistryAddress.USER_INFO).ifPresent(info -> headers.put("Authorization", basic(info)));
        address.property(RegistryAddress.TOKEN).ifPresent(value -> headers.put("Authorization", "Bearer " + value));
        address.property(RegistryAddress.LOGICAL_CLUSTER).ifPresent(id -> headers.put("target-sr-cluster", id));
        address.property(RegistryAddress.IDENTITY_POOL).ifPresent(id -> headers.put("Confluent-Identity-Pool-Id", id));
        Optional<URI> tokenUrl = address.tokenUrl();
        if (tokenUrl.isPresent()) {
            Token current = token;
            if (current == null || clock.nanoTime() - current.renewAtNs >= 0) {
                current = request(tokenUrl.get(), timeout);
                token = current;
            }
            headers.put("Authorization", "Bearer " + current.value);
        }
        return headers;
    }

    /** The registry has rejected the credentials. The next request gets a new token. */
    void rejected() {
        token = null;
    }

    /** The client credentials grant of RFC 6749. */
    private Token request(URI url, Duration timeout) throws RegistryHttp.Failure {
        String client = encode(address.property(RegistryAddress.CLIENT_ID).orElseThrow()) + ":"
                + encode(address.property(RegistryAddress.CLIENT_SECRET).orElseThrow());
        // The setting cannot contain spaces, so commas separate its scopes.
        String form = "grant_type=client_credentials"
                + address.property(RegistryAddress.SCOPE)
                        .map(scope -> "&scope=" + encode(scope.replace(',', ' ')))
                        .orElse("");
        long startNs = clock.nanoTime();
        RegistryHttp.Response response;
        try {
            response = RegistryHttp.post(url, form, Map.of("Authorization", basic(client)), timeout);
        } catch (RegistryHttp.Failure e) {
            throw noToken(String.valueOf(e.getMessage()));
        }
        if (response.status() != HttpURLConnection.HTTP_OK) {
            throw noToken("returned HTTP status " + response.status() + "; check the client ID, secret and scope");
        }
        String value = response.body().path("access_token").asText("");
        if (!RegistryAddress.isHeaderValue(value)) {
            throw noToken("returned no valid access token");
        }
        long seconds = response.body().path("expires_in").asLong(DEFAULT_LIFETIME_SECONDS);
        long lifetimeNs = TimeUnit.SECONDS.toNanos(Math.max(0, Math.min(seconds, MAX_LIFETIME_SECONDS)));
        return new Token(value, startNs + lifetimeNs / 5 * 4);
    }

    private static RegistryHttp.Failure noToken(String problem) {
        return new RegistryHttp.Failure("requires a token, but the OAuth token endpoint " + problem);
    }

    private static String basic(String userInfo) {
        return "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(StandardCharsets.UTF_8));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
