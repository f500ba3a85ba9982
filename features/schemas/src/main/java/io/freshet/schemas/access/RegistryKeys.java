// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.access;

import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import org.apache.kafka.common.config.ConfigDef;

/** The broker configurations that restrict the use of schema registries. */
public final class RegistryKeys {
    public static final String REGISTRY_ACCESS = "registry.access";

    private RegistryKeys() {}

    public static void addTo(ConfigDef keys) {
        keys.define(
                        REGISTRY_ACCESS,
                        STRING,
                        "auto",
                        ConfigDef.ValidString.in("auto", "read", "write"),
                        MEDIUM,
                        "The access allowed to the schema registry over HTTP: read, write or auto. auto allows changes by"
                                + " authenticated users, subject to their ACLs. It allows anonymous changes only if there"
                                + " is no authorizer, and either the registry is served on loopback addresses only or"
                                + " other hosts can use Kafka without authentication too. write also allows anonymous"
                                + " changes in other cases, subject to the ACLs of User:ANONYMOUS.")
                .define(
                        AllowedRegistries.KEY,
                        ConfigDef.Type.LIST,
                        AllowedRegistries.ANY,
                        AllowedRegistries.VALIDATOR,
                        MEDIUM,
                        "The URLs, without credentials, that topics may use in table.schema.registry, and links in"
                                + " --source-registry. * allows any URL, and an"
                                + " empty list allows none. Set it to the same value on all brokers and controllers.");
    }
}
