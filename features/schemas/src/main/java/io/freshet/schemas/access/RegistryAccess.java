// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import io.freshet.broker.config.ServerConfig;

/** Which HTTP clients may change the registry, before their ACLs are checked; see {@code registry.access}. */
public enum RegistryAccess {
    NOBODY,
    AUTHENTICATED,
    ANYONE;

    public static RegistryAccess of(ServerConfig config) {
        return switch (config.kafka().getString(RegistryKeys.REGISTRY_ACCESS)) {
            case "write" -> ANYONE;
            case "auto" -> trustsAnonymousClients(config) ? ANYONE : AUTHENTICATED;
            default -> NOBODY;
        };
    }

    /** They are local, or could also delete topics through the Kafka listeners. */
    private static boolean trustsAnonymousClients(ServerConfig config) {
        boolean isLocal = config.isHttpForThisMachine() && config.isRegistryForThisMachine();
        return config.authorizer().isEmpty() && (isLocal || config.isKafkaOpenToOthers());
    }

    public boolean allows(boolean isAuthenticated) {
        return this == ANYONE || (this == AUTHENTICATED && isAuthenticated);
    }

    /** Why {@link #allows} is false. */
    public String denial() {
        return this == NOBODY
                ? "The schema registry is read-only on this broker because of registry.access=read"
                : "Changing the schema registry requires an authenticated user, but the HTTP listener does not"
                        + " authenticate users; enable authentication (see docs/guides/http-security.md) or set"
                        + " registry.access=write";
    }
}
