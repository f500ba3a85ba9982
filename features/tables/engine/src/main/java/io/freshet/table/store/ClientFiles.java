// SPDX-License-Identifier: Apache-2.0
package io.freshet.table.store;

import org.jspecify.annotations.NullMarked;

/** The released name, which the catalog property {@code io-impl} can contain. */
@NullMarked
public final class ClientFiles extends io.freshet.tables.engine.store.ClientFiles {
    private static final long serialVersionUID = 1L;
}
