// SPDX-License-Identifier: Apache-2.0
package io.freshet.schemas.api;

/** The registry that has the schemas of a topic. Equal sources share cached lookups. */
public sealed interface SchemaSource {
    /** @param address as {@link RegistryAddress} parses it */
    record External(String address) implements SchemaSource {
        /** Without the address, which may contain credentials. */
        @Override
        public String toString() {
            return "an external schema registry";
        }
    }

    /** The cluster's own registry. */
    record BuiltIn(RegistryTransport transport) implements SchemaSource {}

    /** @param address empty for the built-in registry */
    static SchemaSource of(String address, RegistryTransport builtIn) {
        return address.isBlank() ? new BuiltIn(builtIn) : new External(address.strip());
    }
}
