// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.feature;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** What features provide to each other and to their broker, by type. Thread-safe. */
public final class SharedServices {
    private final Map<Class<?>, Object> services = new ConcurrentHashMap<>();

    public <T> void provide(Class<T> type, T service) {
        if (services.putIfAbsent(type, service) != null) {
            throw new FreshetException(ErrorKind.INTERNAL, "Two features provide " + type.getName());
        }
    }

    public <T> Optional<T> find(Class<T> type) {
        return Optional.ofNullable(services.get(type)).map(type::cast);
    }

    public <T> T get(Class<T> type) {
        return find(type)
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.INTERNAL,
                        "No feature has provided " + type.getName() + "; list its feature before those that use it"));
    }
}
