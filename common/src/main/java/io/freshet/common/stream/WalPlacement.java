// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

import java.util.ArrayList;
import java.util.List;

/**
 * Where the slots of a WAL are.
 *
 * @param version 1 when the WAL is opened, and higher after each change of a mark, so that a late command cannot undo a later one
 * @param stores none if the slots are in the cluster's object store, one for {@code wal.s3.uri}, three for an express WAL. Their URIs
 *     change only in a replicated WAL
 */
public record WalPlacement(int version, List<WalStore> stores) {
    /** The number of stores of an express WAL. */
    public static final int EXPRESS_STORES = 3;

    /** The number of them that must hold a slot before it is acknowledged, or a fence before the WAL ends. */
    public static final int EXPRESS_QUORUM = 2;

    /** In the cluster's object store. */
    public static final WalPlacement MAIN = new WalPlacement(0, List.of());

    public WalPlacement {
        stores = List.copyOf(stores);
    }

    public boolean isMain() {
        return stores.isEmpty();
    }

    /** Whether this is an express WAL on the disks of voters. */
    public boolean isReplicated() {
        return !isMain() && stores.get(0).isReplica();
    }

    /** The name by which users know such a WAL: {@code S3}, {@code express} or {@code replicated}. */
    public String kind() {
        if (isReplicated()) {
            return "replicated";
        }
        return stores.size() == EXPRESS_STORES ? "express" : "S3";
    }

    /** For messages, such as {@code replicated WAL of broker 1 epoch 17}. */
    public String describe(int brokerId, long walEpoch) {
        return kind() + " WAL of broker " + brokerId + " epoch " + WalEpochs.registration(walEpoch);
    }

    /** Whether enough of its own stores are marked for the WAL to acknowledge a slot. */
    public boolean isWritable() {
        return stores.stream().filter(WalStore::isMarked).count() >= Math.min(stores.size(), EXPRESS_QUORUM);
    }

    /** The next version, with a new mark for one store. An empty mark withdraws the store. */
    public WalPlacement withMark(int index, String mark) {
        return with(index, new WalStore(stores.get(index).uri(), mark));
    }

    /** The next version, with one store replaced. */
    public WalPlacement with(int index, WalStore store) {
        List<WalStore> changed = new ArrayList<>(stores);
        changed.set(index, store);
        return new WalPlacement(version + 1, changed);
    }
}
