// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.s3;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalPlacement;
import io.freshet.objectstore.ObjectStore;
import io.freshet.wal.express.Buckets;
import io.freshet.wal.express.ExpressProtocol;
import io.freshet.wal.express.WalStoreOwner;
import io.freshet.wal.replica.Replicas;
import io.freshet.wal.replica.ReplicatedProtocol;
import io.freshet.wal.replica.RestoreGrace;
import io.freshet.wal.slot.SlotProtocol;
import java.util.function.Function;

/**
 * The stores that can hold the slots of a cluster's WALs. None of them is closed by its users.
 *
 * @param main the cluster's object store
 * @param opener the store for the URI in a {@link WalPlacement}. It must not block, and may throw {@link FreshetException}
 * @param owner written into the stores, so that two clusters cannot share one
 * @param ownerLeaseMs the maximum time for which a broker acknowledges writes to an express WAL after the quorum has fenced it
 */
public record WalStores(
        ObjectStore main,
        Function<String, ObjectStore> opener,
        WalStoreOwner owner,
        long ownerLeaseMs,
        Replicas replicas,
        RestoreGrace grace)
        implements Buckets {
    public WalStores(
            ObjectStore main,
            Function<String, ObjectStore> opener,
            WalStoreOwner owner,
            long ownerLeaseMs,
            Replicas replicas) {
        this(main, opener, owner, ownerLeaseMs, replicas, new RestoreGrace());
    }

    /** For a process that reaches no replicas. */
    public WalStores(ObjectStore main, Function<String, ObjectStore> opener, WalStoreOwner owner, long ownerLeaseMs) {
        this(main, opener, owner, ownerLeaseMs, Replicas.NONE);
    }

    /** For a process that can reach only the cluster's object store. */
    public static WalStores of(ObjectStore main) {
        return new WalStores(main, WalStores::unknown, WalStoreOwner.NONE, 0);
    }

    private static ObjectStore unknown(String uri) {
        throw new FreshetException(
                ErrorKind.UNAVAILABLE, "The WAL store " + uri + " is not configured in this process");
    }

    @Override
    public ObjectStore open(String uri) {
        return opener.apply(uri);
    }

    ObjectStore onlyStoreOf(WalPlacement placement) {
        return placement.isMain() ? main : open(placement.stores().get(0).uri());
    }

    ReplicatedProtocol replicated() {
        return new ReplicatedProtocol(replicas, main, grace);
    }

    SlotProtocol protocolOf(WalPlacement placement) {
        if (placement.isReplicated()) {
            return replicated();
        }
        return placement.stores().size() > 1 ? new ExpressProtocol(this) : new SingleStoreProtocol(this);
    }
}
