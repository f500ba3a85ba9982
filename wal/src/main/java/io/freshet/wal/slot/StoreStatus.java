// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import org.jspecify.annotations.Nullable;

/**
 * The state of one store of an express WAL, as its owner sees it.
 *
 * @param problem why the store does not receive copies; null if it does
 */
public record StoreStatus(String uri, @Nullable String problem) {
    public boolean isAvailable() {
        return problem == null;
    }
}
