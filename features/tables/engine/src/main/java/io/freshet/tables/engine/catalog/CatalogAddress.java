// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import java.util.HashMap;
import java.util.Map;

/**
 * The address of a cluster's catalog for external programs.
 *
 * @param node {@code host:port} of any broker's HTTP listener, or a URL such as {@code https://host:port}
 * @param headers the authentication headers
 * @param tls a Kafka client's certificate settings; if empty, Java's default truststore is used
 */
public record CatalogAddress(String node, Map<String, String> headers, Map<String, String> tls) {
    public CatalogAddress {
        headers = Map.copyOf(headers);
        tls = Map.copyOf(tls);
    }

    /** An address without authentication. */
    public static CatalogAddress of(String node) {
        return new CatalogAddress(node, Map.of(), Map.of());
    }

    /** Without headers and settings, which may hold a password. */
    @Override
    public String toString() {
        return node;
    }

    /** For Iceberg's client. */
    Map<String, String> properties() {
        Map<String, String> properties = new HashMap<>(tls);
        properties.put("uri", (node.contains("://") ? node : "http://" + node) + "/iceberg");
        // Reports are sent in the background, and one that outlasts its command is logged with a stack trace.
        properties.put("rest-metrics-reporting-enabled", "false");
        if (!tls.isEmpty()) {
            properties.put("rest.client.tls.configurer-impl", CatalogTls.class.getName());
        }
        headers.forEach((name, value) -> properties.put("header." + name, value));
        return properties;
    }
}
