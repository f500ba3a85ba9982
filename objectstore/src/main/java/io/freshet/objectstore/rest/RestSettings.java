// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.rest;

import io.freshet.common.proxy.HttpProxy;
import io.freshet.common.proxy.RouteChoice;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where a store is, and how to reach it.
 *
 * @param name describes the store in messages
 * @param bucket the bucket or container
 * @param keyPrefix empty, or the beginning of every key, which ends in '/'
 * @param maxConnections for reads, and the same for all other requests
 * @param timeout of one request, besides one second for each MiB
 * @param environment the variables that select credentials and a proxy
 */
public record RestSettings(
        String name,
        URI endpoint,
        String bucket,
        String keyPrefix,
        int maxConnections,
        Duration timeout,
        Map<String, String> environment) {
    /** The value of an environment variable without surrounding spaces; empty if it is not set. */
    public String variable(String variable) {
        return environment.getOrDefault(variable, "").strip();
    }

    /** Omits the environment, which contains secrets. */
    @Override
    public String toString() {
        return name;
    }

    @Nullable
    HttpProxy proxyFor(URI url) {
        return RouteChoice.of(RouteChoice.Client.GOOGLE_OR_AZURE, url, environment, System.getProperties())
                .selectOrConfigured();
    }
}
