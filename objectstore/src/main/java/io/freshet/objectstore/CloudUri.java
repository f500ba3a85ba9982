// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore;

import io.freshet.common.runtime.Clock;
import io.freshet.objectstore.azure.AzureApi;
import io.freshet.objectstore.azure.AzureCredentials;
import io.freshet.objectstore.driver.StoreDriver;
import io.freshet.objectstore.gcs.GcsApi;
import io.freshet.objectstore.gcs.GoogleCredentials;
import io.freshet.objectstore.metrics.RequestMeter;
import io.freshet.objectstore.rest.RestDriver;
import io.freshet.objectstore.rest.RestSettings;
import io.freshet.objectstore.retry.Retries;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The URI of a store in Google Cloud Storage or Azure Blob Storage. Its location is the one that Iceberg's engines use. */
final class CloudUri {
    private static final Set<String> PARAMETERS =
            new TreeSet<>(Set.of("endpoint", "profile", "maxConcurrency", "attemptTimeoutMs", "maxAttempts"));
    private static final Pattern GOOGLE = Pattern.compile("(?<bucket>[a-z0-9][a-z0-9._-]{1,220}[a-z0-9])");

    /** The domain receives the credentials, so it must be one of Microsoft's. */
    private static final Pattern AZURE =
            Pattern.compile("(?<bucket>[a-z0-9][a-z0-9-]{1,61}[a-z0-9])@(?<account>[a-z0-9]{3,24})\\.dfs\\."
                    + "(?<domain>core\\.(?:windows\\.net|usgovcloudapi\\.net|chinacloudapi\\.cn))");

    private final boolean isAzure;
    private final Matcher authority;
    private final String keyPrefix;
    private final StoreAddress address;
    private final int maxConnections;
    private final Duration timeout;
    private final Optional<String> profile;

    /** @throws io.freshet.common.FreshetException INVALID if the URI is malformed */
    CloudUri(StoreUri uri) {
        uri.requireOnly(PARAMETERS);
        String[] parts = uri.target().split("/", 2);
        isAzure = uri.scheme().equals(StoreUri.AZURE);
        authority = (isAzure ? AZURE : GOOGLE).matcher(parts[0]);
        if (!authority.matches()) {
            // The value is not repeated, because it may contain a key.
            throw StoreUri.invalid("Object store URI has an invalid " + (isAzure ? "container or account" : "bucket")
                    + " name; use "
                    + (isAzure ? "abfss://CONTAINER@ACCOUNT.dfs.core.windows.net/PREFIX" : "gs://BUCKET/PREFIX")
                    + ", with the names in lower case and without credentials");
        }
        keyPrefix = parts.length < 2 || parts[1].isEmpty() ? "" : StoreUri.keyPrefix(parts[1]);
        Optional<URI> endpoint = uri.endpoint("endpoint");
        if (endpoint.filter(url -> url.getUserInfo() != null || url.getQuery() != null)
                .isPresent()) {
            throw StoreUri.invalid("Object store parameter endpoint has a user or a query; " + uri.credentialsAdvice());
        }
        address = StoreAddress.of(uri.scheme() + "://" + (parts[0] + "/" + keyPrefix).replaceFirst("/$", ""), endpoint);
        profile = uri.text("profile");
        maxConnections = ObjectStores.maxConnections(uri);
        timeout = Duration.ofMillis(ObjectStores.attemptTimeoutMs(uri));
    }

    StoreAddress address() {
        return address;
    }

    URI endpoint() {
        return address.endpoint()
                .orElseGet(() -> URI.create(
                        isAzure
                                ? "https://" + authority.group("account") + ".blob." + authority.group("domain")
                                : "https://storage.googleapis.com"));
    }

    StoreDriver open(Map<String, String> environment, Retries retries, RequestMeter meter, Clock clock) {
        String bucket = authority.group("bucket");
        RestSettings settings = new RestSettings(
                address.name(),
                endpoint(),
                bucket,
                keyPrefix,
                maxConnections,
                timeout,
                profile.map(name ->
                                (isAzure ? ProfileVariables.AZURE : ProfileVariables.GOOGLE).select(name, environment))
                        .orElse(environment));
        return new RestDriver(
                settings,
                isAzure ? new AzureApi(bucket, clock) : new GcsApi(bucket),
                isAzure
                        ? AzureCredentials.of(settings, authority.group("account"), clock)
                        : GoogleCredentials.of(settings, clock),
                retries,
                meter);
    }
}
