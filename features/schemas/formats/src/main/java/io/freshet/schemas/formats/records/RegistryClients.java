// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.formats.records;

import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.api.SchemaSource;
import io.freshet.schemas.formats.client.SchemaRegistry;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Keeps the clients of the registries that were used last, so that their OAuth tokens are reused. Thread-safe. */
final class RegistryClients {
    private static final int MAX_CLIENTS = 100;

    private final Duration timeout;
    private final Map<String, SchemaRegistry> clients = new LinkedHashMap<>();

    RegistryClients(Duration timeout) {
        this.timeout = timeout;
    }

    /** INVALID if the address is malformed. */
    SchemaRegistry of(SchemaSource source) {
        return source instanceof SchemaSource.BuiltIn builtIn
                ? SchemaRegistry.withoutRetries(builtIn.transport(), timeout)
                : external(((SchemaSource.External) source).address());
    }

    private synchronized SchemaRegistry external(String address) {
        SchemaRegistry client = clients.computeIfAbsent(
                address, text -> SchemaRegistry.withoutRetries(RegistryAddress.parse(text), timeout));
        if (clients.size() > MAX_CLIENTS) {
            clients.remove(clients.keySet().iterator().next());
        }
        return client;
    }
}
