// SPDX-License-Identifier: Apache-2.0
package io.freshet.metadata.control;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.WalEpochs;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalSeal;
import io.freshet.common.stream.WalState;
import io.freshet.common.stream.WalStore;
import io.freshet.metadata.FreshetVersion;
import io.freshet.metadata.control.Command.Decision;
import io.freshet.metadata.record.FreshetRecord;
import io.freshet.metadata.record.OpenWalRecord;
import io.freshet.metadata.record.PlaceWalRecord;
import io.freshet.metadata.record.RetireWalRecord;
import io.freshet.metadata.record.SealWalRecord;
import io.freshet.metadata.record.TrimWalRecord;
import io.freshet.metadata.state.ClusterState.Speculation;
import io.freshet.metadata.state.ManifestView.StreamBounds;
import io.freshet.metadata.state.WalView;
import java.util.List;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/**
 * Commands on S3 WALs. A WAL only moves forward from open to sealed to retired. Only its owner's registered process may change an open WAL.
 * Any process that recovers a sealed WAL may trim and retire it. Confined to the metadata thread.
 */
final class WalCommands {
    private WalCommands() {}

    static Decision<Boolean> open(Speculation state, int brokerId, long brokerEpoch) {
        StreamCommands.requireBrokerEpoch(state.image(), brokerId, brokerEpoch);
        return unsealed(state, brokerId, brokerEpoch) == null
                ? changed(new OpenWalRecord(brokerId, brokerEpoch))
                : unchanged();
    }

    static Decision<Boolean> place(Speculation state, int brokerId, long walEpoch, WalPlacement placement) {
        FreshetVersion.require(state.image(), FreshetVersion.WAL_STORES, "A WAL in a store of its own");
        StreamCommands.requireBrokerEpoch(state.image(), brokerId, WalEpochs.registration(walEpoch));
        if (placement.isReplicated()) {
            FreshetVersion.require(state.image(), FreshetVersion.REPLICATED_WAL, "The replicated WAL");
        }
        int stores = WalEpochs.isExpress(walEpoch) ? WalPlacement.EXPRESS_STORES : 1;
        if (placement.stores().size() != stores || placement.version() < 1) {
            throw invalid(name(brokerId, walEpoch) + " needs " + stores + " stores and a positive version, but has "
                    + placement);
        }
        WalState wal = unsealed(state, brokerId, walEpoch);
        PlaceWalRecord placed = new PlaceWalRecord(brokerId, walEpoch, placement);
        if (wal == null) {
            return Decision.of(List.of(new OpenWalRecord(brokerId, walEpoch).versioned(), placed.versioned()), true);
        }
        boolean mayMove = wal.placement().isReplicated() && placement.isReplicated();
        if (!mayMove && !uris(wal.placement()).equals(uris(placement))) {
            throw invalid(name(wal) + " was opened with other stores; re-register to change them");
        }
        if (placement.version() <= wal.placement().version()) {
            return unchanged();
        }
        requireUnfenced(state, brokerId);
        return changed(placed);
    }

    private static List<String> uris(WalPlacement placement) {
        return placement.stores().stream().map(WalStore::uri).toList();
    }

    /** The WAL, or null if it has not been opened yet. Fails with FENCED if it has been taken over. */
    private static @Nullable WalState unsealed(Speculation state, int brokerId, long brokerEpoch) {
        WalView wals = state.manifests().wals();
        WalState wal = wals.wal(brokerId, brokerEpoch);
        if (wals.isBelowRetired(brokerId, brokerEpoch) || (wal != null && wal.isSealed())) {
            throw new FreshetException(
                    ErrorKind.FENCED,
                    (wal == null ? name(brokerId, brokerEpoch) : name(wal))
                            + " is sealed or retired because another process has taken it over; re-register and open a"
                            + " WAL with the new epoch");
        }
        return wal;
    }

    static Decision<Boolean> seal(Speculation state, WalSeal seal) {
        WalView wals = state.manifests().wals();
        WalState wal = wals.wal(seal.brokerId(), seal.brokerEpoch());
        String name = wal == null ? name(seal.brokerId(), seal.brokerEpoch()) : name(wal);
        if (wal == null) {
            throw invalid(name + " was never opened or is already retired; reload the list of WALs");
        }
        if (wal.isSealed()) {
            boolean isSame = wal.sealedEndSlot() == seal.endSlot()
                    && wals.streamEnds(seal.brokerId(), seal.brokerEpoch()).equals(seal.streamEnds());
            if (!isSame) {
                throw invalid(name + " is already sealed at slot " + wal.sealedEndSlot()
                        + ", which differs from the requested seal at slot " + seal.endSlot() + " with "
                        + seal.streamEnds().size() + " streams; read and use the existing seal");
            }
            return unchanged();
        }
        if (seal.endSlot() < wal.startSlot()) {
            throw invalid(name + " cannot end at slot " + seal.endSlot() + ": its owner has trimmed it to slot "
                    + wal.startSlot() + "; list its slots again from there");
        }
        if (seal.streamEnds().values().stream().anyMatch(end -> end < 1)) {
            throw invalid("The seal of " + name
                    + " lists a stream that ends at or below offset 0; omit streams without records");
        }
        return changed(new SealWalRecord(seal));
    }

    static Decision<Boolean> trim(Speculation state, int brokerId, long brokerEpoch, long startSlot) {
        WalView wals = state.manifests().wals();
        WalState wal = wals.wal(brokerId, brokerEpoch);
        if (wal == null) {
            if (wals.isBelowRetired(brokerId, brokerEpoch)) {
                return unchanged();
            }
            throw invalid(name(brokerId, brokerEpoch) + " was never opened; open it before writing the first slot");
        }
        if (!wal.isSealed()) {
            // A recoverer lists from the start slot on: if its owner trimmed now, deleted slots would look like the
            // end.
            StreamCommands.requireBrokerEpoch(state.image(), brokerId, wal.registration());
            requireUnfenced(state, brokerId);
        } else {
            requireFreeable(state, wal, startSlot);
        }
        return startSlot <= wal.startSlot()
                ? unchanged()
                : changed(new TrimWalRecord(brokerId, brokerEpoch, startSlot));
    }

    /** A recoverer may be reading; when it is done the WAL is sealed. */
    private static void requireUnfenced(Speculation state, int brokerId) {
        BrokerRegistration registration = state.image().cluster().broker(brokerId);
        if (registration != null && registration.fenced()) {
            throw new FreshetException(
                    ErrorKind.UNAVAILABLE,
                    "Broker " + brokerId
                            + " is fenced, so its WAL cannot be changed while other brokers may be sealing it; retry"
                            + " when the broker is unfenced");
        }
    }

    /**
     * Several processes may read a sealed WAL, and none of them knows what the others still need. So it is freed as a whole,
     * and only when all that it holds is in objects.
     */
    private static void requireFreeable(Speculation state, WalState wal, long startSlot) {
        String name = name(wal);
        if (startSlot <= wal.startSlot()) {
            return;
        }
        if (startSlot > wal.sealedEndSlot()) {
            throw invalid(name + " ends with its fence at slot " + wal.sealedEndSlot()
                    + " and cannot be trimmed to slot " + startSlot + "; retire it instead");
        }
        if (startSlot < wal.sealedEndSlot()) {
            throw invalid(name + " is sealed and can only be trimmed as a whole, to slot " + wal.sealedEndSlot()
                    + ", not " + startSlot);
        }
        state.manifests().wals().streamEnds(wal.brokerId(), wal.brokerEpoch()).forEach((streamId, end) -> {
            StreamBounds stream = state.manifests().bounds(streamId);
            if (stream != null && StreamCommands.partition(state.image(), stream) != null && stream.endOffset() < end) {
                throw invalid(name + " contains records of stream " + streamId + " up to offset " + end
                        + ", but they are uploaded only up to offset " + stream.endOffset()
                        + "; trim it after the upload");
            }
        });
    }

    static Decision<Boolean> retire(Speculation state, int brokerId, long brokerEpoch) {
        WalState wal = state.manifests().wals().wal(brokerId, brokerEpoch);
        if (wal == null) {
            return unchanged();
        }
        if (!wal.isSealed()) {
            throw invalid(name(wal) + " is not sealed, so its owner may still write to it; seal it first");
        }
        if (!wal.isFreed()) {
            throw invalid(name(wal) + " still contains slots " + wal.startSlot() + " to " + wal.sealedEndSlot()
                    + "; trim it first");
        }
        return changed(new RetireWalRecord(brokerId, brokerEpoch));
    }

    private static Decision<Boolean> changed(FreshetRecord change) {
        return Decision.of(List.of(change.versioned()), true);
    }

    private static Decision<Boolean> unchanged() {
        return Decision.of(List.of(), true);
    }

    private static String name(int brokerId, long brokerEpoch) {
        return "The " + WalEpochs.describe(brokerId, brokerEpoch);
    }

    private static String name(WalState wal) {
        return "The " + wal.describe();
    }

    private static FreshetException invalid(String message) {
        return new FreshetException(ErrorKind.INVALID, message);
    }
}
