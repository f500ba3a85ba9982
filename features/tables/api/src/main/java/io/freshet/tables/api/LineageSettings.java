// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.api;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Where a broker sends OpenLineage events, and the names in them. At least one of {@code http} and {@code topic} is present.
 *
 * @param kafkaNamespace of topics
 * @param catalogNamespace of the names that tables have in their catalog
 * @param interval between the events of a table that advances
 */
public record LineageSettings(
        Optional<Http> http,
        Optional<String> topic,
        String kafkaNamespace,
        String catalogNamespace,
        String jobNamespace,
        Duration interval) {
    /**
     * An HTTP endpoint.
     *
     * @param authorization the value of that header
     * @param tls empty for the JVM's default trust
     */
    public record Http(URI url, Optional<String> authorization, Optional<SSLContext> tls) {
        /** Omits the path and the query, which may contain a secret too. */
        @Override
        public String toString() {
            return url.getScheme() + "://" + url.getRawAuthority();
        }
    }
}
