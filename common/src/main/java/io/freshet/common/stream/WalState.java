// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.stream;

/**
 * What the quorum knows of one S3 WAL: the slots that one process of a broker wrote.
 *
 * @param brokerId the owner
 * @param brokerEpoch the owner's registration, and the lane: see {@link WalEpochs}
 * @param startSlot first slot that may hold records which no object holds; slots below are, or may be, deleted
 * @param sealedEndSlot slot after the last one that counts; −1 while the WAL is not sealed
 * @param placement where its slots are
 */
public record WalState(int brokerId, long brokerEpoch, long startSlot, long sealedEndSlot, WalPlacement placement) {
    /** The end of a WAL that its owner may still write. */
    public static final long NOT_SEALED = -1;

    /** A WAL in the cluster's object store. */
    public WalState(int brokerId, long brokerEpoch, long startSlot, long sealedEndSlot) {
        this(brokerId, brokerEpoch, startSlot, sealedEndSlot, WalPlacement.MAIN);
    }

    public boolean isExpress() {
        return WalEpochs.isExpress(brokerEpoch);
    }

    /** The broker epoch of the registration that owns it. */
    public long registration() {
        return WalEpochs.registration(brokerEpoch);
    }

    /** For messages, such as {@code replicated WAL of broker 1 epoch 17}. */
    public String describe() {
        return placement.describe(brokerId, brokerEpoch);
    }

    public boolean isSealed() {
        return sealedEndSlot != NOT_SEALED;
    }

    /** Whether all of its records are in objects: then its slots are, or may be, deleted. */
    public boolean isFreed() {
        return isSealed() && startSlot >= sealedEndSlot;
    }
}
