// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.settings;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.schemas.api.RegistryAddress;
import io.freshet.schemas.api.RegistryTransport;
import io.freshet.schemas.formats.client.RegistryWaits;
import io.freshet.schemas.formats.client.SchemaRegistry;
import java.util.Optional;
import java.util.function.Function;

/**
 * Where schemas come from.
 *
 * @param address of an external registry
 * @param subject whose versions have written all values; empty if each record has the ID of its own
 * @param builtIn reaches the built-in registry for a topic; INVALID if the topic does not use it. Empty if there is no way to it
 */
public record RegistrySettings(
        Optional<RegistryAddress> address,
        Optional<String> subject,
        Optional<Function<String, RegistryTransport>> builtIn) {
    /** INVALID if it is unknown which registry has the topic's schemas. */
    public SchemaRegistry client(String topic, RegistryWaits waits) {
        if (address.isPresent()) {
            return new SchemaRegistry(address.get(), waits);
        }
        if (builtIn.isEmpty()) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "The table's format requires a schema registry; set its URL with " + RowSettings.REGISTRY
                            + " (--schema-registry in commands). To use the built-in registry, set the table's "
                            + RowSettings.KEY_FORMAT + " and " + RowSettings.VALUE_FORMAT + " on the topic");
        }
        return new SchemaRegistry(builtIn.get().apply(topic), waits);
    }

    static RegistryAddress parse(SettingText setting) {
        try {
            return RegistryAddress.parse(setting.text());
        } catch (FreshetException e) {
            throw new FreshetException(ErrorKind.INVALID, setting.name() + " is invalid. " + e.getMessage(), e);
        }
    }
}
