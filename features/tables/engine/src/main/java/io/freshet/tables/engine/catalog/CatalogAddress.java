// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import java.util.HashMap;
import java.util.Map;

/**
 * Where a cluster's catalog is for programs outside of it.
 *
 * @param node {@code host:port} of any broker's HTTP listener, or a URL, as {@code https://host:port}
 * @param headers that tell who asks
 * @param tls a Kafka client's settings of certificates; without any, those that Java trusts hold
 */
public record CatalogAddress(String node, Map<String, String> headers, Map<String, String> tls) {
    public CatalogAddress {
        headers = Map.copyOf(headers);
        tls = Map.copyOf(tls);
    }

    /** Where nobody logs in. */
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
        if (!tls.isEmpty()) {
            properties.put("rest.client.tls.configurer-impl", CatalogTls.class.getName());
        }
        headers.forEach((name, value) -> properties.put("header." + name, value));
        return properties;
    }
}
