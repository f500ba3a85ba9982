// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.express;

import io.freshet.common.runtime.SerialTasks;
import io.freshet.common.stream.WalPlacement;
import io.freshet.common.stream.WalState;
import io.freshet.wal.slot.BucketStore;
import io.freshet.wal.slot.EndRule;
import io.freshet.wal.slot.LaneRetries;
import io.freshet.wal.slot.QuorumSlots;
import io.freshet.wal.slot.SlotFormat;
import io.freshet.wal.slot.SlotLane;
import io.freshet.wal.slot.SlotProtocol;
import io.freshet.wal.slot.SlotStore;
import io.freshet.wal.slot.StoreWatch;
import io.freshet.wal.slot.WalKey;
import java.util.List;
import java.util.Optional;

/** The express WAL: three object stores, of which any two acknowledge a slot. See wal/design/express-wal.md. */
public record ExpressProtocol(Buckets buckets) implements SlotProtocol {
    @Override
    public List<SlotStore> stores(WalKey wal, WalPlacement placement, SerialTasks tasks, LaneRetries retries) {
        return placement.stores().stream()
                .<SlotStore>map(store -> new BucketStore(buckets.open(store.uri()), tasks, retries))
                .toList();
    }

    @Override
    public Optional<StoreWatch> watch(SlotLane.Parts parts, WalPlacement placement, SlotLane lane) {
        return Optional.of(new MarkWatch(parts, buckets, placement, lane));
    }

    @Override
    public UploadLimits uploadLimits() {
        return UploadLimits.BUCKETS;
    }

    @Override
    public QuorumSlots<ExpressPlace> slots(WalState wal, SlotFormat format, LaneRetries retries) {
        return new QuorumSlots<>(
                wal,
                store -> new ExpressPlace(wal, buckets, store, format, retries),
                buckets.main(),
                QuorumSlots.MainUse.LISTED,
                format,
                retries);
    }

    @Override
    public EndRule endRule(EndRule.Parts parts, WalState wal) {
        return new ExpressEnd(parts, buckets, wal, slots(wal, parts.format(), parts.retries()));
    }
}
