// SPDX-License-Identifier: Apache-2.0
package io.freshet.recovery;

import io.freshet.broker.ownership.StoreOwner;
import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.common.stream.StoreMark;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.server.admission.OwnerObject;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Assigns an object store to a cluster, or records that objects in it are lost. No node may use the store meanwhile. A claim is idempotent.
 * Used by one thread.
 */
public final class StoreClaim {
    private final OpenStore store;
    private final Request request;
    private final OwnerObject present;
    private final List<ObjectStat> objects;

    /**
     * What the operator requests and confirms.
     *
     * @param newOwner ID of the cluster that is to own the store
     * @param from ID of the current owner; required if that is another cluster
     * @param acceptLoss objects up to this ID may be missing; required if the store has no owner
     */
    public record Request(
            String newOwner,
            @Nullable String from,
            @Nullable Long acceptLoss) {}

    /** The result of {@link #apply}. Only {@link #CHANGED} writes to the store. */
    public enum Outcome {
        CHANGED,
        /** The store was already in the requested state. */
        UNCHANGED,
        /** Another cluster owns the store, and {@link Request#from} does not match it. */
        NEEDS_FROM,
        /** The store has no owner, and {@link Request#acceptLoss} is not set. */
        NEEDS_ACCEPT_LOSS
    }

    private StoreClaim(OpenStore store, Request request) {
        this.store = store;
        this.request = request;
        this.present = OwnerObject.read(store.writable());
        this.objects = store.firstPage(ObjectKeys.DATA_PREFIX);
    }

    /** Reads the current state of the store and writes nothing. */
    public static StoreClaim prepare(OpenStore store, Request request) {
        OtherStores.reject(store);
        return new StoreClaim(store, request);
    }

    /** ID of the cluster that owned the store when the claim was prepared. */
    public Optional<String> oldOwner() {
        return present.clusterId();
    }

    /** The first page of the store's data objects. */
    public List<ObjectStat> objects() {
        return objects;
    }

    /** Whether {@link #objects} is a full page, so that the store may hold more. */
    public boolean hasMoreObjects() {
        return objects.size() >= OpenStore.KEYS_PER_PAGE;
    }

    /** The highest object ID that may be missing after the claim. It never decreases for the same owner. */
    public long lossAcceptedTo() {
        Long accepted = request.acceptLoss();
        return Math.max(accepted == null ? 0 : accepted, isOurs() ? present.lossAcceptedTo() : 0);
    }

    /** Writes the new owner if the request has the required confirmation. Call it once. */
    public Outcome apply() {
        if (!isOurs() && oldOwner().isPresent() && !oldOwner().get().equals(request.from())) {
            return Outcome.NEEDS_FROM;
        }
        if (oldOwner().isEmpty() && request.acceptLoss() == null) {
            return Outcome.NEEDS_ACCEPT_LOSS;
        }
        StoreOwner wanted = new StoreOwner(request.newOwner(), lossAcceptedTo(), mark());
        boolean hasOldMirror =
                present.mirrored().filter(id -> !id.equals(request.newOwner())).isPresent();
        if (present.stored().equals(Optional.of(wanted)) && !hasOldMirror) {
            return Outcome.UNCHANGED;
        }
        OwnerObject.handOver(store.writable(), wanted, hasOldMirror);
        return Outcome.CHANGED;
    }

    private boolean isOurs() {
        return oldOwner().equals(Optional.of(request.newOwner()));
    }

    /** A new confirmation gets a later timestamp than the previous one. The store keeps its ID. */
    private StoreMark mark() {
        Optional<StoreMark> known = present.stored().map(StoreOwner::mark);
        if (known.isPresent() && isOurs() && request.acceptLoss() == null) {
            return known.get();
        }
        long confirmedAtMs =
                Math.max(Clock.system().wallMs(), known.map(StoreMark::wordMs).orElse(0L) + 1);
        return new StoreMark(
                known.map(StoreMark::storeId).orElseGet(() -> StoreMark.newStoreId(Randomness.secure())),
                confirmedAtMs);
    }
}
