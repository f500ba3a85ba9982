// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.express;

import io.freshet.common.FreshetException;
import io.freshet.objectstore.ObjectStore;

/** The object stores that can hold slots. None of them is closed by its users. */
public interface Buckets {
    /** The cluster's object store. */
    ObjectStore main();

    /** The store for a URI in a placement. Does not block, and may throw {@link FreshetException}. */
    ObjectStore open(String uri);

    WalStoreOwner owner();

    /** The maximum time for which a broker acknowledges writes to an express WAL after the quorum has fenced it. */
    long ownerLeaseMs();
}
