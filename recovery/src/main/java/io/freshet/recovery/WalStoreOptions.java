// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import java.util.Map;

/**
 * How a tool treats the stores of WALs that are not in the cluster's object store.
 *
 * @param uris the URI to use in place of each recorded one
 * @param takesOver whether a copy of the object store may take over the WAL stores of the original
 */
public record WalStoreOptions(Map<String, String> uris, boolean takesOver) {
    /** The recorded URIs, and no takeover by a copy. */
    public static final WalStoreOptions RECORDED = new WalStoreOptions(Map.of(), false);

    public WalStoreOptions {
        uris = Map.copyOf(uris);
    }

    String uriOf(String recorded) {
        return uris.getOrDefault(recorded, recorded);
    }
}
